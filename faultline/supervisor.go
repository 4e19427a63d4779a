package faultline

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// FailStop says which panics of nodes are deliberate, such as those of a database whose disk
// fails. Their process exits. Ordinary Go programs start again after a second, other nodes if
// [World.Supervise] says so. Every other panic that nothing recovers fails the run.
func (w *World) FailStop(deliberate func(n *Node, message string) bool) {
	if !w.before("FailStop") || deliberate == nil {
		return
	}
	w.failStop = func(n *kernel.Node, message string) bool { return deliberate(w.node(n), message) }
	w.sim.FailStop(w.failStop)
	if w.programs.files != nil {
		w.programs.runtime.FailStop = w.failStop
	}
}

// Supervise restarts nodes after delay when they exit on their own, through [kernel.Node.Kill] or
// a panic that [World.FailStop] accepts. Without nodes, it applies to all nodes added so far. A
// node that a fault took down comes back when the fault ends.
func (w *World) Supervise(delay time.Duration, nodes ...*Node) {
	if !w.before("Supervise") {
		return
	}
	if delay < 0 {
		w.sim.Misuse(fmt.Errorf("faultline: Supervise(%v): the delay must not be negative", delay))
		return
	}
	if len(nodes) == 0 {
		for _, k := range w.sim.Nodes() {
			nodes = append(nodes, w.node(k))
		}
	}
	for _, n := range nodes {
		if w.made("Supervise", delay.String(), n) {
			n.Watch(&supervisor{w, delay})
		}
	}
}

// supervisor restarts a node.
type supervisor struct {
	world *World
	delay time.Duration
}

// NodeChanged restarts the node later if its own code has ended it.
func (s *supervisor) NodeChanged(n *kernel.Node, c kernel.Change) {
	sim, boot := n.Sim(), n.Boot()
	if c != kernel.Killed || sim.Current() != n {
		return
	}
	sim.Schedule(sim.Now().Add(s.delay), n, kernel.Device, kernel.Func(func() {
		if n.State() == kernel.Down && n.Boot() == boot && !s.world.heldDown(n) {
			n.Start()
		}
	}))
}

// heldDown reports whether a fault keeps a node down: one that goes on, or one after which the
// node does not come back.
func (w *World) heldDown(n *kernel.Node) bool {
	hits := func(f fault.Fault) bool { return slices.Contains(f.Nodes, n.Name()) }
	return slices.ContainsFunc(w.injector.Active(), func(f fault.Fault) bool {
		kind, _ := f.Kind.Info()
		return hits(f) && kind.Area == fault.AreaProcess && f.Kind != fault.Pause && f.Kind != fault.SlowNode
	}) || slices.ContainsFunc(w.injector.Faults(), func(f fault.Fault) bool {
		return hits(f) && f.Outcome == fault.Fired && (f.Kind == fault.Leave || f.Kind == fault.LoseNode)
	})
}
