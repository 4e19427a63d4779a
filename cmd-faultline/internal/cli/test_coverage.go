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

// coverageLine counts the tests that passed by how far their schedules were enumerated. Further lines say the same
// about stalls, and what a pass assumes about data races. It is empty if no test passed.
func coverageLine(outcomes []protocol.Outcome) string {
	var alone, exhaustive, random int
	var races string
	bounds := map[int]int{}
	for _, o := range outcomes {
		if o.Schedules == nil {
			continue
		}
		races = o.Schedules.RacesNote()
		switch s := o.Schedules.OfGoroutines(); {
		case s.OneGoroutine:
			alone++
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
	var clauses []string
	if len(parts) > 0 {
		clauses = append(clauses, "covered "+strings.Join(parts, ", "))
	}
	if alone > 0 {
		clauses = append(clauses, human.Plural(alone, "test")+" had only one goroutine")
	}
	if len(clauses) == 0 {
		return ""
	}
	return "faultline: " + strings.Join(clauses, "; ") + "\n" +
		statementsLine(outcomes) + stallsLine(outcomes) + "faultline: " + races + "\n"
}

// statementsLine counts the tests with a database by how far the orders of their statements were enumerated. It is
// empty if there are no such tests.
func statementsLine(outcomes []protocol.Outcome) string {
	var single, exhaustive int
	var parts, clauses []string
	holds := map[int]int{}
	for _, o := range outcomes {
		switch s := o.Schedules; {
		case s == nil || !s.Statements:
		case s.Exhaustive && s.Enumerated == 1:
			single++
		case s.Exhaustive:
			exhaustive++
		default:
			holds[s.Preemptions]++
		}
	}
	if exhaustive > 0 {
		parts = append(parts, "all orders of statements of "+human.Plural(exhaustive, "test"))
	}
	for _, n := range slices.Backward(slices.Sorted(maps.Keys(holds))) {
		covered := "up to " + human.Plural(n, "held statement")
		if n == 0 {
			covered = "the default order of statements"
		}
		parts = append(parts, covered+" in "+human.Plural(holds[n], "test"))
	}
	if len(parts) > 0 {
		clauses = append(clauses, "covered "+strings.Join(parts, ", ")+", without the orders that need a timer to fire")
	}
	if single > 0 {
		clauses = append(clauses, "no two statements could race in "+human.Plural(single, "test")+
			"; to find races, call your code from two goroutines, or write a scenario")
	}
	if len(clauses) == 0 {
		return ""
	}
	return "faultline: " + strings.Join(clauses, "; ") + "\n"
}

// stallsLine counts the concurrent tests that use time by how far their stalls were enumerated. It is empty if there
// are no such tests.
func stallsLine(outcomes []protocol.Outcome) string {
	var everywhere, inOrder, random int
	var stall string
	for _, o := range outcomes {
		if o.Schedules == nil {
			continue
		}
		switch s := o.Schedules.OfGoroutines(); {
		case s.OneGoroutine:
		case s.Stall > 0 && !s.Timers:
			everywhere, stall = everywhere+1, s.OneStall()
		case s.Stall > 0:
			inOrder, stall = inOrder+1, s.OneStall()
		case s.Timers:
			random++
		}
	}
	var where, clauses []string
	if everywhere > 0 {
		where = append(where, "in all schedules of "+human.Plural(everywhere, "test"))
	}
	if inOrder > 0 {
		where = append(where, "in the default order of "+human.Plural(inOrder, "test"))
	}
	if len(where) > 0 {
		clauses = append(clauses, "covered "+stall+" "+strings.Join(where, ", and "))
	}
	if random > 0 {
		clauses = append(clauses, human.Plural(random, "test")+" had only random stalls")
	}
	if len(clauses) == 0 {
		return ""
	}
	return "faultline: " + strings.Join(clauses, "; ") + "\n"
}
