package simgo

import (
	"cmp"
	"runtime"

	"github.com/hmdsefi/faultline/kernel"
)

// Resource is a kind of thing that a program can pile up. Its text is a plural.
type Resource string

// The resources.
const (
	Goroutines  Resource = "goroutines"
	Connections Resource = "connections"
	OpenFiles   Resource = "open files"
)

// Holding stands for the resources of one kind that one line has made on one node.
type Holding struct {
	Node     *kernel.Node
	Resource Resource
	Line     kernel.Frame
	IsUsers  bool // that line is in the user's own modules
}

// CountDescriptors makes [Runtime.Holdings] include connections and open files. Call it before the programs start.
// A library's goroutine stands for the line that has given it the work only if the run watches calls.
func (r *Runtime) CountDescriptors() { r.descriptors = map[*Process]map[Holding]int{} }

// NoteDescriptor counts a descriptor that the running goroutine has opened, until closed is called. closed is nil if nobody counts.
func (p *Process) NoteDescriptor(of Resource) (closed func()) {
	if p == nil || p.runtime.descriptors == nil || p != Current() {
		return nil
	}
	all, h := p.runtime.descriptors, p.HoldingOf(of)
	if all[p] == nil {
		all[p] = map[Holding]int{}
	}
	all[p][h]++
	return func() { all[p][h]-- }
}

// HoldingOf returns the holding of a resource that the running goroutine makes now.
func (p *Process) HoldingOf(of Resource) Holding {
	code := p.CallSite(true)
	return Holding{Node: p.node, Resource: of, Line: code.Stack[0], IsUsers: code.IsUsers}
}

// Holdings counts what the programs of all nodes have now. It looks at no stack, so it is fast.
func (r *Runtime) Holdings() map[Holding]int {
	type statement struct {
		process uint32
		at      uintptr
	}
	started := map[statement]int{}
	for _, i := range goroutineInfos(0, false) {
		started[statement{i.process, cmp.Or(i.request, i.started)}]++ // the reader of an HTTP response belongs to its request
	}
	counts := map[Holding]int{}
	for s, n := range started { //faultline:allow map-range it only adds numbers
		lines := linesOf([]uintptr{s.at}, 1, func(runtime.Frame) bool { return true })
		if p := r.processes[s.process]; p != nil && p.guest == nil && len(lines) > 0 {
			_, isUsers := usersFrame(s.at)
			counts[Holding{Node: p.node, Resource: Goroutines, Line: lines[0], IsUsers: isUsers}] += n
		}
	}
	for p, open := range r.descriptors { //faultline:allow map-range it only adds numbers
		for h, n := range open { //faultline:allow map-range it only adds numbers
			if !p.over && p.guest == nil {
				counts[h] += n
			}
		}
	}
	return counts
}
