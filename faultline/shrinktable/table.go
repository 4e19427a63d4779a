package shrinktable

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Table is a table in a Markdown page, between the lines
//
//	<!-- rows: NAME -->
//	<!-- end: NAME -->
type Table struct {
	Page string // path of the page
	Name string // of the table
	// NoScripts says that nobody has written scripts for the cases: the column
	// "scripted" is left out, and what is judged by it.
	NoScripts bool
}

// Measure measures cases, one subtest each, if the environment asks for it; otherwise
// the test is skipped. MEASURE=1 shrinks a failing seed of each and writes its row.
// Rows of other cases stay; one that is new goes to the end, and the sentence below the
// rows is written anew. In the median of all rows 90 % of the entries must be gone,
// and two thirds of the rows must have at most 1.5 times the scripted faults.
// With SHRINK_SEEDS=5 it shrinks five failing seeds of each, because one may be lucky, and
// logs how many faults are left of each. Seeds are taken in order; the first is that of the table.
//
// With FIND_SEEDS=500 it shrinks nothing. It runs so many seeds of each case, and writes into the
// file "seeds" beside this one how many it takes to find the bug.
func (tab Table) Measure(t *testing.T, cases ...Case) {
	t.Helper()
	if os.Getenv("MEASURE") == "" {
		t.Skip("takes minutes; MEASURE=1 runs it and writes the table")
	}
	if n := seedsFrom(t, "FIND_SEEDS"); n > 0 {
		tab.measureFinds(t, n, cases...)
		return
	}
	if n := seedsFrom(t, "SHRINK_SEEDS"); n > 0 {
		tab.measureSeeds(t, n, cases...)
		return
	}
	tab.measureRows(t, cases...)
}

// seedsFrom returns the number of seeds that a variable of the environment asks for, or 0.
func seedsFrom(t *testing.T, variable string) int {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return 0
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s=%s is not a number of seeds, such as 5", variable, text)
	}
	return n
}

// measureRows measures one failing seed of each case.
func (tab Table) measureRows(t *testing.T, cases ...Case) {
	table := layout{[]string{"bug", "check", "before", "after", "scripted", "removed", "runs", "seconds"}, tab.summary}
	if tab.NoScripts {
		table.columns = slices.DeleteFunc(table.columns, func(column string) bool { return column == "scripted" })
	}
	var rows []row
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			r, left := c.measure(t, 0)
			t.Log(table.line(r) + left)
			var err error
			if !tab.NoScripts {
				err = c.proveScript(t, r["check"])
			}
			if err == nil && !t.Failed() {
				rows, err = table.put(tab.Page, tab.Name, r)
			}
			if err != nil {
				t.Fatal(err)
			}
		})
	}
	if len(rows) == 0 {
		return
	}
	t.Log(tab.summary(rows))
	if m := medianRemoved(rows); m < 90 {
		t.Errorf("in the median %.1f %% of the entries are gone, want 90", m)
	}
	if large := slices.DeleteFunc(slices.Clone(rows), isSmall); !tab.NoScripts && 3*len(large) > len(rows) {
		t.Errorf("%d of %d rows have more than 1.5 times the scripted faults, want at most a third", len(large), len(rows))
	}
}

// faultsLeft returns the first count of the column "after", which has faults, choices and operations.
func faultsLeft(r row) int {
	text, _, _ := strings.Cut(r["after"], ",")
	n, _ := strconv.Atoi(text) // measure has written it
	return n
}

// isSmall reports whether a shrunk schedule has at most 1.5 times the scripted faults.
func isSmall(r row) bool { return float64(faultsLeft(r)) <= 1.5*r.number("scripted") }

// medianRemoved returns the median percentage of the entries that shrinking has removed.
func medianRemoved(rows []row) float64 {
	var removed []float64
	for _, r := range rows {
		removed = append(removed, r.number("removed"))
	}
	slices.Sort(removed)
	return removed[(len(removed)-1)/2]
}

// summary says in a sentence what the rows come to.
func (tab Table) summary(rows []row) string {
	good, longest := 0, 0.0
	for _, r := range rows {
		longest = max(longest, r.number("seconds"))
		if tab.NoScripts && r.number("removed") >= 90 || !tab.NoScripts && isSmall(r) {
			good++
		}
	}
	what := "at most 1.5 times the scripted faults"
	if tab.NoScripts {
		what = "lost at least 90 % of their entries"
	}
	return fmt.Sprintf("%d of %d rows have %s; in the median %.1f %% of the entries are gone; the longest took %.1f seconds.",
		good, len(rows), what, medianRemoved(rows), longest)
}

// measureSeeds shrinks several failing seeds of each case, and logs the results.
func (tab Table) measureSeeds(t *testing.T, seeds int, cases ...Case) {
	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			for n := range seeds {
				r, left := c.measure(t, n)
				t.Logf("%d faults are left after %s seconds; the script has %d\n%s", faultsLeft(r), r["seconds"], len(c.Scripted), left)
			}
		})
	}
}
