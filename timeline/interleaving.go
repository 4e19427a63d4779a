package timeline

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// interleaves reports whether a record tells how the scheduler of a program interleaved its
// goroutines, such as that one stalled between a check and a write. A program that stalls before
// its first turn has ended has only the record of its boot.
func interleaves(r *kernel.Record) bool {
	_, ok := r.Get("interleaving")
	return ok && (r.Kind == "go/turns" || r.Kind == "node/boot")
}

// Switches returns the decisions of the scheduler that a record has, also in an older artifact.
func Switches(r *kernel.Record) []fact.Switch { return factOr(fact.Switches, r, oldSwitches) }

// verbFirst describes the decisions of a record with their goroutines last, so that what is cut off in a narrow
// column matters least.
func verbFirst(r *kernel.Record) string {
	var parts []string
	for _, s := range Switches(r) {
		if s.Started != "" {
			s.Text += " (" + strings.TrimSpace("goroutine "+numberOf(s.Goroutine)) + " started at " + s.Started + ")"
		}
		parts = append(parts, s.Text)
	}
	return cmp.Or(shown(strings.Join(parts, "; ")), get(r, "interleaving"))
}

// numberOf returns the number of a goroutine, or "" if it is not known.
func numberOf(g fact.Goroutine) string {
	if g.Number == 0 {
		return ""
	}
	return strconv.Itoa(g.Number)
}

// inWords returns a record as the page holds it: without facts, and with the decisions of the scheduler described.
func inWords(full *kernel.Record) kernel.Record {
	r := *full
	r.Attrs = fact.Without(r.Attrs)
	if interleaves(full) {
		r.Attrs = slices.Clone(r.Attrs)
		i := slices.IndexFunc(r.Attrs, func(a kernel.Attr) bool { return a.Key == "interleaving" })
		r.Attrs[i].Text = verbFirst(full)
	}
	return r
}

// maxInterleavings is how many records of interleavings a run has that was shrunk to them.
// Other runs have hundreds, and most of them change nothing.
const maxInterleavings = 6

// interleavings returns the events of the records up to an event that tell an interleaving, or none if they
// are too many to matter each.
func interleavings(a *artifact.Artifact, to uint64) ([]uint64, error) {
	var out []uint64
	for r, err := range a.Records() {
		switch {
		case err != nil:
			return nil, err
		case r.Event > to:
			return out, nil
		case !interleaves(&r):
		case len(out) == maxInterleavings:
			return nil, nil
		default:
			out = append(out, r.Event)
		}
	}
	return out, nil
}
