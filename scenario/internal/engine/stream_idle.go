package engine

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// idleSubscribers returns a trial for each stream. Its publisher is the first step that causes an
// event in that stream, if there is such a step.
func idleSubscribers(m *model) (trials []*trial) {
	for _, s := range m.scenario.streams {
		t := trialOfStream(m, s, "an idle subscriber of")
		t.before, t.publishers = append(t.before, s.step), nil
		for step := s.step + 1; step < len(m.steps) && t.publishers == nil; step++ {
			if m.causesEventsIn(s, step) {
				t.before, t.publishers = judge.FirstSteps(step).Steps(), []int{step}
			}
		}
		trials = append(trials, t)
	}
	return trials
}

// idleAndPublish lets the deadlines of a subscription pass, and then sends a step. No reference can
// vouch for the events, because the same deadlines would pass in a reference run.
func idleAndPublish(p *player, a attempt) {
	s := p.streamOf(a.sides[0])
	conn := s.current
	p.announce("stays subscribed to " + s.name + ", and waits")
	waited := p.system.poll(idleStreamLimit, func() bool { return conn.end != nil })
	if conn.end == nil && waited < idleStreamLimit.length {
		p.remark(judge.Note, "a subscriber of %s was idle for only %v, because the service's timers fire so often", s.name, waited)
	}
	idle := &judge.Idle{Age: time.Since(conn.began).Round(time.Second)}
	publishLate(p, a, conn, idle)
	if conn.end != nil {
		idle.End = &conn.end.Answer
	}
	p.record.Add(&judge.Op{Move: judge.Move{Actor: judge.Actor{Role: judge.RoleIdle, Index: s.step}}, Idle: idle})
}

// publishLate sends the step after the wait, and records a failure or a missing event in idle.
func publishLate(p *player, a attempt, conn *connection, idle *judge.Idle) {
	const unchecked = "the events of an idle subscriber of %s were not checked, because "
	if a.publishers == nil {
		p.remark(judge.Note, unchecked+"no later step was seen to cause an event", a.name)
		return
	}
	s, step := p.streamOf(a.sides[0]), a.publishers[0]
	s.events, s.size, s.isInterrupted = nil, 0, false
	switch got := p.send(step); {
	case got.isAsListed:
		isOver := func() bool { return len(s.events) > 0 || conn.end != nil }
		p.system.poll(forAsLongAs(2*(p.model.settle+p.model.steps[step].restsAfter)), isOver)
		if !isOver() {
			idle.MissedStep = got.Request
		}
	case got.IsServed():
		p.remark(judge.Note, unchecked+"%s gets %v after %v", a.name, got.Request, &got.Answer, idle.Age)
	default:
		idle.FailedStep = &got.Answer
		if got.IsMissing() {
			checkRecovery(p, a, &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: "when its subscriber has been idle"}, true)
		}
	}
}
