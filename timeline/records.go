package timeline

import (
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// Describe describes a record in one line, without its time and node. The line is safe to show on a
// terminal. Each attribute is cut to 200 characters. It includes a message's content, if known.
func Describe(r *kernel.Record) string { return phrase.Describe(r) }

// Sentence describes a record as a clause with its node, such as "n1 sends ack #1 to c1", that is
// safe to show on a terminal. Each attribute is cut to 200 characters.
func Sentence(r *kernel.Record) string { return phrase.Sentence(r) }

// Routine reports whether records of a kind only note that something ran.
func Routine(kind string) bool { return phrase.Routine(kind) }

// Switches returns the decisions of the scheduler that a record has.
func Switches(r *kernel.Record) []fact.Switch { return phrase.Switches(r) }

// endsBadly reports whether a record says that a connection or a dial has failed,
// or that a machine's connections are in trouble.
func endsBadly(kind string) bool {
	switch kind {
	case "stream/refuse", "stream/reset", "stream/timeout", "stream/lost", "stream/trouble":
		return true
	}
	return false
}
