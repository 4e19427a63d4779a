package learn

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// learnTraffic finds out what each request makes the servers do. If its run fails, the search meets that failure too.
func (l *learner) learnTraffic() error {
	l.Reads = make([]model.Read, len(l.Scenario.Reads))
	for i := range l.Reads {
		l.Reads[i].Richest = l.RichestState(i)
	}
	for i := range l.Steps {
		for _, early := range l.shifted.early[i+1] {
			l.Spec.Steps[i].Stages = append(l.Spec.Steps[i].Stages, early.state)
		}
	}
	var survey *fault.Survey
	l.references.Observe(reference.Variation{IsRecorded: true, Surveys: true}, func(c *client.Client) {
		system.InSimulator(func() { survey = c.System.Machines.Injector.Survey(nil, nil, nil) })
		l.surveyReads(c, survey, 0)
		for i := range c.Steps {
			l.Steps[i].Usage = usageOf(c.System, func() { c.Send(i) })
			c.PauseAfter(i)
			l.surveyReads(c, survey, i+1)
		}
		system.InSimulator(survey.End)
		l.ReplicasTalk = c.System.ReplicasTalk()
		c.HasGivenUp = true // So the count has the handlers of lasting streams too.
		l.HeldAtRest, l.Servers = c.KeptFor(system.Moment), c.System.StoppableServers()
		if l.FailedRestart != nil { // Each shutdown would fail in the same way.
			l.Servers = nil
			return
		}
		l.AfterRestart = observeRestart(c)
		time.Sleep(time.Second)
		l.HeldAtRest = append(l.HeldAtRest, c.KeptFor(system.Moment).Beyond(l.HeldAtRest)...) // A start takes some connections for good.
		l.ShutdownDelay = delayByStreams(c)
	})
	for i := 0; survey != nil && i < len(l.Reads); i++ {
		l.Reads[i].Data = survey.Footprint(l.Scenario.Reads[i].Name)
	}
	return nil
}

// surveyReads sends the reads that show the most after some steps.
func (l *learner) surveyReads(c *client.Client, survey *fault.Survey, steps int) {
	for i := range l.Reads {
		if read := &l.Reads[i]; read.Richest == steps {
			system.InSimulator(func() { survey.BeginStep(c.Reads[i].Name, true) })
			read.Usage = usageOf(c.System, func() { read.Took = c.Call(c.Reads[i], c.Session, 0).Took })
			if c.Reads[i].Replica > 0 { // The read of the first replica gets the repeats and the faults.
				read.Usage = model.Usage{}
			}
		}
	}
	system.InSimulator(func() { survey.BeginStep("", true) })
}

// usageOf watches the calls during a request.
func usageOf(s *system.System, send func()) (u model.Usage) {
	var before int
	system.InSimulator(func() { before = len(s.Pools.Takers(s.Sim.Now())) })
	stop := s.WatchCalls(func(site kernel.Site) {
		if site.Node.Name() == system.CustomerNode && s.IsServer(site.Call.Peer) && !slices.Contains(u.Servers, site.Call.Peer.Name()) {
			u.IsServed, u.Servers = true, append(u.Servers, site.Call.Peer.Name())
		}
		if u.IsServed && s.IsServer(site.Node) && site.Op != kernel.OpAnswer {
			u.MakesCalls, u.CallsOtherNodes = true, u.CallsOtherNodes || site.Call.Peer != nil
		}
		u.NeedsTwo = u.NeedsTwo || len(s.Pools.Takers(s.Sim.Now())) >= before+2
	})
	send()
	stop()
	return u
}

// observeRestart returns nil if no fault may restart the servers, or if they do not come back.
func observeRestart(c *client.Client) *model.Restart {
	signaled := c.System.Now()
	if !c.System.Restart() {
		return nil
	}
	began, isBack := c.System.Now(), false
	var r model.Restart
	c.System.Poll(system.Limit{Length: c.Model.LeaseTime(), Events: system.EventsToWatch}, func() bool {
		r, isBack = model.Restart{Stops: began - signaled, Exits: c.System.LongestStop, Takes: c.System.Now() - began}, true
		for _, read := range c.Reads {
			got := c.Call(read, c.Session, 0)
			isBack = isBack && !got.ShowsOutage() && (got.Problem != judge.AnError || got.IsDeclined())
			if c.Model.IsSignedOut(got) {
				r.SignedOut = append(r.SignedOut, got)
			}
		}
		return isBack
	})
	if !isBack {
		return nil
	}
	return &r
}
