package plan

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// trialsOfRequests returns a trial for each step and each read that reaches the servers.
func trialsOfRequests(m *model.Model, what string) (trials []*trial.Trial) {
	for i, step := range m.Scenario.Steps {
		if m.Steps[i].IsServed && !step.Prepares && step.Stream == nil {
			trials = append(trials, loadOfStep(m, i, what))
		}
	}
	for i, read := range m.Reads {
		if read.IsServed {
			trials = append(trials, loadOfRead(m, i, what))
		}
	}
	return trials
}

func loadOfStep(m *model.Model, step int, what string) *trial.Trial {
	t, known := trial.OfStep(m, step, what), &m.Steps[step]
	t.Load = trial.Load{Usage: known.Usage, Name: t.Name, Steps: []int{step}, Pause: known.Pause, Took: known.Answer.Took}
	t.Load.Send = func(c *client.Client) *script.Answer { return c.Send(step) }
	return t
}

func loadOfRead(m *model.Model, read int, what string) *trial.Trial {
	name, known := m.Scenario.Reads[read].Name, &m.Reads[read]
	t := trial.OfReads(m, read, read, what+" "+name)
	t.Name, t.Load = name, trial.Load{Usage: known.Usage, Name: name, IsRead: true, Pause: system.Moment, Took: known.Took}
	t.Load.Send = func(c *client.Client) *script.Answer { return c.SendRead(c.Session, read) }
	return t
}

// RepeatedRequests also repeats the preparations, and the reads before their data exists. Its last trial repeats all
// steps, because a step such as a deletion succeeds only once.
func RepeatedRequests(m *model.Model) []*trial.Trial {
	trials := trialsOfRequests(m, "repeats of")
	for i, step := range m.Scenario.Steps {
		if m.Steps[i].IsServed && step.Prepares {
			t := loadOfStep(m, i, "repeats of")
			t.IsUnlikely = true
			trials = append(trials, t)
		}
	}
	for i, read := range m.Reads {
		for n, s := range slices.Backward(m.States[:read.Richest]) {
			if got := s.Answers[i]; read.IsServed && got.Problem != "" && !got.Skipped {
				t := loadOfRead(m, i, "refusals of")
				t.Before, t.IsUnlikely = judge.FirstSteps(n).Steps(), true
				trials = append(trials, t)
				break
			}
		}
	}
	const name = "the whole scenario"
	all := &trial.Trial{Name: name, Key: kernel.KeyOf(name), Before: judge.FirstSteps(len(m.Steps)).Steps()}
	all.Load = trial.Load{Name: name, Send: func(c *client.Client) *script.Answer { return c.SendRemaining(0) }}
	return append(trials, all)
}

// AbandonedRequests returns a trial for each request, if the test's faults let callers hang up.
func AbandonedRequests(m *model.Model) []*trial.Trial {
	trials := trialsOfRequests(m, "hang-ups on")
	for _, t := range trials {
		t.IsCovered = len(m.Rules.Only(fault.HangUp)) == 0
	}
	return trials
}

// Bursts returns a trial for each request. A request that needs two connections at once can starve its own copies.
func Bursts(m *model.Model) []*trial.Trial {
	trials := trialsOfRequests(m, "a burst of")
	for _, t := range trials {
		t.IsUnlikely = !t.Load.NeedsTwo
	}
	return trials
}

// BurstSizes leaves out the large burst unless it can starve a pool, because a database starts a process for each copy.
func BurstSizes(t *trial.Trial) []trial.Run {
	if t.Load.NeedsTwo {
		return trial.SmallAndLarge(t)
	}
	return trial.OneRun(t)
}
