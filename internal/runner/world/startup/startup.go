// Package startup directs the phase before a system is ready: when its nodes start, when they count as ready, how
// long a run waits for them, and which crash interrupts them.
package startup

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Node is what the phase needs of a node. The zero value stands for the whole system.
type Node interface {
	comparable
	Name() string
	Alive() bool
	Boot() int
	Listening() []netip.AddrPort
}

// Phase is the phase before the system is ready.
type Phase[N Node] struct {
	Crash []fault.Fault // during the phase
	Ready bool
	End   time.Duration // 0 until the phase is over
	Shift time.Duration // how much later it has ended than the options or the replayed schedule assume

	probes  []*nodeProbe[N]
	waiting map[N][]N // nodes that have not started, and the nodes that they wait for
}

// New returns a phase without probes.
func New[N Node]() *Phase[N] { return &Phase[N]{waiting: map[N][]N{}} }

type nodeProbe[N Node] struct {
	node     N
	ofSystem bool // the probe has no node
	probe    func(node string) error
	boot     int   // of the node when the probe succeeded; 0 before
	err      error // why it has not succeeded
}

func (p *nodeProbe[N]) run(name string, boot int) {
	p.err = cmp.Or(p.err, errors.New("its probe has not returned"))
	if p.err = p.probe(name); p.err == nil {
		p.boot = boot
	}
}

// AddProbe adds a probe of a node, or of the whole system.
func (s *Phase[N]) AddProbe(n N, probe func(node string) error) {
	var system N
	s.probes = append(s.probes, &nodeProbe[N]{node: n, ofSystem: n == system, probe: probe})
}

// StartAfter lets a node wait until other nodes are ready.
func (s *Phase[N]) StartAfter(n N, others []N) { s.waiting[n] = append(s.waiting[n], others...) }

// Probe runs the probes until the system is ready. It asks often at first, so that a short start is measured well.
// It runs as an ordinary program, so startWaiting must enter the simulator and call [Phase.StartWaiting] there.
func (s *Phase[N]) Probe(startWaiting func() bool) {
	for pause := time.Millisecond; !s.Ready; pause = min(pause+pause/4, 100*time.Millisecond) {
		time.Sleep(pause) //faultline:allow wall-clock ordinary Go sleeps in virtual time
		for _, p := range s.probes {
			if !p.ofSystem && p.node.Alive() && p.boot != p.node.Boot() {
				p.run(p.node.Name(), p.node.Boot())
			}
		}
		if !startWaiting() {
			continue
		}
		s.Ready = !slices.ContainsFunc(s.probes, func(p *nodeProbe[N]) bool {
			if p.ofSystem && p.boot == 0 {
				p.run("", 1)
			}
			return p.boot == 0
		})
	}
}

// StartWaiting starts the first node whose dependencies are ready. It reports whether all nodes are ready, with the
// crash over.
func (s *Phase[N]) StartWaiting(nodes []N, isNotOver func(crash fault.Fault) bool, start func(N)) bool {
	for _, n := range nodes {
		if others, waits := s.waiting[n]; waits && !slices.ContainsFunc(others, s.notReady) {
			delete(s.waiting, n)
			start(n)
			return false
		}
	}
	isNotReady := func(p *nodeProbe[N]) bool { return !p.ofSystem && s.notReady(p.node) }
	return len(s.waiting) == 0 && !slices.ContainsFunc(s.probes, isNotReady) && !slices.ContainsFunc(s.Crash, isNotOver)
}

func (s *Phase[N]) notReady(n N) bool {
	isPending := func(p *nodeProbe[N]) bool { return p.node == n && p.boot != n.Boot() }
	return !n.Alive() || slices.ContainsFunc(s.probes, isPending)
}

// Run runs the simulation in whole seconds, at least until earliest, and then until the system is ready or has had
// the time within. It stops early at until, unless that is 0. It reports whether the phase is over.
func (s *Phase[N]) Run(sim *kernel.Sim, earliest, within time.Duration, until kernel.Time) bool {
	limit := within
	for _, f := range s.Crash { // the start begins again after it
		limit = max(limit, f.At+f.For+within)
	}
	for s.End == 0 || s.End < earliest || !s.Ready && s.End < limit {
		s.End += time.Second
		end := kernel.Time(s.End)
		if sim.RunUntil(min(end, cmp.Or(until, end))).Reason != kernel.StopTime || sim.Now() < end {
			return false
		}
	}
	return true
}

// WhyNotReady says what the system still waits for.
func (s *Phase[N]) WhyNotReady(nodes []N) string {
	text := fmt.Sprintf("it was not ready after %v without any fault", s.End)
	if len(s.Crash) > 0 {
		text = fmt.Sprintf("it was not ready after %v, with a crash during its first start", s.End)
	}
	if slices.ContainsFunc(s.Crash, func(f fault.Fault) bool { return f.When.Site != "" }) {
		text = fmt.Sprintf("it was not ready after %v, with a fault at a call of its first start", s.End)
	}
	for _, n := range nodes {
		if others := s.waiting[n]; slices.ContainsFunc(others, s.notReady) {
			text += fmt.Sprintf("\n%s waits for %s", n.Name(), others[slices.IndexFunc(others, s.notReady)].Name())
		}
	}
	for _, p := range s.probes {
		switch {
		case p.ofSystem && p.err != nil:
			text += fmt.Sprintf("\nthe system is not ready: %v", p.err)
		case !p.ofSystem && p.node.Boot() > 0 && (p.boot != p.node.Boot() || !p.node.Alive()):
			err := cmp.Or(p.err, errors.New("it is down"))
			text += fmt.Sprintf("\n%s is not ready: %v; it listens on %v", p.node.Name(), err, p.node.Listening())
		}
	}
	return text
}
