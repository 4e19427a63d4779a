import { $ } from "./dom.js";

// startTabs lets one panel be seen at a time.
export function startTabs(app) {
  const names = ["record", "nodes", "events"];
  if (app.trace.head.logs) names.push("logs");
  else $("tab-logs").remove();
  const tabs = { current: "record" };
  const show = (asked) => {
    const name = names.includes(asked) ? asked : "record";
    tabs.current = name;
    for (const n of names) {
      const chosen = n === name;
      $("tab-" + n).setAttribute("aria-selected", String(chosen));
      $("tab-" + n).tabIndex = chosen ? 0 : -1;
      $("panel-" + n).hidden = !chosen;
    }
    for (const part of app.parts) part();
    app.changed();
  };
  for (const n of names) {
    $("tab-" + n).addEventListener("click", (event) => {
      show(n);
      if (event.detail) app.canvas.focus({ preventScroll: true }); // after a click of the mouse, the arrows still step
    });
    $("tab-" + n).addEventListener("keydown", (event) => {
      const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (!by) return;
      event.preventDefault();
      const next = names[(names.indexOf(n) + by + names.length) % names.length];
      $("tab-" + next).focus();
      show(next);
    });
  }
  tabs.show = show;
  return tabs;
}
