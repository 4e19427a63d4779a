package shrinker

import (
	"slices"
	"strings"
	"unicode"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/shrink"
)

// operationTexts say what the operations of a run were about, such as "put x=c2-7".
type operationTexts = map[choice.Operation]string

// keepRelated returns the items without the operations that have nothing in common with the
// failure, such as those on other keys, if it still fails without them. That takes one run, and
// often leaves a tenth of hundreds of operations. Clients carry out no others in that run, because
// those could cause the failure.
func (s *Shrinker) keepRelated(before *fault.Schedule, f *kernel.Failure, entries []item) []item {
	texts, said := s.leads[before].texts, words(f.Message)
	if texts == nil {
		return entries
	}
	related := slices.DeleteFunc(slices.Clone(entries), func(e item) bool {
		return e.isOperation() && !mentionsAny(texts[e.operation()], said)
	})
	for i, e := range related {
		if e.shape != nil {
			related[i].shape = e.shape.listed(f)
		}
	}
	if gone := len(entries) - len(related); gone == 0 || gone == countOperations(entries) || s.test(scheduleOf(before, related)) != shrink.Same {
		return entries
	}
	return related
}

// mentionsAny reports whether the input of an operation has one of some words.
func mentionsAny(operation string, said []string) bool {
	_, input, _ := strings.Cut(operation, " ") // behind the function
	return slices.ContainsFunc(words(input), func(w string) bool { return slices.Contains(said, w) })
}

// words returns the words of a text that can name something: those with a letter. A dot or a
// dash may be in them.
func words(text string) []string {
	return slices.DeleteFunc(strings.FieldsFunc(text, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-/", r)
	}), func(w string) bool { return !strings.ContainsFunc(w, unicode.IsLetter) })
}
