package plan

import (
	"fmt"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Most runs begin from the disks that a first start has left, so their steps meet a second process
// whose files are all durable. The trials in this file begin from empty disks.

// FirstProcess returns the trial that crashes the first process.
func FirstProcess(m *model.Model) []*trial.Trial {
	if !m.ReusesStart || len(m.Rules.Only(fault.Kill, fault.PowerLoss)) == 0 {
		return nil
	}
	const name = "a crash of the first process"
	return []*trial.Trial{{Name: name, Key: kernel.KeyOf(name), IsCold: true}}
}

// CrashesOfFirstProcess returns a kill in each durable state, and a power loss after each response.
// Their schedules select no trial, like the schedule of a seed.
func (p *Planner) CrashesOfFirstProcess(t *trial.Trial) (runs []trial.Run) {
	found, ready := p.surveyFaults(t, func(c *client.Client, survey *fault.Survey) {
		for i, step := range c.Steps {
			system.InSimulator(func() { survey.BeginStep(step.Name, !step.Prepares) })
			c.SendAll([]int{i})
		}
	})
	for _, at := range found {
		if kind := at.Fault.Kind; at.IsLikely && (kind == fault.Kill || kind == fault.PowerLoss) {
			planned := trial.Attempt{Trial: t}.Plan(kind == fault.PowerLoss)
			planned.Schedule.Ready, planned.Schedule.Faults = ready, []fault.Fault{at.Fault}
			planned.Schedule.Choices = []kernel.Choice{reference.ColdStart}
			planned.Suspect, planned.Step = at.Suspect, at.Step
			runs = append(runs, planned)
		}
	}
	return likelyFirst(runs)
}

// RacesInFirstProcess returns a trial for each step that can race with itself.
func RacesInFirstProcess(m *model.Model) (trials []*trial.Trial) {
	for _, t := range PairsOfSteps(m) {
		if m.ReusesStart && t.IsDouble() {
			t.Key, t.IsCold, t.IsUnlikely = kernel.KeyOf(fmt.Sprint(t.Key, " cold")), true, true
			trials = append(trials, t)
		}
	}
	return trials
}
