// Package supervisor restarts the nodes that exit by themselves, unless a fault keeps them down.
package supervisor

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Watch restarts a callback node after delay, each time that its own code ends it.
func Watch(n *kernel.Node, delay time.Duration, injector *fault.Injector) {
	n.Watch(&supervisor{injector, delay})
}

// supervisor restarts a node.
type supervisor struct {
	injector *fault.Injector
	delay    time.Duration
}

// NodeChanged restarts the node later if its own code has ended it.
func (s *supervisor) NodeChanged(n *kernel.Node, c kernel.Change) {
	sim, boot := n.Sim(), n.Boot()
	if c != kernel.Killed || sim.Current() != n {
		return
	}
	sim.Schedule(sim.Now().Add(s.delay), n, kernel.Device, kernel.Func(func() {
		if n.State() == kernel.Down && n.Boot() == boot && !heldDown(n, s.injector) {
			n.Start()
		}
	}))
}

// heldDown reports whether a fault keeps a node down: one that goes on, or one after which the
// node does not come back.
func heldDown(n *kernel.Node, injector *fault.Injector) bool {
	hits := func(f fault.Fault) bool { return slices.Contains(f.Nodes, n.Name()) }
	return injector.IsRetired(n) || slices.ContainsFunc(injector.Active(), func(f fault.Fault) bool {
		kind, _ := f.Kind.Info()
		return hits(f) && kind.Area == fault.AreaProcess && f.Kind != fault.Pause && f.Kind != fault.SlowNode
	}) || slices.ContainsFunc(injector.Faults(), func(f fault.Fault) bool {
		return hits(f) && f.Outcome == fault.Fired && (f.Kind == fault.Leave || f.Kind == fault.LoseNode)
	})
}

// AfterExit is called when the ordinary Go program of a node has exited. The function that it returns reports
// whether the program may start again. It may not if a fault has made the node leave since.
func AfterExit(n *kernel.Node, injector *fault.Injector) (mayStart func() bool) {
	before := departures(n, injector)
	return func() bool { return departures(n, injector) == before && !injector.IsRetired(n) }
}

// departures counts the faults so far that have made a node leave.
func departures(n *kernel.Node, injector *fault.Injector) (count int) {
	for _, f := range injector.Faults() {
		began := f.Outcome == fault.Fired || f.Outcome == fault.Inert
		if f.Kind == fault.Leave && began && slices.Contains(f.Nodes, n.Name()) {
			count++
		}
	}
	return count
}
