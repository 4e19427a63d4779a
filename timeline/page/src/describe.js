import { span } from "./time.js";

// describe tells a record in words, as timeline.txt does: by the phrase of its kind.
export function describe(trace, row) {
  const { kind, phrase } = trace.shapes[trace.shape[row]];
  const get = (key) => text(trace, row, key);
  if (kind === "clock/step") return `clock steps by ${get("by")}`;
  if (kind === "clock/drift") return `clock drifts by ${get("ppm")} ppm`;
  if (!phrase) return plain(trace, row, kind);
  const content = kind.startsWith("net/") && get("content");
  return fill(phrase, (key) => value(trace, row, key, get)) + (content ? ": " + content : "");
}

// fill puts values into a phrase: {key} stands for one, and a part in brackets is left
// out if one of its values is empty.
function fill(phrase, value) {
  const put = (part) => part.replace(/\{([^}]*)\}/g, (_, key) => value(key));
  return phrase.split(/(\[[^\]]*\])/).map((part) => {
    if (part[0] !== "[") return put(part);
    const keys = [...part.matchAll(/\{([^}]*)\}/g)];
    return keys.every(([, key]) => value(key)) ? put(part.slice(1, -1)) : "";
  }).join("");
}

// value returns an attribute, or one of the values that are made of several.
function value(trace, row, key, get) {
  const list = (key) => get(key).split(" ").join(", ");
  const bytes = (n) => `${n} byte${n === "1" ? "" : "s"}`;
  if (key[0] === "*") return rest(trace, row, key.slice(1).split(" "));
  switch (key) {
    case "@boot": return String(trace.boot[row]);
    case "@operation": return trace.kind(row).split("/")[1];
    case "@message": return [get("kind") || get("type"), get("id") && "#" + get("id")].filter(Boolean).join(" ");
    case "@copy": return get("copy") && "a copy of ";
    case "@connection": return `connection ${get("from")}→${get("to")}:${get("service")} #${get("id")}`;
    case "@interleaving": return get("interleaving");
    case "@left": return [["unread", "unread"], ["unacked", "not acknowledged"]].map(([key, state]) => (+get(key) ? `, ${bytes(get(key))} ${state}` : "")).join("");
    case "@of bytes": return bytes(get("of"));
    case "@bytes": return bytes(get("len"));
    case "@hit":
      if (get("kind") === "one-way" && get("nodes")) return `one-way cut ${list("nodes")}→${list("peers") || "all"}`;
      return get("kind") + (get("nodes") && " on " + get("nodes")) + (get("peers") && " peers=" + get("peers"));
  }
  return get(key);
}

function plain(trace, row, kind) { return kind + rest(trace, row, []); }

function rest(trace, row, but) {
  return trace.attributes(row).filter(([key]) => !but.includes(key)).map(([key, type, v]) => ` ${key}=${short(shown(type, v))}`).join("");
}

function text(trace, row, key) {
  const shape = trace.shapes[trace.shape[row]];
  const i = shape.slot(key);
  return i < 0 ? "" : short(shown(shape.keys[i][1], shape.value(i, trace.place[row], trace.head.strings)));
}

// count is like "1 record" or "3,000 records".
export const count = (n, what) => `${n.toLocaleString("en")} ${what}${n === 1 ? "" : "s"}`;

// shown writes a value as text, in full.
export function shown(type, value) {
  return type === "duration" ? span(value) : String(value);
}

export function short(s, limit = 200) {
  return s.length > limit ? s.slice(0, limit - 1) + "…" : s;
}
