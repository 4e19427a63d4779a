package phrase

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Interleaves reports whether a record tells how the scheduler of a program interleaved its
// goroutines, such as that one stalled between a check and a write. A program that stalls before
// its first turn has ended has only the record of its boot.
func Interleaves(r *kernel.Record) bool {
	_, ok := r.Get("interleaving")
	return ok && (r.Kind == "go/turns" || r.Kind == "node/boot")
}

// Switches returns the decisions of the scheduler that a record has.
func Switches(r *kernel.Record) []fact.Switch {
	list, _ := fact.Switches.Of(r)
	return list
}

// VerbFirst describes the decisions of a record with their goroutines last, so that what is cut off in a narrow
// column matters least.
func VerbFirst(r *kernel.Record) string {
	var parts []string
	for _, s := range Switches(r) {
		if s.Started != "" {
			s.Text += " (" + strings.TrimSpace("goroutine "+NumberOf(s.Goroutine)) + " started at " + s.Started + ")"
		}
		parts = append(parts, s.Text)
	}
	return cmp.Or(Shown(strings.Join(parts, "; ")), Attr(r, "interleaving"))
}

// NumberOf returns the number of a goroutine, or "" if it is not known.
func NumberOf(g fact.Goroutine) string {
	if g.Number == 0 {
		return ""
	}
	return strconv.Itoa(g.Number)
}

// MaxInterleavings is how many records of interleavings a run has that was shrunk to them.
// Other runs have hundreds, and most of them change nothing.
const MaxInterleavings = 6
