package plan

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// FailedWatches returns a trial for each step, which repeats the step's watch as a run of the search. Only the first watch
// that has failed is needed.
func FailedWatches(m *model.Model) (trials []*trial.Trial) {
	first := slices.IndexFunc(m.Steps, func(s model.Step) bool { return s.FailsLate })
	for i := range m.Steps {
		t := trial.OfStep(m, i, "watch")
		t.IsCovered, t.Before = i != first, nil // The watch sends all its steps.
		trials = append(trials, t)
	}
	return trials
}

// FailedReferences returns a trial for each failed run without faults that the model could do without. A pin needs the first
// trial even if no such run has failed.
func FailedReferences(m *model.Model) (trials []*trial.Trial) {
	names := script.Numbering{}
	for i := range max(len(m.FailedOnce), 1) {
		name := names.Next("a run without faults")
		t := &trial.Trial{Name: name, Key: kernel.KeyOf(name), IsCovered: len(m.FailedOnce) == 0}
		if !t.IsCovered {
			t.Failure = m.FailedOnce[i]
			t.Restarts = m.FailedRestart != nil && m.FailedRestart.Message == t.Failure.Message
		}
		trials = append(trials, t)
	}
	return trials
}

// StepsAfterReads returns a trial for each step, in which the reads fill the caches first.
func StepsAfterReads(m *model.Model) (trials []*trial.Trial) {
	for i, step := range m.Steps {
		t := trial.OfStep(m, i, "after early reads")
		t.IsCovered = !step.LeavesStale
		trials = append(trials, t)
	}
	return trials
}

// StepsAfterAStart returns a trial that lets the race detector compare the steps with what the servers do at startup.
// The first start cannot show that. The customer's node starts later, which orders all earlier work before its requests.
func StepsAfterAStart(m *model.Model) []*trial.Trial {
	if m.AfterRestart == nil {
		return nil
	}
	const name = "the steps after a start"
	t := &trial.Trial{Name: name, Key: kernel.KeyOf(name), IsCovered: !system.HasRaceDetector}
	t.ExtraTime = m.AfterRestart.Stops + m.AfterRestart.Takes + m.LengthOf(judge.FirstSteps(len(m.Steps)))
	return []*trial.Trial{t}
}

// IdleService returns the trial that lets the jobs run after the last step.
func IdleService(m *model.Model) []*trial.Trial {
	const name = "the jobs after the last step"
	return []*trial.Trial{{Name: name, Key: kernel.KeyOf(name), Before: judge.FirstSteps(len(m.Steps)).Steps(), IsCovered: !m.HasTimers}}
}
