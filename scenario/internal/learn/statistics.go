package learn

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// learnStatistics masks the numbers that a clean restart resets, such as a count of requests.
//
// A number stays in the comparison if a step has created it, or if the steps that change it have no effect that lasts.
// A restart then loses something, which is a finding.
func (l *learner) learnStatistics() {
	restarting := &l.restarting
	restarting.restarts = true
	if _, l.FailedRestart = l.try(reference.Variation{Number: 2}, restarting.play); l.FailedRestart != nil {
		return
	}
	l.MayRestart = restarting.restarted[0] != nil
	var reset, created []state.Field
	for n, restarted := range restarting.restarted {
		if restarted == nil {
			continue
		}
		for _, f := range l.Mask.ChangedNumbers(restarting.states[n], restarted) {
			reset = append(reset, f)
			if slices.ContainsFunc(judge.FirstSteps(n).Steps(), func(step int) bool { return l.creates(step, f) }) {
				created = append(created, f)
			}
		}
	}
	l.learnEffects()
	lasts := func(f state.Field) bool { return !slices.Contains(reset, f) }
	for _, f := range reset {
		if slices.Contains(created, f) || slices.ContainsFunc(l.ChangeLate, f.Overlaps) {
			continue
		}
		changers := slices.DeleteFunc(slices.Clone(l.Spec.Steps), func(s judge.Step) bool { return !slices.Contains(s.Effects, f) })
		isSideEffect := slices.ContainsFunc(changers, func(s judge.Step) bool { return slices.ContainsFunc(s.Effects, lasts) })
		if isSideEffect && !slices.Contains(l.Statistics, f) {
			l.Statistics = append(l.Statistics, f)
		}
		if isSideEffect || len(changers) == 0 {
			l.Mask.Ignore(f)
		}
	}
}

// creates reports whether a step adds a number to a field, or sets the field to a number from its request.
func (l *learner) creates(step int, f state.Field) bool {
	s, before, after := l.Scenario.Steps[step], l.States[step], l.States[step+1]
	isFromRequest := func(d state.Difference) bool {
		now, was, _ := d.Numbers()
		return d.Field == f && now != was+1 && slices.Contains(numbersIn(s.ID), now)
	}
	// Signing in opens a read, and creates nothing in it.
	read := slices.IndexFunc(l.Scenario.Reads, func(a *script.Action) bool { return a.Name == f.Read })
	opensRead := slices.ContainsFunc(l.plain.reads[step+1][read].Credentials, l.Steps[step].Answer.Supplies.Has) &&
		!l.plain.reads[step][read].OK()
	isAdded := !opensRead && l.Mask.Count(after, f) > l.Mask.Count(before, f)
	return !s.Prepares && (isAdded || slices.ContainsFunc(l.Mask.Diff(after, before), isFromRequest))
}

func numbersIn(text string) (numbers []float64) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !strings.ContainsRune("0123456789.-", r) }) {
		if n, err := strconv.ParseFloat(word, 64); err == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers
}
