package learn

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// learnIdentifiers finds the fields that hold the values that steps save.
func (l *learner) learnIdentifiers() {
	for i, step := range l.Scenario.Steps {
		for _, s := range step.Saves {
			l.learnOtherID(i, s.Name)
			id := state.Identifier{Name: s.Name, Field: s.From}
			for _, got := range l.plain.reads[i+1] {
				if slices.Contains(got.Used, s.Name) {
					id.Askers = append(id.Askers, got.Request)
				}
			}
			for n := i; n < len(l.Steps); n++ {
				l.Mask.LearnIdentifier(id, l.States[n], l.States[n+1])
			}
		}
	}
}

// learnOtherID repeats a step whose saved value is the same in all runs, and is no number. If the repeat
// gets another value, a counter is behind it, and a fault may leave a gap.
func (l *learner) learnOtherID(step int, name string) {
	id := l.plain.answers[step].Saved[name]
	_, notANumber := strconv.ParseFloat(id, 64)
	isFromRequest := slices.Contains(strings.FieldsFunc(strings.ToLower(l.Scenario.Steps[step].ID), isPunctuation), strings.ToLower(id))
	if notANumber == nil || isFromRequest || id != l.shifted.answers[step].Saved[name] {
		return
	}
	repeated := l.stateAfter(judge.Repeating(step).Steps())
	for n := step + 1; repeated != nil && n < len(l.States); n++ {
		l.Mask.LearnOtherID(l.States[n], name, repeated.Values[name])
	}
}

func isPunctuation(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"/=&?`, r) }

// learnCountedIDs finds the IDs that come from a counter, if no service can start its sequences elsewhere. It lets each step
// that adds numbers meet a list of another length: it repeats that step, or leaves out an earlier step that adds numbers.
func (l *learner) learnCountedIDs() {
	if l.HasSequences {
		return
	}
	earlier := -1
	for i := range l.Steps {
		usual := state.Change{Before: l.States[i], After: l.States[i+1]}
		if !l.Mask.AddsNumbers(usual) {
			continue
		}
		other := state.Change{Before: usual.After, After: l.stateAfter(judge.Repeating(i).Steps())}
		if earlier >= 0 && (other.After == nil || !l.Mask.AddsNumbers(other)) {
			fewer := slices.Delete(judge.FirstSteps(i+1).Steps(), earlier, earlier+1)
			other = state.Change{Before: l.stateAfter(fewer[:i-1]), After: l.stateAfter(fewer)}
		}
		if other.Before != nil && other.After != nil {
			l.Mask.LearnCountedIDs(usual, other)
		}
		earlier = i
	}
}

// stateAfter returns the state after some steps, whether or not they succeed. It returns nil if the run fails.
func (l *learner) stateAfter(steps []int) (s *state.State) {
	l.references.Observe(reference.Variation{}, func(c *client.Client) {
		reference.SendSequence(c, &judge.Sample{}, judge.InOrder(steps...))
		time.Sleep(l.Settle)
		s = c.Read().State
	})
	return s
}
