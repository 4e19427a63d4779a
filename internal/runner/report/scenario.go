package report

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/human"
)

// Scenario is what the search of a scenario has covered beside its call sites.
type Scenario struct {
	Pairs, Raced       int           // of steps: all, and those that have had a run
	Runs, Failed, Left int           // of pairs; a pair that has not raced counts as one run that is left
	Work               time.Duration // an estimate for all runs of pairs

	Limits   []string // say what the comparison leaves out
	Warnings []string
}

// String is like "all 15 pairs of steps pass (212 runs)".
func (s *Scenario) String() string {
	pairs, runs := human.Plural(s.Pairs, "pair")+" of steps", human.Plural(s.Runs, "run")
	switch {
	case s.Runs == 0:
		return "no pair of steps was tried"
	case s.Left > 0:
		return fmt.Sprintf("%d of %s: %s, %d failed, %d left", s.Raced, pairs, runs, s.Failed, s.Left)
	case s.Failed > 0:
		return fmt.Sprintf("%s: %s, %d failed", pairs, runs, s.Failed)
	}
	return fmt.Sprintf("each overlap of %s passes (%s)", pairs, runs)
}
