// Package startup runs the phase before a system is ready. It decides when nodes start, how long a run waits for
// them, and whether they begin from the disks of an earlier start.
package startup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/plan"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/internal/runner/world/supervisor"
	"github.com/hmdsefi/faultline/kernel"
)

// Config names the parts of a run that its start-up phase works with.
type Config struct {
	Machines   *machines.Set
	Programs   *programs.Set
	Services   *services.Set
	Plan       *plan.Plan
	Backoff    *supervisor.Backoff
	First      *First
	Within     time.Duration // see Options.ReadyWithin
	ColdStarts int           // see Options.ColdStarts
}

// Phase is the phase before the system is ready. A run has one if it has a probe, or a node that waits for others.
type Phase struct {
	Config

	// AfterCrash is called in an event once a second, while a phase with a crash waits for the system.
	// It may be nil.
	AfterCrash func()

	exists  bool
	probes  []*nodeProbe
	needs   dependencies
	waiting dependencies  // of the nodes that have not started
	crash   []fault.Fault // during the phase
	ready   bool
	isVoid  bool     // see IsVoid
	traffic *traffic // nil except in the first start, and in the start that tries its disks

	hasChosen, isCold bool // see chooseCold
}

// dependencies says for which machines a machine waits before it starts.
type dependencies map[*machines.Machine][]*machines.Machine

// New returns a phase that does not exist yet.
func New(cfg Config) *Phase {
	return &Phase{Config: cfg, needs: dependencies{}, waiting: dependencies{}}
}

// Exists reports whether the run has a start-up phase.
func (s *Phase) Exists() bool { return s.exists }

// AddProbe adds a probe of a machine, or with nil of the whole system.
func (s *Phase) AddProbe(m *machines.Machine, probe func(node string) error) {
	s.exists, s.Plan.StartingUp = true, true
	s.probes = append(s.probes, &nodeProbe{node: m, ofSystem: m == nil, probe: probe})
}

// StartAfter lets a machine wait until other machines are ready.
func (s *Phase) StartAfter(m *machines.Machine, others []*machines.Machine) {
	s.exists, s.Plan.StartingUp = true, true
	m.CancelStart()
	s.needs[m] = append(s.needs[m], others...)
	s.waiting[m] = s.needs[m]
}

// probeNode is the name of the node that runs the probes.
const probeNode = "readiness"

// Arm adds the node of the probes, and holds the clients back. It gives the run the disks of the first start, or a
// crash during its own start. isFirst says that the run makes or tries those disks.
func (s *Phase) Arm(isFirst bool) {
	if isFirst {
		s.traffic = watchTraffic(s.Machines.Net)
	}
	s.probes = slices.DeleteFunc(s.probes, func(p *nodeProbe) bool { return slices.Contains(s.Machines.Spares(), p.node) })
	s.Machines.Add(probeNode, machines.Probe, s.Programs.Main(s.probeUntilReady))
	for _, m := range s.Machines.Group(machines.Clients) {
		m.CancelStart()
	}
	if !s.First.done {
		return
	}
	s.restoreDisks()
	var err error
	if s.crash, err = s.Plan.ArmStartUp(s.First.took, s.chooseCold); err != nil {
		s.Machines.Sim.Misuse(err)
	}
}

// startWaiting starts the first node whose dependencies are ready. It reports whether all nodes are ready, with the
// crash over.
func (s *Phase) startWaiting() bool {
	defer programs.Leave(s.Programs.Enter())
	for _, m := range s.Machines.All() {
		if others, waits := s.waiting[m]; waits && !slices.ContainsFunc(others, s.notReady) {
			delete(s.waiting, m)
			if !slices.Contains(s.Machines.Group(machines.Clients), m) {
				m.Start()
			}
			return false
		}
	}
	isNotReady := func(p *nodeProbe) bool { return !p.ofSystem && s.notReady(p.node) }
	return len(s.waiting) == 0 && !slices.ContainsFunc(s.probes, isNotReady) && !slices.ContainsFunc(s.crash, s.isNotOver)
}

func (s *Phase) notReady(n *machines.Machine) bool {
	isPending := func(p *nodeProbe) bool { return p.node == n && p.boot != n.Boot() }
	return !n.Alive() || slices.ContainsFunc(s.probes, isPending)
}

