package engine

import (
	"fmt"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

// Most runs begin from the disks that a first start has left, so their steps meet a second process
// whose files are all durable. The trials in this file begin from empty disks.

// coldStart is the entry of a schedule that asks for empty disks.
var coldStart = kernel.Choice{Point: choice.ColdStart, Value: 1}

// firstProcess returns the trial that crashes the first process.
func firstProcess(m *model) []*trial {
	if !m.reusesStart || len(m.rules.Only(fault.Kill, fault.PowerLoss)) == 0 {
		return nil
	}
	const name = "a crash of the first process"
	return []*trial{{name: name, key: kernel.KeyOf(name), isCold: true}}
}

// crashesOfFirstProcess returns a kill in each durable state, and a power loss after each response.
// Their schedules select no trial, like the schedule of a seed.
func crashesOfFirstProcess(r *runner, t *trial) (runs []plannedRun) {
	found, ready := r.surveyFaults(t, func(c *client, survey *fault.Survey) {
		for i, step := range c.steps {
			inSimulator(func() { survey.BeginStep(step.name, !step.prepares) })
			c.sendAll([]int{i})
		}
	})
	for _, at := range found {
		if kind := at.Fault.Kind; at.IsLikely && (kind == fault.Kill || kind == fault.PowerLoss) {
			p := attempt{trial: t}.plan(kind == fault.PowerLoss)
			p.schedule.Ready, p.schedule.Choices, p.schedule.Faults = ready, []kernel.Choice{coldStart}, []fault.Fault{at.Fault}
			p.suspect, p.step = at.Suspect, at.Step
			runs = append(runs, p)
		}
	}
	return likelyFirst(runs)
}

// racesInFirstProcess returns a trial for each step that can race with itself.
func racesInFirstProcess(m *model) (trials []*trial) {
	for _, t := range pairsOfSteps(m) {
		if m.reusesStart && t.isDouble() {
			t.key, t.isCold, t.isUnlikely = kernel.KeyOf(fmt.Sprint(t.key, " cold")), true, true
			trials = append(trials, t)
		}
	}
	return trials
}
