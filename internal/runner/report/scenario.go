package report

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Scenario is what the search of a scenario has covered beside its call sites.
type Scenario struct {
	Pairs  Trials // of steps, with the runs of the trials that have no noun
	Others Trials

	Limits   []string // say what the comparison leaves out
	Warnings []string
}

// Trials counts the trials of some kinds, and their runs.
type Trials struct {
	Kinds              []TrialKind
	Runs, Failed, Left int // a trial that has not begun counts as one run that is left
}

// TrialKind counts the trials of one kind.
type TrialKind struct {
	Noun       string // in the number that fits All
	All, Begun int
}

// Runs returns how many runs the trials have had.
func (s *Scenario) Runs() int { return s.Pairs.Runs + s.Others.Runs }

// String is like "each overlap of 15 pairs of steps passes (212 runs)".
func (s *Scenario) String() string {
	if s.Runs() == 0 {
		return "no pair of steps was tried"
	}
	text := s.Pairs.describe("each overlap of %s passes (%s)")
	if len(s.Others.Kinds) > 0 {
		text += "; " + s.Others.describe("no failure in %s (%s)")
	}
	return text
}

// describe uses the format ifPassed if all runs have passed.
func (t *Trials) describe(ifPassed string) string {
	var counts []string
	for _, k := range t.Kinds {
		count := fmt.Sprint(k.All, " ", k.Noun)
		if t.Left > 0 {
			count = fmt.Sprint(k.Begun, " of ", count)
		}
		counts = append(counts, count)
	}
	trials, runs := strings.Join(counts, ", "), human.Plural(t.Runs, "run")
	switch {
	case t.Left > 0:
		return fmt.Sprintf("%s: %s, %d failed, %d left", trials, runs, t.Failed, t.Left)
	case t.Failed > 0:
		return fmt.Sprintf("%s: %s, %d failed", trials, runs, t.Failed)
	}
	return fmt.Sprintf(ifPassed, trials, runs)
}
