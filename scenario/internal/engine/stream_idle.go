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
	s, idle := p.streamOf(a.sides[0]), &judge.Idle{}
	conn := s.current
	p.announce("stays subscribed to " + s.name + ", and waits")
	p.system.poll(idleStreamLimit, func() bool { return conn.end != nil })
	idle.Age = time.Since(conn.began).Round(time.Second)
	s.events, s.size, s.isInterrupted = nil, 0, false
	if publishLate(p, a, idle.Age) {
		step := a.publishers[0]
		isOver := func() bool { return len(s.events) > 0 || conn.end != nil }
		if p.system.poll(forAsLongAs(2*(p.model.settle+p.model.steps[step].restsAfter)), isOver); !isOver() {
			idle.MissedStep = p.steps[step].name
		}
	}
	if conn.end != nil {
		idle.End = &conn.end.Answer
	}
	p.record.Add(&judge.Op{Move: judge.Move{Actor: judge.Actor{Role: judge.RoleIdle, Index: s.step}}, Idle: idle})
}

// publishLate sends the step after the wait, and reports whether an event should follow.
func publishLate(p *player, a attempt, waited time.Duration) bool {
	const unchecked = "the events of an idle subscriber of %s were not checked, because "
	if a.publishers == nil {
		p.remark(judge.Note, unchecked+"no later step was seen to cause an event", a.name)
		return false
	}
	got := p.send(a.publishers[0])
	switch {
	case got.isAsListed:
	case got.IsMissing():
		checkRecovery(p, a, &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: "when its subscriber has been idle"}, true)
	case got.IsServerFailure():
		p.remark(judge.Warning, unchecked+"%s fails with %v after %v; check that error", a.name, got.Request, &got.Answer, waited)
	default:
		p.remark(judge.Note, unchecked+"%s gets %v after %v", a.name, got.Request, &got.Answer, waited)
	}
	return got.isAsListed
}
