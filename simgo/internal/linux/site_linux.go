//go:build amd64 || arm64

package linux

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Program returns the program that the process runs.
func (p *Process) Program() *simgo.Process { return p.of }

// Announce lets faults strike before a call of the running goroutine. It waits while they hold the call or pause the
// node, and does not return if they crash the node.
func (p *Process) Announce(op, name string, call *kernel.Call) {
	if p.listTimeouts == nil {
		p.listTimeouts = p.timeouts
	}
	call.Timeouts = p.listTimeouts
	if task := p.of.Task(); task.Number != 0 {
		call.For = task
	}
	before := p.Node.State()
	p.System.sim.Announce(kernel.Site{Node: p.Node, Op: op, Name: name, Call: call})
	p.obeyFaults(call, before)
}

// Complete lets faults strike after a call that was announced.
func (p *Process) Complete(call *kernel.Call) {
	before, then := p.Node.State(), call.Then
	call.Then = nil
	for _, f := range then {
		f()
	}
	p.obeyFaults(call, before)
}

// obeyFaults stops the running goroutine if its node has just been crashed or paused, or if its call is held.
func (p *Process) obeyFaults(call *kernel.Call, before kernel.State) {
	switch p.Node.State() {
	case before:
	case kernel.Paused:
		w := new(Waiter)
		p.Later(w.Wake)
		w.Wait()
	case kernel.Down:
		p.Leave() // does not return
	}
	if hold := call.Hold; hold != nil {
		call.Hold = nil
		w := new(Waiter)
		hold(func() { p.Later(w.Wake) })
		w.Wait()
	}
}

// timeouts adds the read deadlines of all descriptors to [simgo.Process.Timeouts].
func (p *Process) timeouts() []time.Duration {
	pending := p.of.Timeouts()
	for _, other := range p.System.recent {
		if other == nil {
			continue
		}
		for _, slot := range other.table.slots {
			if slot.Description == nil {
				continue
			}
			for _, w := range slot.watchers {
				if poller, ok := w.(*poller); ok && poller.read.due > other.Node.Monotonic() {
					pending = append(pending, poller.read.due-other.Node.Monotonic())
				}
			}
		}
	}
	return pending
}
