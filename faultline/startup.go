package faultline

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/kernel"
)

// Probe returns nil if the node with that name is ready. It runs repeatedly, as ordinary Go on its own
// node, until it succeeds. It may create what clients need, but must be idempotent.
type Probe func(node string) error

// Listens returns a probe that connects to a TCP port.
func Listens(port int) Probe {
	return func(node string) error { return probeTCP(node, port) }
}

// Answers returns a probe that gets an HTTP path, such as "/healthz", and needs a status below 400.
func Answers(port int, path string) Probe {
	return func(node string) error { return probeHTTP(node, port, path) }
}

// Ready says when nodes are ready. Without nodes the probe is for the whole system: it gets an empty name,
// and runs after the probes of nodes.
//
// Ready gives the run a start-up phase, which ends at the next whole second after all probes have succeeded.
// Clients start then, and Options.Duration, the quiet phase and the times of faults count from then. A system
// that is not ready after Options.ReadyWithin fails with [KindStartup].
//
// Options.ColdStarts percent of the seeds crash a server during the phase. The other seeds skip the work of a
// first start where that is sound: they begin from the disks and the PostgreSQL data of one earlier start.
// It is sound if every server is a [Command] that may restart, there is no stand-in, and the setup and the
// start time are the same in all seeds. Saved files get new modification times.
func (w *World) Ready(probe Probe, nodes ...*Node) {
	if !w.beginStartup("Ready", nodes) {
		return
	}
	if probe == nil {
		w.sim.Misuse(errors.New("faultline: Ready is given no probe; use one such as faultline.Listens(8080)"))
	}
	if len(nodes) == 0 {
		nodes = []*Node{nil}
	}
	for _, n := range nodes {
		w.startup.AddProbe(n, probe)
	}
}

// StartAfter delays the first start of a node until other nodes are ready, as depends_on does in a compose
// file. A node without a probe is ready when it has started. See [World.Ready].
func (w *World) StartAfter(n *Node, others ...*Node) {
	if w.beginStartup("StartAfter", append([]*Node{n}, others...)) {
		n.CancelStart()
		w.startup.StartAfter(n, others)
	}
}

func (w *World) beginStartup(call string, nodes []*Node) bool {
	if !w.before(call) || !w.simulatePrograms() || slices.ContainsFunc(nodes, func(n *Node) bool { return !w.made(call, "", n) }) {
		return false
	}
	if w.startup == nil {
		w.startup = startup.New[*Node]()
	}
	return true
}

// Listening returns the addresses at which the node's ordinary Go program listens for TCP connections.
func (n *Node) Listening() []netip.AddrPort {
	defer leave(n.world.enter())
	if n.world.programs.net == nil {
		return nil
	}
	return n.world.programs.net.Listening(n.Node)
}

// ExitCodes returns the codes with which the node's ordinary Go program has ended by itself, each code once.
func (n *Node) ExitCodes() (codes []int) {
	defer leave(n.world.enter())
	if n.world.programs.files == nil {
		return nil
	}
	for _, e := range n.world.programs.runtime.Exits() {
		if e.Node == n.Name() && !slices.Contains(codes, e.Code) {
			codes = append(codes, e.Code)
		}
	}
	return codes
}

// MissingFiles returns the first 100 paths that the node's ordinary Go program has looked for and not found.
// They often say why it does not start.
func (n *Node) MissingFiles() []string {
	defer leave(n.world.enter())
	if n.world.programs.files == nil {
		return nil
	}
	return n.world.programs.files.Missing(n.Node)
}

// MissingServers returns the first 100 servers that the node's ordinary Go program has not reached: names that no
// node has, and addresses such as "localhost:5432" that have refused a connection.
func (n *Node) MissingServers() []string {
	defer leave(n.world.enter())
	if n.world.programs.net == nil {
		return nil
	}
	return n.world.programs.net.Missing(n.Node)
}

// armStartup holds the clients back, and adds the node of the probes.
func (w *World) armStartup() {
	if w.askedQuiet {
		w.sim.Misuse(errors.New("faultline: the setup calls World.QuietAt, but that time depends on when the system is ready; call it in the check or the client"))
	}
	w.before("Ready")
	w.goNode(probeNode, "readiness", func(*Node) { w.probe() }, w.sim.AddNode)
	w.started = true
	for _, n := range w.group("clients") {
		n.CancelStart()
	}
	w.armFirstStart()
}

