import { count } from "./describe.js";
import { el } from "./dom.js";
import { matchingLogs, wordsOf } from "./search.js";
import { brief } from "./time.js";

const around = 150; // lines before and after the selected record

// logsPanel lists what the programs printed around the selected record. A search filters the lines.
export function logsPanel(app, panel) {
  const { trace } = app;
  const logs = matchingLogs(trace, wordsOf(app.hits?.query ?? ""), { byNodeAlone: true });
  const event = app.selected >= 0 ? trace.event[app.selected] : Infinity;
  const current = logs.findLastIndex((line) => line.event <= event);
  const from = Math.max(0, current - around);
  const shown = logs.slice(from, current + around + 1);
  const go = (line) => {
    const row = app.firstOf(line.event);
    if (row >= 0) app.select(row);
  };
  const item = (line, i) => el("li", { "aria-current": from + i === current && "true" },
    line.gap ? el("p", { class: "quiet" }, `${count(line.gap, "earlier line")} of ${line.node} did not fit`) : "",
    el("button", { type: "button", onclick: () => go(line) }, `${brief(line.time)} ${line.node}`), " ", el("span", {}, line.text));
  const title = shown.length < logs.length ? `Lines ${from + 1} to ${from + shown.length} of ${logs.length}` : count(logs.length, "log line");
  panel.replaceChildren(el("h3", {}, app.hits ? `${title} with “${app.hits.query}”` : title), el("ul", { class: "logs" }, ...shown.map(item)));
  const mark = panel.querySelector("[aria-current]");
  if (mark) panel.scrollTop += mark.getBoundingClientRect().bottom - panel.getBoundingClientRect().bottom + 40;
}
