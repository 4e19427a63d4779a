package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// usage is what a request was seen to make the servers do.
type usage struct {
	isServed   bool     // it reaches a server under test, unlike a query of the database or the read of a fake
	servers    []string // their names
	makesCalls bool     // to files or to other nodes
	needsTwo   bool     // connections of a pool at once
}

// server returns the first server that the request reaches, or "".
func (u usage) server() string { return cmp.Or(u.servers...) }

// readModel is what is known of one read.
type readModel struct {
	usage
	richest int // the number of steps after which it shows the most
	took    time.Duration
	data    fault.Footprint
}

// restartModel is what a client meets after a clean restart.
type restartModel struct {
	stops     time.Duration // until the servers have started again
	takes     time.Duration // from then until they answer
	signedOut []*answer     // to the reads whose session is gone
}

// learnTraffic finds out what each request makes the servers do. If its run fails, the search meets that failure too.
func (l *learner) learnTraffic() error {
	l.reads = make([]readModel, len(l.scenario.reads))
	for i := range l.reads {
		l.reads[i].richest = l.richestState(i)
	}
	for i := range l.steps {
		for _, early := range l.shifted.early[i+1] {
			l.spec.Steps[i].Stages = append(l.spec.Steps[i].Stages, early.state)
		}
	}
	var survey *fault.Survey
	l.observe(variation{isRecorded: true, surveys: true}, func(c *client) {
		inSimulator(func() { survey = c.system.Machines.Injector.Survey(nil, nil, nil) })
		l.surveyReads(c, survey, 0)
		for i := range c.steps {
			l.steps[i].usage = usageOf(c.system, func() { c.send(i) })
			c.pauseAfter(i)
			l.surveyReads(c, survey, i+1)
		}
		inSimulator(survey.End)
		c.hasGivenUp = true // So the count has the handlers of lasting streams too.
		l.heldAtRest, l.servers = c.keptFor(moment), c.system.stoppableServers()
		l.afterRestart = observeRestart(c)
		time.Sleep(time.Second)
		l.heldAtRest = append(l.heldAtRest, c.keptFor(moment).Beyond(l.heldAtRest)...) // A start takes some connections for good.
		l.shutdownDelay = delayByStreams(c)
	})
	for i := 0; survey != nil && i < len(l.reads); i++ {
		l.reads[i].data = survey.Footprint(l.scenario.reads[i].name)
	}
	return nil
}

// surveyReads sends the reads that show the most after some steps.
func (l *learner) surveyReads(c *client, survey *fault.Survey, steps int) {
	for i := range l.reads {
		if read := &l.reads[i]; read.richest == steps {
			inSimulator(func() { survey.BeginStep(c.reads[i].name, true) })
			read.usage = usageOf(c.system, func() { read.took = c.call(c.reads[i], c.session, 0).Took })
			if c.reads[i].replica > 0 { // The read of the first replica gets the repeats and the faults.
				read.usage = usage{}
			}
		}
	}
	inSimulator(func() { survey.BeginStep("", true) })
}

// richestState returns the number of steps after which some reads succeed, and show the most. The last steps often delete
// what the first steps have made.
func (m *model) richestState(reads ...int) (steps int) {
	var best []int
	for n, s := range m.states {
		succeeded, values := 0, 0
		for _, read := range reads {
			if got := s.Answers[read]; got.Problem == "" && !got.Skipped {
				succeeded, values = succeeded+1, values+m.mask.ComparedValues(s, got.Read)
			}
		}
		isSignedIn := n == len(m.steps) || !m.scenario.steps[n].prepares
		if score := []int{succeeded, values}; isSignedIn && slices.Compare(score, best) >= 0 {
			steps, best = n, score
		}
	}
	return steps
}

// usageOf watches the calls during a request.
func usageOf(s *system, send func()) (u usage) {
	var before int
	inSimulator(func() { before = len(s.pools.Takers(s.Sim.Now())) })
	stop := s.watchCalls(func(site kernel.Site) {
		if site.Node.Name() == customerNode && s.isServer(site.Call.Peer) && !slices.Contains(u.servers, site.Call.Peer.Name()) {
			u.isServed, u.servers = true, append(u.servers, site.Call.Peer.Name())
		}
		u.makesCalls = u.makesCalls || u.isServed && s.isServer(site.Node) && site.Op != kernel.OpAnswer
		u.needsTwo = u.needsTwo || len(s.pools.Takers(s.Sim.Now())) >= before+2
	})
	send()
	stop()
	return u
}

// observeRestart returns nil if no fault may restart the servers, or if they do not come back.
func observeRestart(c *client) *restartModel {
	signaled := c.system.now()
	if !c.system.restart() {
		return nil
	}
	began, isBack := c.system.now(), false
	var r restartModel
	c.system.poll(limit{c.model.leaseTime(), eventsToWatch}, func() bool {
		r, isBack = restartModel{stops: began - signaled, takes: c.system.now() - began}, true
		for _, read := range c.reads {
			got := c.call(read, c.session, 0)
			isBack = isBack && !got.ShowsOutage() && (got.Problem != judge.AnError || got.IsDeclined())
			if c.model.isSignedOut(got) {
				r.signedOut = append(r.signedOut, got)
			}
		}
		return isBack
	})
	if !isBack {
		return nil
	}
	return &r
}