// group returns the nodes of a group.
func (w *World) group(name string) (nodes []*Node) {
	for _, g := range w.groups {
		for _, member := range g.Nodes {
			if g.Name == name {
				nodes = append(nodes, w.node(w.sim.Node(member)))
			}
		}
	}
	return nodes
}

// probe runs the probes until the system is ready.
func (w *World) probe() {
	w.startup.Probe(w.startWaiting)
	w.first.ready(w)
	defer leave(w.enter())
	w.survey.End() // a later crash would reach the clients
}

// startWaiting starts the nodes whose dependencies are ready. It reports whether all nodes are ready, with the crash over.
func (w *World) startWaiting() bool {
	defer leave(w.enter())
	return w.startup.StartWaiting(w.nodes, w.isNotOver, func(n *Node) {
		if !slices.Contains(w.group("clients"), n) {
			n.Start()
		}
	})
}

// isNotOver reports whether the system has to wait for a crash of the start-up phase. It does not wait for a trigger,
// which would move the call that the trigger is aimed at.
func (w *World) isNotOver(crash fault.Fault) bool {
	if crash.When != (fault.Trigger{}) {
		return len(w.injector.Active()) > 0
	}
	return w.sim.Now().Sub(0) <= crash.At+crash.For
}

const readyCheck = "the system becomes ready"

// runStartup runs the start-up phase, and then arms the faults and starts the clients. It stops early at until, unless that is 0.
func (w *World) runStartup(until kernel.Time) {
	s, earliest := w.startup, time.Duration(0)
	if w.replay != nil { // waiting keeps the times of the schedule
		earliest = w.replay.Ready
	}
	if !s.Run(w.sim, earliest, w.opt.ReadyWithin, until) {
		w.postpone(max(s.End, earliest), earliest)
		return
	}
	if w.postpone(s.End, earliest); !s.Ready {
		w.sim.Fail(kernel.Failure{Kind: KindStartup, Check: readyCheck, Message: s.WhyNotReady(w.nodes)})
		return
	}
	if w.first.failure != nil {
		w.sim.Fail(kernel.Failure{Kind: KindStartup, Check: readyCheck, Message: w.first.problem()})
		return
	}
	if !w.first.done {
		w.first.save(w)
		return
	}
	w.armFaults()
	for _, n := range w.group("clients") {
		n.Start()
	}
}

// postpone lets the rest of the run count from end. The options, or the replayed schedule, count it from assumed.
func (w *World) postpone(end, assumed time.Duration) {
	s := w.startup
	s.End, s.Shift = end, end-assumed
	// Shrinking may have moved the quiet phase, or the end, into the start-up phase.
	by := s.Shift + max(0, assumed+time.Millisecond-cmp.Or(w.quiet, w.opt.Duration))
	if w.opt.Duration += by; w.quiet > 0 {
		w.quiet += by
	}
	w.script = w.later(w.script, end)
	if w.replay != nil {
		replay := *w.replay
		replay.Faults = w.later(slices.DeleteFunc(slices.Clone(replay.Faults), startup.IsCrash), s.Shift)
		replay.Choices = w.laterOperations(replay.Choices)
		w.replay = &replay
	}
}

// later returns the faults postponed by a time, and at least until the end of the start-up phase.
func (w *World) later(faults []fault.Fault, by time.Duration) []fault.Fault {
	faults = slices.Clone(faults)
	for i := range faults {
		faults[i].At = max(faults[i].At+by, w.readyAt())
	}
	return faults
}

// laterOperations postpones the operations of a replayed schedule along with the end of the start-up phase.
func (w *World) laterOperations(choices []kernel.Choice) []kernel.Choice {
	if w.startup == nil || w.replay == nil {
		return choices
	}
	choices = slices.Clone(choices)
	for i, c := range choices {
		if _, is := choice.IsOperation(c); is {
			choices[i].Value += int64(w.startup.Shift)
		}
	}
	return choices
}

// readyAt returns when the start-up phase has ended; 0 if there is none.
func (w *World) readyAt() time.Duration {
	if w.startup == nil {
		return 0
	}
	return w.startup.End
}

// startingUp reports whether the run is in its start-up phase.
func (w *World) startingUp() bool { return w.startup != nil && !w.armed }
