import { font, label } from "./draw-frame.js";
import { gutter } from "./layout.js";
import { mostTracks } from "./operations.js";
import { hatch } from "./draw-lanes.js";

// drawOperations draws the clients' operations as bars. Of those that fall on
// one pixel of a track, one is drawn, and one that was not ok.
export function drawOperations(scene) {
  const { view, trace, width, app } = scene;
  const { until, node, good, track } = app.ops;
  app.opBoxes = [];
  const [first, end] = app.ops.between(view.from, view.to);
  const ends = new Float64Array(trace.nodes.length * mostTracks);
  const bads = new Float64Array(trace.nodes.length * mostTracks);
  const scale = view.width / view.span;
  const about = [];
  for (let i = first; i < end; i++) {
    if (node[i] < 0 || until[i] < view.from) continue;
    const place = node[i] * mostTracks + track[i];
    const x2 = Math.min(view.left + (until[i] - view.from) * scale, width);
    if (app.ops.about[i]) about.push(i);
    else if (x2 >= ends[place] + 0.7 || (!good[i] && x2 >= bads[place] + 0.7)) {
      ends[place] = Math.max(ends[place], x2);
      if (!good[i]) bads[place] = x2;
      operation(scene, i);
    }
  }
  scene.named = new Map(); // how far names of operations reach on each lane
  for (const i of about) operation(scene, i);
}

function operation(scene, i) {
  const { ctx, layout, trace, colors, width, height, view, dim, app } = scene;
  const op = app.ops.list[i];
  const [top, h] = layout.track(op.node, app.ops.track[i]);
  if (top < layout.lanesTop - 40 || top > height) return;
  const x1 = Math.max(view.x(op.from), gutter);
  const w = Math.max(Math.min(view.x(op.until), width) - x1 - 0.6, 1);
  const about = app.ops.about[i];
  const faded = !about && dim < 1 && !trace.slice.has(op.start) && !trace.slice.has(op.stop);
  ctx.globalAlpha = faded ? Math.max(dim, 0.4) : 1;
  bar(ctx, op.status, x1, top, w, h, colors);
  const text = op.text + (op.result ? " → " + op.result : "");
  const isLabeled = w > 34 && app.ops.track[i] < mostTracks - 1;
  ctx.textAlign = "left";
  ctx.textBaseline = "middle";
  if (about) point(scene, op, text, { x1, x2: x1 + w, top, h });
  if (isLabeled) {
    ctx.globalAlpha = faded ? 0.75 : 1;
    ctx.font = font(11);
    label(ctx, text, x1 + 4, top + h / 2 + 0.5, w - 6, faded ? colors.ink : op.status === "ok" ? colors.raised : op.status === "fail" ? "#16181c" : colors.ink);
  }
  ctx.globalAlpha = 1;
  if (about || app.opBoxes.length < 4000) app.opBoxes.push({ x1, x2: x1 + w, y1: top, y2: top + h, op, isLabeled });
}

// point marks an operation that the failure is about, and names it above the tracks of its lane.
function point({ ctx, colors, named, layout, width }, op, text, { x1, x2, top, h }) {
  ctx.strokeStyle = ctx.fillStyle = colors.failure;
  ctx.lineWidth = 2;
  ctx.strokeRect(x1 - 1, top - 1, Math.max(x2 - x1, 3) + 2, h + 2);
  const y = layout.top(op.node) + 8;
  ctx.fillRect(x1 - 1, y + 6, 1, top - y - 6);
  ctx.font = font(11, "600");
  const room = Math.min(ctx.measureText(text).width + 2, 280);
  const x = Math.min(x1, width - room - 4);
  if (x < (named.get(op.node) ?? -1)) return; // no room for another name
  named.set(op.node, x + room + 8);
  label(ctx, text, x, y, room, colors.failure);
}

// bar draws one operation: filled if it is known how it ended, hatched if it
// is unknown whether it took effect, pale while it is pending.
export function bar(ctx, status, x, y, w, h, colors) {
  ctx.fillStyle = colors[status] ?? colors.unknown;
  if (status !== "unknown") return ctx.fillRect(x, y, w, h);
  const alpha = ctx.globalAlpha;
  ctx.globalAlpha = alpha * (w > 5 ? 0.3 : 1);
  ctx.fillRect(x, y, w, h);
  ctx.globalAlpha = alpha;
  hatch(ctx, x, y, w, h, colors.unknown, 6);
  ctx.strokeStyle = colors.unknown;
  ctx.lineWidth = 1;
  if (w > 5) ctx.strokeRect(x + 0.5, y + 0.5, w - 1, h - 1);
}
