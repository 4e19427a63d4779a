package cli

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// writeSchedules says in a line for each test that passed what it has covered.
func writeSchedules(w io.Writer, outcomes []protocol.Outcome) {
	table, last := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0), ""
	for _, o := range outcomes {
		if o.Schedules == nil {
			continue
		}
		if o.Package != last {
			last = o.Package
			fmt.Fprintln(table, artifact.Visible(o.Package))
		}
		claim := o.Schedules.String()
		if o.Scope != "" {
			claim = o.Scope + ", " + claim
		}
		fmt.Fprintf(table, "  %s\t%s\n", artifact.Visible(o.Test), claim)
	}
	_ = table.Flush() // to the terminal
}

// coverageLine counts the tests that passed by how far their schedules were enumerated. A second line says what
// that assumes about data races. It is empty if no test passed.
func coverageLine(outcomes []protocol.Outcome) string {
	var exhaustive, random int
	var races string
	bounds := map[int]int{}
	for _, o := range outcomes {
		if o.Schedules != nil {
			races = o.Schedules.RacesNote()
		}
		switch s := o.Schedules; {
		case s == nil:
		case s.Exhaustive:
			exhaustive++
		case s.Enumerated > 0:
			bounds[s.Preemptions]++
		default:
			random++
		}
	}
	var parts []string
	if exhaustive > 0 {
		parts = append(parts, fmt.Sprintf("all schedules of %s", human.Plural(exhaustive, "test")))
	}
	for _, bound := range slices.Backward(slices.Sorted(maps.Keys(bounds))) {
		parts = append(parts, fmt.Sprintf("up to %s in %s", human.Plural(bound, "preemption"), human.Plural(bounds[bound], "test")))
	}
	if random > 0 {
		parts = append(parts, fmt.Sprintf("only random schedules of %s", human.Plural(random, "test")))
	}
	if len(parts) == 0 {
		return ""
	}
	line := "faultline: covered " + strings.Join(parts, ", ")
	if slices.ContainsFunc(outcomes, func(o protocol.Outcome) bool { return o.Schedules != nil && o.Schedules.Timers }) {
		line += "; " + protocol.TimersNote
	}
	return line + "\nfaultline: " + races + "\n"
}
