// Each command gets a button that copies it.
for (const command of document.querySelectorAll(".command pre")) {
  const button = document.createElement("button");
  button.textContent = "Copy";
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(command.textContent);
      button.textContent = "Copied";
    } catch {
      getSelection().selectAllChildren(command);
      button.textContent = "Selected";
    }
    setTimeout(() => (button.textContent = "Copy"), 1500);
  });
  command.after(button);
}

// A step of a diagram shows its details. Everything else works without a script.
for (const step of document.querySelectorAll("[data-step]")) {
  const show = () => document.getElementById(`${step.closest("article").id}-step-${step.dataset.step}`).showPopover();
  step.addEventListener("click", show);
  step.addEventListener("keydown", (event) => event.key === "Enter" && show());
}
