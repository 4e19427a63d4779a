package simgo

import (
	"runtime"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// mostLookups is how many failed stats of one event the trace keeps.
const mostLookups = 16

// NoteNotFound tells a full trace that a stat or a removal of the running goroutine has found no file.
func (p *Process) NoteNotFound(file string) {
	if r := p.runtime; r.sim.Level() == kernel.LevelFull && !isInRename() {
		lookup := fact.Lookup{Node: p.node.Name(), File: file, By: p.Actor(), For: p.Task(), At: Caller()}
		lookup.From, lookup.Before = new(p.FileCaller()), r.sim.RecordCount()
		r.lookups = append(r.lookups[max(len(r.lookups)+1-mostLookups, 0):], lookup)
	}
}

// isInRename reports whether os.Rename makes the stat. It looks at the new name first, and tells its caller
// nothing of that.
func isInRename() bool {
	stack := make([]uintptr, 32)
	stack = stack[:runtime.Callers(1, stack)]
	return len(linesOf(stack, 1, func(f runtime.Frame) bool { return f.Function == "os.Rename" })) > 0
}

// recordLookups adds those stats to the record of the turns in which they were made.
func (r *Runtime) recordLookups(hasRecord bool) {
	if hasRecord && len(r.lookups) > 0 {
		fact.NotFound.Add(r.sim, r.lookups)
	}
	r.lookups = nil
}
