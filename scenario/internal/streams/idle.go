package streams

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/play"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/subscriber"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// IdleSubscribers returns a trial for each stream. Its publisher is the first step that causes an
// event in that stream, if there is such a step.
func IdleSubscribers(m *model.Model) (trials []*trial.Trial) {
	for _, s := range m.Scenario.Streams {
		t := trialOfStream(m, s, "an idle subscriber of")
		t.Before, t.Publishers = append(t.Before, s.Step), nil
		for step := s.Step + 1; step < len(m.Steps) && t.Publishers == nil; step++ {
			if m.CausesEventsIn(s, step) {
				t.Before, t.Publishers = judge.FirstSteps(step).Steps(), []int{step}
			}
		}
		trials = append(trials, t)
	}
	return trials
}

// IdleAndPublish lets the deadlines of a subscription pass, and then sends a step. No reference can
// vouch for the events, because the same deadlines would pass in a reference run.
func IdleAndPublish(p *play.Player, a trial.Attempt) {
	s := p.SubscriberOf(a.Sides[0])
	conn := s.Current
	p.System.Announce("stays subscribed to " + s.Name + ", and waits")
	waited := p.System.Poll(subscriber.IdleLimit, func() bool { return conn.End != nil })
	if conn.End == nil && waited < subscriber.IdleLimit.Length {
		p.Remark(judge.Note, "a subscriber of %s was idle for only %v, because the service's timers fire so often", s.Name, waited)
	}
	idle := &judge.Idle{Age: time.Since(conn.Began).Round(time.Second)}
	publishLate(p, a, conn, idle)
	if conn.End != nil {
		idle.End = &conn.End.Answer
	}
	p.Add(&judge.Op{Move: judge.Move{Actor: judge.Actor{Role: judge.RoleIdle, Index: s.Step}}, Idle: idle})
}

// publishLate sends the step after the wait, and records a failure or a missing event in idle.
func publishLate(p *play.Player, a trial.Attempt, conn *script.Connection, idle *judge.Idle) {
	const unchecked = "the events of an idle subscriber of %s were not checked, because "
	if a.Publishers == nil {
		p.Remark(judge.Note, unchecked+"no later step was seen to cause an event", a.Name)
		return
	}
	s, step := p.SubscriberOf(a.Sides[0]), a.Publishers[0]
	s.Forget()
	switch got := p.Send(step); {
	case got.IsAsListed:
		isOver := func() bool { return s.HasEvents() || conn.End != nil }
		p.System.Poll(system.ForAsLongAs(2*(p.Model.Settle+p.Model.Steps[step].RestsAfter)), isOver)
		if !isOver() {
			idle.MissedStep = got.Request
		}
	case got.IsServed():
		p.Remark(judge.Note, unchecked+"%s gets %v after %v", a.Name, got.Request, &got.Answer, idle.Age)
	default:
		idle.FailedStep = &got.Answer
		if got.IsMissing() {
			play.CheckRecovery(p, a, &judge.Load{Subject: a.Load.Name, Steps: a.Load.Steps, How: "when its subscriber has been idle"}, true)
		}
	}
}
