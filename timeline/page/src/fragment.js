// The part of the address after '#' holds the view, so that it can be shared:
// from and to in nanoseconds, the selected record, the search, all, and the tab.

export function readFragment() {
  const p = new URLSearchParams(location.hash.slice(1));
  const number = (key) => (p.has(key) && Number.isFinite(Number(p.get(key))) ? Number(p.get(key)) : undefined);
  return {
    from: number("from"), to: number("to"), record: number("record"), mark: number("mark"),
    query: p.get("search") ?? "", all: p.has("all"), tab: p.get("tab") ?? "record",
    any: ["from", "record", "search"].some((key) => p.has(key)),
  };
}

// fragmentOf returns the fragment of the present view, without its '#'.
export function fragmentOf(app) {
  const p = new URLSearchParams();
  p.set("from", Math.round(app.view.from));
  p.set("to", Math.round(app.view.to));
  if (app.selected >= 0) p.set("record", app.selected + app.trace.head.skipped);
  if (app.mark >= 0) p.set("mark", app.mark + app.trace.head.skipped);
  if (app.hits) p.set("search", app.hits.query);
  if (app.showAll) p.set("all", "");
  if (app.tabs.current !== "record") p.set("tab", app.tabs.current);
  return String(p);
}

// writeFragment leaves the opening view out of the address, so that such a link opens at the top of the page.
export function writeFragment(app) {
  const fragment = fragmentOf(app);
  try {
    history.replaceState(null, "", fragment === app.opening ? location.pathname + location.search : "#" + fragment);
  } catch {
    // Browsers refuse too many changes in a second; the next one will do.
  }
}
