package streams

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/play"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// SubscribersBesideSteps lets each subscriber leave and reconnect during each step. For a step that
// is listed before it, the subscriber comes early.
func SubscribersBesideSteps(m *model.Model) (trials []*trial.Trial) {
	for _, s := range m.Scenario.Streams {
		for i, step := range m.Scenario.Steps {
			before, isPossible := judge.FirstSteps(i).Steps(), i != s.Step && !step.Prepares
			if isPossible && i < s.Step {
				before, isPossible = m.StepsBefore(i, s.Step)
				before = append(before, s.Step)
			}
			if !isPossible {
				continue
			}
			for _, rival := range []judge.Actor{judge.Leaving(s.Step), judge.Reconnecting(s.Step)} {
				name := client.NameOfAct(m.Scenario, rival)
				t := trial.OfStep(m, i, "beside "+name)
				t.Name, t.Sides, t.Before = step.Name+" and "+name+" at once", append(t.Sides, rival), before
				t.ExtraTime = 2 * script.HandshakeTime
				trials = append(trials, t)
			}
		}
	}
	return trials
}

// Reconnects returns a trial for each stream, and another trial if the stream has a second replica.
func Reconnects(m *model.Model) (trials []*trial.Trial) {
	for _, s := range m.Scenario.Streams {
		add := func(how string, replica int) {
			t := trial.OfStep(m, s.Step, how)
			t.Name, t.Before, t.Replica = "reconnecting to "+t.Name+" "+how, append(t.Before, s.Step), replica
			t.Sides, t.ExtraTime = []judge.Actor{judge.Leaving(s.Step), judge.Reconnecting(s.Step)}, 2*script.HandshakeTime
			trials = append(trials, t)
		}
		add("before the server has seen the old connection end", 0)
		if m.Spec.Steps[s.Step].HasReplicas {
			add("on another replica", 1)
		}
	}
	return trials
}

// ReconnectEarly overlaps two connections of a subscriber. Its reference lets the first one end in peace.
func ReconnectEarly(p *play.Player, a trial.Attempt) {
	comeback := a.Sides[1]
	p.SubscriberOf(comeback).Replica = a.Replica
	if a.Leader == 0 {
		trial.Overlap(p.Client, a, func() {})
		time.Sleep(2 * script.HandshakeTime)
	} else {
		p.Perform(comeback)
	}
	p.Add(&judge.Op{Move: judge.Move{Actor: comeback}})
}
