package engine

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// learnIdentifiers finds the fields that hold the values that steps save.
func (l *learner) learnIdentifiers() {
	for i, step := range l.scenario.steps {
		for _, s := range step.saves {
			l.learnOtherID(i, s.Name)
			id := state.Identifier{Name: s.Name, Field: s.From}
			for _, got := range l.plain.reads[i+1] {
				if slices.Contains(got.used, s.Name) {
					id.Askers = append(id.Askers, got.Request)
				}
			}
			for n := i; n < len(l.steps); n++ {
				l.mask.LearnIdentifier(id, l.states[n], l.states[n+1])
			}
		}
	}
}

// learnOtherID repeats a step whose saved value is the same in all runs, and is no number. If the repeat
// gets another value, a counter is behind it, and a fault may leave a gap.
func (l *learner) learnOtherID(step int, name string) {
	id := l.plain.answers[step].Saved[name]
	_, notANumber := strconv.ParseFloat(id, 64)
	isFromRequest := slices.Contains(strings.FieldsFunc(strings.ToLower(l.scenario.steps[step].id), isPunctuation), strings.ToLower(id))
	if notANumber == nil || isFromRequest || id != l.shifted.answers[step].Saved[name] {
		return
	}
	repeated := l.stateAfter(judge.Repeating(step).Steps())
	for n := step + 1; repeated != nil && n < len(l.states); n++ {
		l.mask.LearnOtherID(l.states[n], name, repeated.Values[name])
	}
}

func isPunctuation(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"/=&?`, r) }

// learnCountedIDs finds the IDs that come from a counter, if no service can start its sequences elsewhere. It lets each step
// that adds numbers meet a list of another length: it repeats that step, or leaves out an earlier step that adds numbers.
func (l *learner) learnCountedIDs() {
	if l.hasSequences {
		return
	}
	earlier := -1
	for i := range l.steps {
		usual := state.Change{Before: l.states[i], After: l.states[i+1]}
		if !l.mask.AddsNumbers(usual) {
			continue
		}
		other := state.Change{Before: usual.After, After: l.stateAfter(judge.Repeating(i).Steps())}
		if earlier >= 0 && (other.After == nil || !l.mask.AddsNumbers(other)) {
			fewer := slices.Delete(judge.FirstSteps(i+1).Steps(), earlier, earlier+1)
			other = state.Change{Before: l.stateAfter(fewer[:i-1]), After: l.stateAfter(fewer)}
		}
		if other.Before != nil && other.After != nil {
			l.mask.LearnCountedIDs(usual, other)
		}
		earlier = i
	}
}

// stateAfter returns the state after some steps, whether or not they succeed. It returns nil if the run fails.
func (l *learner) stateAfter(steps []int) (s *state.State) {
	l.observe(variation{}, func(c *client) {
		sendSequence(c, &judge.Sample{}, judge.InOrder(steps...))
		time.Sleep(l.settle)
		s = c.read().State
	})
	return s
}
