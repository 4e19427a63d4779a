const names = ["paper", "raised", "ink", "quiet", "faint", "rule", "wash", "accent", "failure", "ok", "fail", "unknown", "pending",
  "delivered", "lost", "copied", "delayed", "net", "disk", "process", "clock", "user"];

// readColors resolves the colours of the style sheet for the canvas.
export function readColors() {
  const probe = document.createElement("span");
  document.body.append(probe);
  const out = {};
  for (const name of names) {
    probe.style.color = `var(--${name})`;
    out[name] = getComputedStyle(probe).color;
  }
  probe.remove();
  return out;
}

const themeKey = "faultline-theme";

function withStorage(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null; // a browser may give a file no storage
  }
}

// theme follows the system until the button says otherwise. A reload keeps that choice.
export function startTheme(button, changed) {
  const system = matchMedia("(prefers-color-scheme: dark)");
  const root = document.documentElement;
  const isDark = () => (root.dataset.theme ? root.dataset.theme === "dark" : system.matches);
  const label = () => (button.textContent = isDark() ? "Light" : "Dark");
  const stored = withStorage((storage) => storage.getItem(themeKey));
  if (stored) root.dataset.theme = stored;
  button.addEventListener("click", () => {
    root.dataset.theme = isDark() ? "light" : "dark";
    withStorage((storage) => storage.setItem(themeKey, root.dataset.theme));
    label();
    changed();
  });
  system.addEventListener("change", () => { label(); changed(); });
  label();
}
