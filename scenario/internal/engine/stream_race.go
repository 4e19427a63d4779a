package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Subscribing is a step, so it races like any step. This file has the other acts of a subscriber.

// subscriberActor leaves or reconnects.
type subscriberActor judge.Actor

func (a subscriberActor) name(s *Scenario) string {
	if a.Role == judge.RoleLeave {
		return "leaving " + s.steps[a.Index].name
	}
	return "reconnecting to " + s.steps[a.Index].name
}

func (a subscriberActor) act(c *client, _ session, _ int) *answer {
	op := c.history.Invoke(a.name(c.Scenario), nil)
	if s := c.steps[a.Index].stream; a.Role == judge.RoleLeave {
		c.announce("leaves " + s.name)
		s.leave()
	} else {
		s.reconnect()
	}
	op.OK(nil)
	return &answer{Answer: judge.Answer{Request: a.name(c.Scenario)}}
}

func (a subscriberActor) awaitWork(c *client) { c.pauseAfter(a.Index) }

func (a subscriberActor) profile(m *model) profile {
	known := stepActor(a.Index).profile(m)
	if known.takes += moment; a.Role == judge.RoleLeave {
		known.takes = 0
	}
	return known
}

func leaving(step int) judge.Actor      { return judge.Actor{Role: judge.RoleLeave, Index: step} }
func reconnecting(step int) judge.Actor { return judge.Actor{Role: judge.RoleReconnect, Index: step} }

// subscribersBesideSteps lets each subscriber leave and reconnect during each step. For a step that
// is listed before it, the subscriber comes early.
func subscribersBesideSteps(m *model) (trials []*trial) {
	for _, s := range m.scenario.streams {
		for i, step := range m.scenario.steps {
			before, isPossible := judge.FirstSteps(i).Steps(), i != s.step && !step.prepares
			if isPossible && i < s.step {
				before, isPossible = m.stepsBefore(i, s.step)
				before = append(before, s.step)
			}
			if !isPossible {
				continue
			}
			for _, rival := range []judge.Actor{leaving(s.step), reconnecting(s.step)} {
				name := subscriberActor(rival).name(m.scenario)
				t := trialOfStep(m, i, "beside "+name)
				t.name, t.sides, t.before = step.name+" and "+name+" at once", append(t.sides, rival), before
				t.extraTime = 2 * handshakeTime
				trials = append(trials, t)
			}
		}
	}
	return trials
}

// reconnects returns a trial for each stream, and another trial if the stream has a second replica.
func reconnects(m *model) (trials []*trial) {
	for _, s := range m.scenario.streams {
		add := func(how string, replica int) {
			t := trialOfStep(m, s.step, how)
			t.name, t.before, t.replica = "reconnecting to "+t.name+" "+how, append(t.before, s.step), replica
			t.sides, t.extraTime = []judge.Actor{leaving(s.step), reconnecting(s.step)}, 2*handshakeTime
			trials = append(trials, t)
		}
		add("before the server has seen the old connection end", 0)
		if m.spec.Steps[s.step].HasReplicas {
			add("on another replica", 1)
		}
	}
	return trials
}

// runsOfReconnect lets the new connection come first, and then at each place of the server's cleanup.
func runsOfReconnect(r *runner, t *trial) []plannedRun {
	return append([]plannedRun{attempt{trial: t, leader: 1}.plan(true)}, r.holdsOf(attempt{trial: t})...)
}

// reconnectEarly overlaps two connections of a subscriber. Its reference lets the first one end in peace.
func reconnectEarly(p *player, a attempt) {
	comeback := a.sides[1]
	p.steps[comeback.Index].stream.replica = a.replica
	if a.leader == 0 {
		p.overlap(a, func() {})
		time.Sleep(2 * handshakeTime)
	} else {
		p.perform(comeback)
	}
	p.record.Add(&judge.Op{Move: judge.Move{Actor: comeback}})
}

// streamOf returns the stream to which an actor belongs, or nil.
func (s *Scenario) streamOf(a judge.Actor) *Stream {
	if a.Role == judge.RoleStep || a.Role == judge.RoleLeave || a.Role == judge.RoleReconnect {
		return s.steps[a.Index].stream
	}
	return nil
}

// proveSubscribers sends further steps after a race of a subscriber, because only a later event
// shows whether the service still knows that subscriber.
func (p *player) proveSubscribers(a attempt) {
	hasSubscriber := slices.ContainsFunc(a.sides, func(side judge.Actor) bool { return p.streamOf(side) != nil })
	if !hasSubscriber || a.has(judge.RoleSignal) || !p.compares() {
		return
	}
	if a.has(judge.RoleReconnect) {
		p.resume()
	} else {
		time.Sleep(p.model.holdLength(a)) // A subscriber can have its response while its handler is still held up.
	}
	for _, r := range p.racers {
		if r.Role == judge.RoleStep {
			p.next = max(p.next, r.Index+1)
		}
	}
	for step := min(p.next, p.lastRequest()); step <= p.lastRequest(); step++ {
		op, got := p.sendStep(step)
		op.IsLastTry = !got.isAsListed
		if p.pauseAfter(step); !got.isAsListed || p.model.causesEvents(step) {
			break
		}
	}
	p.checkpoint(p.read)
}

func (m *model) causesEvents(step int) bool {
	return slices.ContainsFunc(m.scenario.streams, func(s *Stream) bool { return m.causesEventsIn(s, step) })
}

func (m *model) causesEventsIn(s *Stream, step int) bool {
	return m.scenario.steps[step].stream == nil && slices.ContainsFunc(m.scenario.reads, func(read *action) bool {
		return read.stream == s && m.spec.Steps[step].Changes(state.Field{Read: read.name})
	})
}

func (p *player) resume() {
	p.resumeStreams()
	p.record.Add(&judge.Op{Move: moveOf(judge.RoleResume)})
}

// resumeAfterFault compares the events of the steps that follow a failed call. Other faults can
// break a connection unnoticed, and the events of a slow job can come at any time.
func (p *player) resumeAfterFault() {
	isNoCall := func(_ fault.Fault, area fault.Area) bool { return area != fault.AreaCall }
	s := p.system
	if len(p.streams) > 0 && p.isOnList() && len(p.model.changeLate) == 0 && s.hasBrokenCall() && !s.hasFired(isNoCall) {
		p.resume()
	}
}
