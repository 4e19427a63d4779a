import { $ } from "./dom.js";

// startSteps makes the sequence diagram lead to the details of a step, and from there into the timeline.
export function startSteps(app, showTab) {
  const steps = [...$("sequence").querySelectorAll("[data-step]")];
  let current = null;
  const rowOf = (step) => app.firstOf(Number(step.dataset.event));
  const choose = (step) => {
    current?.removeAttribute("aria-current");
    (current ? $("step-" + current.dataset.step) : $("step-hint")).hidden = true;
    current = step;
    step.setAttribute("aria-current", "true");
    $("step-" + step.dataset.step).hidden = false;
    $("step-links").hidden = step.dataset.event === "0" || rowOf(step) < 0;
  };
  const reveal = (tab) => {
    if ($("step-links").hidden) return;
    app.select(rowOf(current));
    showTab(tab);
    app.canvas.scrollIntoView({ block: "center" });
    app.canvas.focus({ preventScroll: true });
  };
  steps.forEach((step, i) => {
    step.addEventListener("click", () => choose(step));
    step.addEventListener("focus", () => choose(step));
    step.addEventListener("keydown", (event) => {
      const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (by) steps[i + by]?.focus();
      else if (event.key === "Enter" || event.key === " ") reveal("record");
      else return;
      event.preventDefault();
    });
  });
  $("step-timeline").addEventListener("click", () => reveal("record"));
  $("step-logs").addEventListener("click", () => reveal("logs"));
  $("step-logs").hidden = !app.trace.head.logs;
}