// isNotOver reports whether the system has to wait for a crash of the start-up phase. It does not wait for a trigger,
// which would move the call that the trigger is aimed at.
func (s *Phase) isNotOver(crash fault.Fault) bool {
	if crash.When != (fault.Trigger{}) {
		return len(s.Machines.Injector.Active()) > 0
	}
	return s.Machines.Sim.Now().Sub(0) <= crash.At+crash.For
}

// Run runs the phase, and postpones the rest of the plan. It stops early at until, unless that is 0. It reports
// whether the system is ready.
func (s *Phase) Run(until kernel.Time) bool {
	isOver := s.runWholeSeconds(until)
	s.Plan.Postpone()
	switch {
	case !isOver:
	case !s.ready:
		s.endUnready()
	case s.First.failure != nil:
		s.fail(s.First.problem())
	default:
		return true
	}
	return false
}

// endUnready fails a run whose system has not become ready, unless the test has declared that an operator would begin again.
func (s *Phase) endUnready() {
	const (
		interrupted = "a crash has interrupted a step of AfterFirstStart on %s"
		isDeclared  = interrupted + ", and the step has returned faultline.ErrResultLost; such a run ends without a verdict"
		hint        = "\n" + interrupted + "; if an operator would begin again with empty disks after this error, return faultline.ErrResultLost"
	)
	switch server, isLost := s.Programs.InterruptedStep(); {
	case server == nil || len(s.crash) == 0:
		s.fail(s.whyNotReady())
	case isLost:
		s.isVoid = true
		s.Programs.AddRemark(run.Remark{IsNote: true, Text: fmt.Sprintf(isDeclared, server.Name())})
	default:
		s.fail(s.whyNotReady() + fmt.Sprintf(hint, server.Name()))
	}
}

// IsVoid reports whether the run says nothing about the system. A real operator would begin again with empty disks.
func (s *Phase) IsVoid() bool { return s.isVoid }

// NeverEnds reports whether the system has not become ready without faults, neither in this run nor in the first start.
// No other run can pass then.
func (s *Phase) NeverEnds() bool {
	f := s.Machines.Sim.Failure()
	return f != nil && f.Kind == failure.KindStartup && !s.ready && len(s.crash) == 0 && s.First.failure != nil
}

func (s *Phase) fail(message string) {
	s.Machines.Sim.Fail(kernel.Failure{Kind: failure.KindStartup, Check: "the system becomes ready", Message: message})
}

// runWholeSeconds runs the simulation until the system is ready or has had its time. It reports whether the phase is
// over. A replay waits at least as long as its schedule says, which keeps the times of the schedule.
func (s *Phase) runWholeSeconds(until kernel.Time) bool {
	sim, earliest := s.Machines.Sim, s.Plan.AssumedReady()
	limit := s.Within
	for _, f := range s.crash { // the start begins again after it
		limit = max(limit, f.At+f.For+s.Within)
	}
	s.Backoff.Until(kernel.Time(limit))
	defer func() { s.Backoff.IsOn = false }()
	for s.Plan.Ready == 0 || s.Plan.Ready < earliest || !s.ready && s.Plan.Ready < limit+s.Backoff.Lag() {
		s.Backoff.IsOn = len(s.crash) > 0 && !slices.ContainsFunc(s.crash, s.isNotOver) && s.Plan.Ready < limit
		if s.Backoff.IsOn && s.Plan.Ready > 0 && !s.ready && s.AfterCrash != nil {
			sim.After(0, s.AfterCrash)
		}
		s.Plan.Ready += time.Second
		end := kernel.Time(s.Plan.Ready)
		if sim.RunUntil(min(end, cmp.Or(until, end))).Reason != kernel.StopTime || sim.Now() < end {
			return false
		}
	}
	return true
}

// whyNotReady says what the system still waits for.
func (s *Phase) whyNotReady() string {
	text := fmt.Sprintf("it was not ready after %v without any fault", s.Plan.Ready)
	if len(s.crash) > 0 {
		text = fmt.Sprintf("it was not ready after %v, with a crash during its first start", s.Plan.Ready)
	}
	if slices.ContainsFunc(s.crash, func(f fault.Fault) bool { return f.When.Site != "" }) {
		text = fmt.Sprintf("it was not ready after %v, with a fault at a call of its first start", s.Plan.Ready)
	}
	for _, n := range s.Machines.All() {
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
			text += fmt.Sprintf("\n%s is not ready: %v; it listens on %v", p.node.Name(), err, s.Programs.Net.Listening(p.node.Node))
		}
	}
	return text
}
