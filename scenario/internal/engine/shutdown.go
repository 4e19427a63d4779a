package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// server is a node that the test's faults may send SIGTERM.
type server struct {
	name    string
	grace   time.Duration
	handler string // the line that has asked for the signal; empty if the program has not
}

func (s *system) stoppableServers() (servers []server) {
	inSimulator(func() {
		for _, n := range s.Sim.Nodes() {
			found := server{name: n.Name(), grace: s.Machines.Injector.GraceOf(s.Plan.Rules(), n)}
			if line, ok := s.Programs.Runtime.TerminationHandler(n); ok {
				found.handler = line.String()
			}
			if s.isServer(n) && n.Alive() && found.grace > 0 {
				servers = append(servers, found)
			}
		}
	})
	return servers
}

// signalTo returns the actor that shuts a node down. ok is false unless the node handles SIGTERM.
func (m *model) signalTo(node string) (_ judge.Actor, ok bool) {
	i := slices.IndexFunc(m.servers, func(s server) bool { return s.name == node && s.handler != "" })
	return judge.Actor{Role: judge.RoleSignal, Index: i}, i >= 0
}

func (m *model) serversWithoutHandler() (names []string) {
	for _, s := range m.servers {
		if s.handler == "" {
			names = append(names, s.name)
		}
	}
	return names
}

// shutdownsBesideSteps returns a trial for each step and its server. A server that gets no step, such
// as a worker, gets its signal beside each step with background work, and beside the last step.
func shutdownsBesideSteps(m *model) (trials []*trial) {
	for i, step := range m.scenario.steps {
		for _, s := range m.servers {
			getsStep := func(known stepModel) bool { return known.server() == s.name }
			isWorker := !slices.ContainsFunc(m.steps, getsStep) && (m.steps[i].hasShortJob || i == m.scenario.lastRequest())
			if signal, ok := m.signalTo(s.name); ok && !step.prepares && (getsStep(m.steps[i]) || isWorker) {
				t := trialOfStep(m, i, "a shutdown of "+s.name+" beside")
				t.sides = append(t.sides, signal)
				trials = append(trials, t)
			}
		}
	}
	return trials
}

// shutdownsBesideJobs returns a trial for each job, in the state that has the most data.
func shutdownsBesideJobs(m *model) (trials []*trial) {
	var reads []int
	for i := range m.reads {
		reads = append(reads, i)
	}
	for n, j := range m.jobs {
		if signal, ok := m.signalTo(j.timer.Node); ok {
			trials = append(trials, &trial{
				name:   j.name,
				key:    kernel.KeyOf("a shutdown beside " + j.name),
				before: judge.FirstSteps(m.richestState(reads...)).Steps(),
				sides:  []judge.Actor{aJob(n), signal},
				wait:   waitFor(n, 0, leastLead),
			})
		}
	}
	return trials
}

// unheldShutdowns returns the runs that need no survey. The signal comes as soon as the work has
// begun, or right after a response, when only background work is left. If a server goes on for a while
// after its signal, a step also comes just before the exit.
func unheldShutdowns(r *runner, t *trial) []plannedRun {
	runs := []plannedRun{attempt{trial: t, atOnce: true}.plan(true)}
	if t.has(judge.RoleStep) {
		runs = append(runs, attempt{trial: t, isPrompt: true}.plan(true))
	}
	if t.has(judge.RoleStep) && r.model.timeToExit() > moment {
		runs = append(runs, attempt{trial: t, leader: 1, atOnce: true}.plan(true))
	}
	return runs
}

// timeToExit returns how long the servers take from SIGTERM to their exit, without any request.
func (m *model) timeToExit() time.Duration {
	if m.afterRestart == nil {
		return 0
	}
	return m.afterRestart.stops - moment // A restart ends with that pause.
}

// heldShutdowns returns a run for each place at which the signal can overtake the work. A step can
// also overtake the shutdown. The first round has one stall, for work that never waits.
func heldShutdowns(r *runner, t *trial) []plannedRun {
	runs := r.holdsOf(attempt{trial: t})
	firstStall := slices.IndexFunc(runs, func(p plannedRun) bool { return p.stack != 0 })
	if t.has(judge.RoleStep) {
		runs = append(runs, r.holdsOf(attempt{trial: t, leader: 1})...)
	}
	for i := range runs {
		runs[i].IsLikely = i == firstStall
	}
	return likelyFirst(append(runs, attempt{trial: t}.plan(false)))
}

