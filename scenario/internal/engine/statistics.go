package engine

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// learnStatistics masks the numbers that a clean restart resets, such as a count of requests.
//
// A number stays in the comparison if a step has created it, or if the steps that change it have no effect that lasts.
// A restart then loses something, which is a finding.
func (l *learner) learnStatistics() {
	restarting := &l.restarting
	restarting.restarts = true
	if _, ok := l.mustPass(variation{number: 2}, restarting.play); !ok {
		return
	}
	l.mayRestart = restarting.restarted[0] != nil
	var reset, created []state.Field
	for n, restarted := range restarting.restarted {
		if restarted == nil {
			continue
		}
		for _, f := range l.mask.ChangedNumbers(restarting.states[n], restarted) {
			reset = append(reset, f)
			if slices.ContainsFunc(judge.FirstSteps(n).Steps(), func(step int) bool { return l.creates(step, f) }) {
				created = append(created, f)
			}
		}
	}
	l.learnEffects()
	lasts := func(f state.Field) bool { return !slices.Contains(reset, f) }
	for _, f := range reset {
		if slices.Contains(created, f) || slices.ContainsFunc(l.changeLate, f.Overlaps) {
			continue
		}
		changers := slices.DeleteFunc(slices.Clone(l.spec.Steps), func(s judge.Step) bool { return !slices.Contains(s.Effects, f) })
		isSideEffect := slices.ContainsFunc(changers, func(s judge.Step) bool { return slices.ContainsFunc(s.Effects, lasts) })
		if isSideEffect && !slices.Contains(l.statistics, f) {
			l.statistics = append(l.statistics, f)
		}
		if isSideEffect || len(changers) == 0 {
			l.mask.Ignore(f)
		}
	}
}

// creates reports whether a step adds a number to a field, or sets the field to a number from its request.
func (l *learner) creates(step int, f state.Field) bool {
	s, before, after := l.scenario.steps[step], l.states[step], l.states[step+1]
	isFromRequest := func(d state.Difference) bool {
		now, was, _ := d.Numbers()
		return d.Field == f && now != was+1 && slices.Contains(numbersIn(s.id), now)
	}
	// Signing in opens a read, and creates nothing in it.
	read := slices.IndexFunc(l.scenario.reads, func(a *action) bool { return a.name == f.Read })
	opensRead := slices.ContainsFunc(l.plain.reads[step+1][read].credentials, l.steps[step].answer.supplies.has) &&
		!l.plain.reads[step][read].OK()
	isAdded := !opensRead && l.mask.Count(after, f) > l.mask.Count(before, f)
	return !s.prepares && (isAdded || slices.ContainsFunc(l.mask.Diff(after, before), isFromRequest))
}

func numbersIn(text string) (numbers []float64) {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !strings.ContainsRune("0123456789.-", r) }) {
		if n, err := strconv.ParseFloat(word, 64); err == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers
}
