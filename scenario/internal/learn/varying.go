package learn

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// A value that varies between the reference runs is masked. This file finds the values that can
// still be compared: within one run, or between runs of one date.

// learnGenerated finds the fields that a step fills with a value such as a secret, which then stays
// as it is. A value that changes with each read, with time or with each start is left out.
func (l *learner) learnGenerated() {
	volatile := slices.Clone(l.ChangeLate)
	addChanges := func(before, after *state.State) {
		times, others := l.Mask.Replaced(before, after)
		for _, d := range append(times, others...) {
			volatile = append(volatile, d.Field)
		}
	}
	for _, w := range l.watches {
		addChanges(w.Readings[0].State, w.Reread.State)
		addChanges(w.Readings[0].State, cmp.Or(w.Last, w.Reread).State)
	}
	first := slices.IndexFunc(l.Scenario.Steps, func(step *script.Step) bool { return !step.Prepares })
	if r := &l.restarting; l.MayRestart && first < len(r.restarted) && r.restarted[first] != nil {
		addChanges(r.states[first], r.restarted[first])
	}
	for i, step := range l.Scenario.Steps {
		for _, f := range l.Mask.Added(l.plain.states[i], l.plain.states[i+1]) {
			if !step.Prepares && !slices.Contains(volatile, f) {
				l.Spec.Generated = append(l.Spec.Generated, f)
			}
		}
	}
}

// learnDated finds the numbers that vary only with the date, such as a prorated price.
func (l *learner) learnDated() {
	steadyAmong := func(numbers []state.Field, a, b *stepwiseRun) []state.Field {
		if len(a.states) != len(b.states) {
			return nil
		}
		for n := range a.states {
			numbers = l.Mask.SteadyAmong(numbers, a.states[n], b.states[n])
		}
		return numbers
	}
	numbers, began := l.Mask.VaryingNumbers(), l.plain.states[0].Began
	undated := steadyAmong(numbers, &l.second, &l.plain) // such as a duration, which only a stall changes
	numbers = slices.DeleteFunc(numbers, func(f state.Field) bool { return slices.Contains(undated, f) })
	for n := 1; n <= reference.ModelRuns && len(numbers) > 0; n++ { // A random number can agree by chance.
		sameDay := stepwiseRun{lingers: true}
		start := began.Add(reference.ShiftWithinDay / time.Duration(n))
		l.references.Observe(reference.Variation{Number: n, IsShifted: true, Start: start}, sameDay.play)
		numbers = steadyAmong(numbers, &sameDay, &l.plain)
	}
	l.Spec.Dated = numbers
	l.Spec.SameDay = judge.Period{From: began.Truncate(time.Hour), To: began.Truncate(time.Hour).Add(reference.ShiftWithinDay)}
}

// learnStartupRequests masks the routes of fakes that each start calls, such as for a token. No step
// has come before the restart that shows them.
func (l *learner) learnStartupRequests() {
	if !l.MayRestart {
		return
	}
	for _, d := range l.Mask.Diff(l.restarting.restarted[0], l.restarting.states[0]) {
		isOfStep := slices.ContainsFunc(l.Spec.Steps, func(s judge.Step) bool { return s.Changes(d.Field) })
		if l.Scenario.HasFake(d.Field.Read) && d.Field.List() != d.Field.Read && d.IsRepeat() && !isOfStep {
			l.Mask.Ignore(d.Field)
		}
	}
}
