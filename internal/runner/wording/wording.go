// Package wording puts schedules into words: faults, choices and operations.
package wording

import (
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
)

// Counts counts the entries of a schedule as they are shown to people.
type Counts struct {
	Faults     int // planned faults
	Choices    int // fates of messages and disk operations, and what the setup drew
	Operations int // operations of clients
}

// Total returns how many entries there are.
func (n Counts) Total() int { return n.Faults + n.Choices + n.Operations }

// String is like "2 faults, 1 choice, 3 operations".
func (n Counts) String() string {
	text := human.Plural(n.Faults, "fault") + ", " + human.Plural(n.Choices, "choice")
	if n.Operations > 0 {
		text += ", " + human.Plural(n.Operations, "operation")
	}
	return text
}

// Count counts the entries of a schedule.
func Count(s *fault.Schedule) Counts {
	var n Counts
	n.Faults, n.Choices, n.Operations = s.Count()
	return n
}

// WasOrWere returns the verb that goes with n things.
func WasOrWere(n int) string {
	if n == 1 {
		return "was"
	}
	return "were"
}