// holdBesideSignal is far shorter than the timeout of any drain.
const holdBesideSignal = 20 * time.Millisecond

// stoppedServer is a server that has got its signal.
type stoppedServer struct {
	judge.Shutdown
	start func()
}

// signalActor stops a server. That server stays down until the race is over.
type signalActor int

func (a signalActor) act(c *client, _ session, _ int) *answer {
	s, target := c.system, c.model.servers[a]
	stopped := &stoppedServer{Shutdown: judge.Shutdown{Server: target.name, Handler: target.handler, Grace: target.grace}}
	s.inEvent(func(done func()) {
		node, signaled := s.Sim.Node(target.name), s.Sim.Now()
		if !node.Alive() {
			done()
			return
		}
		boot := node.Boot()
		s.Sim.After(target.grace-time.Nanosecond, func() {
			if node.Alive() && node.Boot() == boot {
				wait := s.Programs.Runtime.ShutdownWaiting(node, signaled)
				stopped.IsOverdue, stopped.Summary, stopped.Cause = true, wait.Summary, wait.Cause
			}
		})
		s.hasSignaled, stopped.start = true, s.Machines.Injector.ShutDown(node, target.grace, done)
	})
	c.stopped = stopped
	return nil
}

func (signalActor) awaitWork(c *client) {
	c.system.inEvent(func(done func()) {
		if c.stopped.start != nil {
			c.stopped.start()
		}
		done()
	})
	time.Sleep(cmp.Or(c.model.afterRestart, &restartModel{}).takes + moment)
}

func (signalActor) profile(*model) profile { return profile{} }

// shutDown lets a signal race with a step or a job. For the state, the signal is a fault like a kill.
func shutDown(p *player, a attempt) {
	node := p.model.servers[a.sides[1].Index].name
	lasting, hadBegun := p.system.handlersOn(node), false // Streams have handlers too.
	hasBegun := func() bool {
		hadBegun = hadBegun || p.system.handlersOn(node) > lasting
		return hadBegun
	}
	racers := p.overlap(a, func() {
		switch {
		case a.leader == 1:
			if a.atOnce {
				time.Sleep(p.model.timeToExit() - p.model.steps[a.sides[0].Index].answer.Took*2/3)
			}
			go p.awaitBeginning(hasBegun)
		case a.atOnce:
			p.awaitBeginning(hasBegun)
		default:
			hasBegun()
		}
	})
	work, signal := racers[0], racers[1]
	signal.Shutdown = &p.stopped.Shutdown
	p.record.Add(signal.Op)
	if work.Role == judge.RoleJob {
		return
	}
	known := &p.model.steps[work.Index]
	if known.server() == node { // The shutdown of a dependency is a failed call.
		signal.Shutdown.Request, signal.Shutdown.Usual = withCutConnection(work.got), &known.answer.Answer
		signal.Shutdown.HadBegun = hadBegun && !work.got.hasSeveralRequests
	}
	p.keepValuesOf(racers)
	p.record.Add(work.Op)
	if !work.got.isAsListed || !work.got.IsServed() {
		work.IsStruck, p.failed = true, work.Op
	}
	p.next, p.isDurable, p.hasHitJob = work.Index+1, true, known.hasShortJob || p.model.slowJobTime() > 0
	if p.check() {
		actorOf(signal.Actor).awaitWork(p.client)
		p.pauseAfter(work.Index)
	}
}

// awaitBeginning waits until the job is due, or else until the step has a handler or a response.
func (c *client) awaitBeginning(hasHandler func() bool) {
	const interval = 200 * time.Microsecond
	if c.firing != nil {
		c.system.sleepUntil(c.firing.due + time.Microsecond)
		return
	}
	for began := c.system.now(); ; {
		if time.Sleep(max(interval, (c.system.now()-began)/16)); c.pending == 0 || hasHandler() {
			return
		}
	}
}

func (s *system) handlersOn(node string) (count int) {
	inSimulator(func() { count = s.Programs.Runtime.Handlers(s.Sim.Node(node)) })
	return count
}
