// The classes of records: how they are drawn, and what they count as.
export const routine = 0;
export const sending = 1;
export const arriving = 2;
export const mishap = 3; // a drop, a second copy, a delay
export const disk = 4;
export const loss = 5; // what a crash left of a disk
export const operation = 6;
export const life = 7;
export const world = 8;
export const report = 9; // of the program under test
export const failure = 10;
export const clock = 11;
export const interleaving = 12; // of goroutines: one stalled, or ran before others

export function classOf({ kind, keys }) {
  if (kind === "go/turns" && keys.some(([key]) => key === "interleaving")) return interleaving;
  if (["timer", "proc", "call", "enter", "inert", "go/turns", "sql/reply"].includes(kind)) return routine;
  if (kind === "fail") return failure;
  const slash = kind.indexOf("/");
  if (slash < 0) return report;
  const what = kind.slice(slash + 1);
  switch (kind.slice(0, slash)) {
    case "net": return { send: sending, deliver: arriving, drop: mishap, dup: mishap, delay: mishap, corrupt: mishap }[what] ?? world;
    case "disk": return ["crash", "fate", "corrupt", "wipe", "swap"].includes(what) ? loss : disk;
    case "op": return operation;
    case "node": return life;
    case "fault": return world;
    case "stream": return { open: arriving, accept: arriving, close: arriving, "close-write": arriving, short: mishap, deadline: mishap }[what] ?? world;
    case "clock": return clock;
    case "socket": case "file": return mishap; // what only ordinary Go programs do
  }
  return report;
}
