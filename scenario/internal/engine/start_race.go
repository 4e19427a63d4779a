package engine

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/plan"
	"github.com/hmdsefi/faultline/kernel"
)

// The trials in this file start all replicas of a program at the same instant, from empty disks.
// The rest of the system has had time to come up by then.

// startModel is what the setup and the first start say about replicas.
type startModel struct {
	replicas [][]string    // has the names of the nodes that run the same program and may start at once
	length   time.Duration // is longer than the first start
	hasPhase bool          // says that the clients wait until the system is ready
}

// replicasBegin returns when the replicas start in such a trial. Each gets the same time to start.
func (m *model) replicasBegin() time.Duration { return 2*m.starts.length + m.settle }

// arrangeStart ends the setup of each run.
func (r *runner) arrangeStart(p *player) {
	m, s := r.model, p.system
	if !r.hasLearned && s.Upgrade.From == nil {
		m.starts = startModel{
			replicas: p.replicaSets(),
			length:   s.Startup.First.Took().Truncate(time.Second) + time.Second,
			hasPhase: s.Startup.Exists(),
		}
	}
	if s.Plan.Replay == nil { // A seed or a first start has no trial.
		return
	}
	p.start = startCheck{controls: &r.controls, schedule: s.Plan.Replay}
	if r.variation != nil && r.variation.arrange != nil {
		r.variation.arrange(s)
	} else if a, ok := m.attemptIn(s.Plan.Replay); ok && a.replicas != nil {
		p.start.ends = m.delayReplicas(s, a.replicas, r.controls.current)
	}
}

// replicaSets returns the servers that run the same command with the same arguments, or that
// serve the same API. It leaves out a replica that waits for another replica.
func (c *client) replicaSets() (sets [][]string) {
	s := c.system
	add := func(set []*machines.Machine) {
		var names []string
		for _, m := range set {
			waits := slices.ContainsFunc(s.Startup.Needs(m), func(other *machines.Machine) bool { return slices.Contains(set, other) })
			isKnown := slices.Contains(slices.Concat(sets...), m.Name()) || slices.Contains(names, m.Name())
			if !waits && !isKnown && !m.IsKeptUp && !slices.Contains(s.Programs.Jobs(), m) {
				names = append(names, m.Name())
			}
		}
		if len(names) > 1 {
			sets = append(sets, names)
		}
	}
	for _, command := range s.Programs.Commands() {
		var set []*machines.Machine
		for _, other := range s.Programs.Commands() {
			if other.Package == command.Package && slices.Equal(other.Args, command.Args) {
				set = append(set, other.Machines...)
			}
		}
		add(set)
	}
	for _, step := range c.steps {
		if step.api != nil {
			add(s.serversOf(step.api))
		}
	}
	return sets
}

// serversOf returns the servers whose names are in the addresses of an API.
func (s *system) serversOf(api *API) (servers []*machines.Machine) {
	for _, address := range api.replicas {
		base, _ := url.Parse(address) // Scenario.HTTP has checked it.
		for _, m := range s.Machines.Group(machines.Servers) {
			if m.Name() == base.Hostname() {
				servers = append(servers, m)
			}
		}
	}
	return servers
}

func (s *system) machine(name string) *machines.Machine { return s.Machines.Of(s.Sim.Node(name)) }

// delayReplicas plans the starts of some replicas, and returns when the last has had its time.
// order is nil unless the run is a control run.
func (m *model) delayReplicas(s *system, replicas []string, order *startOrder) (ends time.Duration) {
	s.Upgrade.WatchFirstStart()
	s.Upgrade.ExitOnPanics()
	for _, name := range replicas {
		at := m.replicasBegin() + order.delayOf(name)
		s.Startup.Delay(s.machine(name), at)
		ends = max(ends, at+m.replicasBegin())
	}
	s.Startup.Extend(ends)
	return ends
}

// startRaces returns a trial for each set of replicas. Without a startup phase, written checks
// would take the late start for an outage.
func startRaces(m *model) (trials []*trial) {
	if m.hasChecks && !m.starts.hasPhase {
		return nil
	}
	for _, replicas := range m.starts.replicas {
		name := "the start of " + strings.Join(replicas, " and ")
		t := &trial{name: name, key: kernel.KeyOf("the start of " + replicas[0]), replicas: replicas, isCold: true}
		if !m.starts.hasPhase {
			t.extraTime = 2 * m.replicasBegin()
		}
		trials = append(trials, t)
	}
	return trials
}

// startHold is how long a replica is held up during its start. With a longer hold, a correct
// replica could give up waiting for the lock of a migration.
const startHold = time.Second

func isLongHold(f fault.Fault, _ fault.Area) bool {
	return f.Kind == fault.HoldCall && f.For > startHold
}

// runsOfStartRace returns a run without a hold, and a run for each call that the first replica
// makes to another node. The other replicas overtake it there.
func runsOfStartRace(r *runner, t *trial) []plannedRun {
	m := r.model
	var survey *fault.Survey
	var ends time.Duration
	arrange := func(s *system) {
		ends = m.delayReplicas(s, t.replicas, nil)
		s.Sim.After(m.replicasBegin()-moment, func() { survey = s.Machines.Injector.Survey(nil, nil, nil) })
		s.Sim.After(m.replicasBegin()+m.starts.length, func() { survey.End() })
	}
	v := variation{isCold: true, isRecorded: true, surveys: true, arrange: arrange}
	x := r.observe(v, func(c *client) { c.system.sleepUntil(ends) })
	t.work[t.id()] += x.Work()
	runs := []plannedRun{attempt{trial: t, atOnce: true}.plan(true)}
	if survey == nil {
		return runs
	}
	for _, hold := range survey.Holds(startHold) {
		if hold.Place.Node != t.replicas[0] || hold.Place.Peer == "" || hold.Place.Op == kernel.OpAnswer {
			continue
		}
		if m.starts.hasPhase {
			hold.Fault = plan.InStartUp(hold.Fault)
		}
		p := attempt{trial: t}.plan(hold.IsLikely)
		p.Rank, p.schedule.Faults = hold.Rank, []fault.Fault{hold.Fault}
		runs = append(runs, p)
	}
	return runs
}

func awaitReplicas(p *player, a attempt) {
	p.system.sleepUntil(p.start.ends)
	p.start.exits = p.system.exitsOf(a.replicas)
	p.judgeExits(p.model.replicasBegin())
}
