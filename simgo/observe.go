package simgo

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// observed has what packages net/http and database/sql have reported in a run with a full trace. See
// overlay/_added/runtime/sim_observe.go.
type observed struct {
	tasks   []fact.Task
	relayed map[goroutineKey]Author // see Process.RelayFor

	statements []*fact.Statement // that have begun in the current event
}

// goroutineKey identifies a goroutine in a run.
type goroutineKey struct{ process, ordinal uint32 }

func runningGoroutine() goroutineKey {
	self, _ := door.self()
	return goroutineKey{door.currentProcess(), self.ordinal}
}

// setObservers sets the hooks of a run. Without nextRow, the runtime reports no values.
func (r *Runtime) setObservers() {
	door.beginStatement, door.endStatement = r.beginStatement, r.endStatement
	door.openRows, door.nextRow, borrowHook, responseHook = nil, nil, nil, nil
	if r.isTraced {
		door.openRows, door.nextRow = r.openRows, r.nextRow
		r.observed.relayed = map[goroutineKey]Author{}
	}
}

// NewTask returns the number of a request that has arrived on a connection.
func (p *Process) NewTask(text string, c fact.Connection) uint32 {
	o := &p.runtime.observed
	o.tasks = append(o.tasks, fact.Task{Number: len(o.tasks) + 1, Text: text, Connection: c})
	return uint32(len(o.tasks))
}

func (o *observed) task(number uint32) fact.Task {
	if number == 0 {
		return fact.Task{}
	}
	return o.tasks[number-1]
}

// Task returns the request that the running goroutine serves. The result is zero in a run without a full trace, and
// for a goroutine of a library that may work for several requests at once.
func (p *Process) Task() fact.Task {
	if !p.runtime.isTraced {
		return fact.Task{}
	}
	if author, ok := p.relayedAuthor(); ok {
		return author.Task
	}
	_, number := door.self()
	if number == 0 || door.actor().ordinal == 0 && !p.InDatabase() {
		return fact.Task{}
	}
	return p.runtime.observed.task(number)
}

// Author is the goroutine that has written some bytes, and the request that it serves.
type Author struct {
	Goroutine fact.Goroutine
	Task      fact.Task
}

// RelayFor tells a full trace that the running goroutine only passes on the bytes of an author.
// [Process.Actor] and [Process.Task] then name that author.
func (p *Process) RelayFor(author Author) {
	if p.runtime.isTraced {
		p.runtime.observed.relayed[runningGoroutine()] = author
	}
}

func (p *Process) relayedAuthor() (author Author, ok bool) {
	if relayed := p.runtime.observed.relayed; len(relayed) > 0 {
		author, ok = relayed[runningGoroutine()]
	}
	return author, ok
}

// currentCode is [Process.CallSite] without an effect on the sites of later calls.
func (p *Process) currentCode() *kernel.Code {
	own, route, worksFor := currentCallers()
	if own[0] == 0 {
		own = *worksFor
	}
	return p.CodeOf(Work{own, route})
}

// describeCall describes the call that the running goroutine begins at some lines.
func (p *Process) describeCall(code *kernel.Code) fact.Call {
	r := p.runtime
	self, task := door.self()
	call := fact.Call{Node: p.node.Name(), Before: r.sim.RecordCount(), By: r.places.goroutine(self), For: r.observed.task(task)}
	for _, frame := range code.Stack {
		call.Lines = append(call.Lines, frame.String())
	}
	return call
}

func (r *Runtime) endCall(call *fact.Call, err error) {
	call.Ended = r.sim.Now()
	if err != nil {
		call.Error = text(err)
	}
}

// recordCalls adds the statements of an event to the record of its turns. It reads them after the run, when their results are known.
func (r *Runtime) recordCalls(hasRecord bool) {
	if !hasRecord || !r.isTraced {
		return
	}
	isVoid := func(s *fact.Statement) bool { return s.Session == 0 }
	statements := slices.DeleteFunc(r.observed.statements, isVoid)
	if r.observed.statements = nil; len(statements) == 0 {
		return
	}
	r.sim.AnnotateLater(string(fact.Statements), func() string {
		var list []fact.Statement
		for _, s := range slices.DeleteFunc(statements, isVoid) {
			list = append(list, *s)
		}
		return fact.Statements.Attr(list).Text
	})
}
