package accept

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/kernel"
)

// An entry of this form names the cause of a failure, see [finding.Cause].

// Add accepts a new cause if --accept is at work, and reports whether it is.
func (a *Ledger) Add(d report.Diagnosis, f *kernel.Failure) bool {
	if a.accepting {
		d.Schedule = nil // it can be large
		a.examples = append(a.examples, example{d, f})
	}
	return a.accepting
}

// Covers reports whether an entry covers a cause. That entry then also covers the same fields in other
// steps that fail in the same code.
func (a *Ledger) Covers(c finding.Cause) bool {
	for _, e := range a.entries {
		if e.cause != nil && e.cause.Accepts(c) {
			*e.cause, e.isMet = e.cause.With(c), true
			return true
		}
	}
	return false
}

// NoteTooBroad remembers the entries that are about a cause, but say too little to cover it.
func (a *Ledger) NoteTooBroad(c finding.Cause) {
	for _, e := range a.entries {
		e.isTooBroad = e.isTooBroad || e.cause != nil && e.cause.IsTooBroadFor(c)
	}
}

// NoteWithoutCause remembers the entries that name only the check and the faults of a failure that needs a cause.
func (a *Ledger) NoteWithoutCause(key finding.Key) {
	for _, words := range append([]finding.Key{key}, key.Aliases...) {
		beginning := failure.JoinFields(a.test, words.Check) + failure.Separator
		for _, e := range a.entries {
			e.isTooBroad = e.isTooBroad || e.cause == nil && strings.HasPrefix(e.signature, beginning)
		}
	}
}

// Learn lets the entries meet some failures in any order, because one can teach the step or the code of another.
func (a *Ledger) Learn(causes []finding.Cause) {
	if left := slices.DeleteFunc(slices.Clone(causes), a.Covers); len(left) < len(causes) {
		a.Learn(left)
	}
}

// MayCover reports whether an entry would cover a failure after it has met the same code in one of its own steps.
func (a *Ledger) MayCover(c finding.Cause) bool {
	return slices.ContainsFunc(a.entries, func(e *entry) bool {
		if e.cause == nil {
			return false
		}
		informed := *e.cause
		informed.Code, informed.Steps = c.Code, c.Steps
		return informed.Accepts(c)
	})
}

// Fields returns the fields of the accepted causes that explain a part of a failure.
func (a *Ledger) Fields(c finding.Cause) (fields []string) {
	for _, e := range a.entries {
		if known := e.cause; known != nil && known.IsOfFields() && known.Explains(c) {
			accepted := known.Accepted(c)
			fields, e.isMet = append(fields, accepted...), e.isMet || len(accepted) > 0
		}
	}
	for _, e := range a.examples {
		if known := e.Cause; known.IsOfFields() && known.Explains(c) {
			fields = append(fields, known.Accepted(c)...)
		}
	}
	return fields
}
