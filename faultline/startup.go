package faultline

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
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

// startup is the phase before the system is ready.
type startup struct {
	probes  []*nodeProbe
	waiting map[*Node][]*Node // nodes that have not started, and the nodes that they wait for
	crash   []fault.Fault     // during the phase
	ready   bool
	end     time.Duration // 0 until the phase is over
	shift   time.Duration // how much later it has ended than the options or the replayed schedule assume
}

type nodeProbe struct {
	node  *Node // nil for the whole system
	probe Probe
	boot  int   // of the node when the probe succeeded; 0 before
	err   error // why it has not succeeded
}

func (p *nodeProbe) run(name string, boot int) {
	p.err = cmp.Or(p.err, errors.New("its probe has not returned"))
	if p.err = p.probe(name); p.err == nil {
		p.boot = boot
	}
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
		w.startup.probes = append(w.startup.probes, &nodeProbe{node: n, probe: probe})
	}
}

// StartAfter delays the first start of a node until other nodes are ready, as depends_on does in a compose
// file. A node without a probe is ready when it has started. See [World.Ready].
func (w *World) StartAfter(n *Node, others ...*Node) {
	if w.beginStartup("StartAfter", append([]*Node{n}, others...)) {
		n.CancelStart()
		w.startup.waiting[n] = append(w.startup.waiting[n], others...)
	}
}

func (w *World) beginStartup(call string, nodes []*Node) bool {
	if !w.before(call) || !w.simulatePrograms() || slices.ContainsFunc(nodes, func(n *Node) bool { return !w.made(call, "", n) }) {
		return false
	}
	if w.startup == nil {
		w.startup = &startup{waiting: map[*Node][]*Node{}}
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

// probe runs the probes until the system is ready. It asks often at first, so that a short start is measured well.
func (w *World) probe() {
	s := w.startup
	for pause := time.Millisecond; !s.ready; pause = min(pause+pause/4, 100*time.Millisecond) {
		time.Sleep(pause) //faultline:allow wall-clock ordinary Go sleeps in virtual time
		for _, p := range s.probes {
			if p.node != nil && p.node.Alive() && p.boot != p.node.Boot() {
				p.run(p.node.Name(), p.node.Boot())
			}
		}
		if !w.startWaiting() {
			continue
		}
		s.ready = !slices.ContainsFunc(s.probes, func(p *nodeProbe) bool {
			if p.node == nil && p.boot == 0 {
				p.run("", 1)
			}
			return p.boot == 0
		})
	}
	w.first.ready(w)
	defer leave(w.enter())
	w.survey.End() // a later crash would reach the clients
}

// startWaiting starts the nodes whose dependencies are ready. It reports whether all nodes are ready, with the crash over.
func (w *World) startWaiting() bool {
	defer leave(w.enter())
	s := w.startup
	for _, n := range w.nodes {
		if others, waits := s.waiting[n]; waits && !slices.ContainsFunc(others, s.notReady) {
			if delete(s.waiting, n); !slices.Contains(w.group("clients"), n) {
				n.Start()
			}
			return false
		}
	}
	return len(s.waiting) == 0 && !slices.ContainsFunc(s.probes, func(p *nodeProbe) bool { return p.node != nil && s.notReady(p.node) }) &&
		!slices.ContainsFunc(s.crash, w.isNotOver)
}

// isNotOver reports whether the system has to wait for a crash of the start-up phase. It does not wait for a trigger,
// which would move the call that the trigger is aimed at.
func (w *World) isNotOver(crash fault.Fault) bool {
	if crash.When != (fault.Trigger{}) {
		return len(w.injector.Active()) > 0
	}
	return w.sim.Now().Sub(0) <= crash.At+crash.For
}

func (s *startup) notReady(n *Node) bool {
	return !n.Alive() || slices.ContainsFunc(s.probes, func(p *nodeProbe) bool { return p.node == n && p.boot != n.Boot() })
}

const readyCheck = "the system becomes ready"

// runStartup runs the start-up phase, and then arms the faults and starts the clients. It stops early at until, unless that is 0.
func (w *World) runStartup(until kernel.Time) {
	s, earliest := w.startup, time.Duration(0)
	if w.replay != nil { // waiting keeps the times of the schedule
		earliest = w.replay.Ready
	}
	limit := w.opt.ReadyWithin
	for _, f := range s.crash { // the start begins again after it
		limit = max(limit, f.At+f.For+w.opt.ReadyWithin)
	}
	for s.end == 0 || s.end < earliest || !s.ready && s.end < limit {
		s.end += time.Second
		if end := kernel.Time(s.end); w.sim.RunUntil(min(end, cmp.Or(until, end))).Reason != kernel.StopTime || w.sim.Now() < end {
			w.postpone(max(s.end, earliest), earliest)
			return
		}
	}
	if w.postpone(s.end, earliest); !s.ready {
		w.sim.Fail(kernel.Failure{Kind: KindStartup, Check: readyCheck, Message: w.whyNotReady()})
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
	s.end, s.shift = end, end-assumed
	// Shrinking may have moved the quiet phase, or the end, into the start-up phase.
	by := s.shift + max(0, assumed+time.Millisecond-cmp.Or(w.quiet, w.opt.Duration))
	if w.opt.Duration += by; w.quiet > 0 {
		w.quiet += by
	}
	w.script = w.later(w.script, end)
	if w.replay != nil {
		replay := *w.replay
		replay.Faults, replay.Choices = w.later(slices.DeleteFunc(slices.Clone(replay.Faults), isStartupCrash), s.shift), w.laterOperations(replay.Choices)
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
			choices[i].Value += int64(w.startup.shift)
		}
	}
	return choices
}

// readyAt returns when the start-up phase has ended; 0 if there is none.
func (w *World) readyAt() time.Duration {
	if w.startup == nil {
		return 0
	}
	return w.startup.end
}

// startingUp reports whether the run is in its start-up phase.
func (w *World) startingUp() bool { return w.startup != nil && !w.armed }

func (w *World) whyNotReady() string {
	s := w.startup
	text := fmt.Sprintf("it was not ready after %v without any fault", s.end)
	if len(s.crash) > 0 {
		text = fmt.Sprintf("it was not ready after %v, with a crash during its first start", s.end)
	}
	if slices.ContainsFunc(s.crash, func(f fault.Fault) bool { return f.When.Site != "" }) {
		text = fmt.Sprintf("it was not ready after %v, with a fault at a call of its first start", s.end)
	}
	for _, n := range w.nodes {
		if others := s.waiting[n]; slices.ContainsFunc(others, s.notReady) {
			text += fmt.Sprintf("\n%s waits for %s", n.Name(), others[slices.IndexFunc(others, s.notReady)].Name())
		}
	}
	for _, p := range s.probes {
		switch {
		case p.node == nil && p.err != nil:
			text += fmt.Sprintf("\nthe system is not ready: %v", p.err)
		case p.node != nil && p.node.Boot() > 0 && (p.boot != p.node.Boot() || !p.node.Alive()):
			text += fmt.Sprintf("\n%s is not ready: %v; it listens on %v", p.node.Name(), cmp.Or(p.err, errors.New("it is down")), p.node.Listening())
		}
	}
	return text
}
