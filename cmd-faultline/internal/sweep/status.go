package sweep

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
)

// Status is how far a campaign has come.
type Status struct {
	Phase   string               // what it does before it runs seeds; empty from then on
	Seeds   int64                // that it has run
	Virtual findings.VirtualTime // of them
	Took    time.Duration        // real time
	Tests   []TestStatus         // in the order in which they were found
	News    []findings.Finding   // in the order in which they were found
}

// TestStatus is how far a test has come in this version of the code, in all campaigns.
type TestStatus struct {
	findings.Test
	findings.Totals
	Broken   error          // why it is not run any more, or why its runs say nothing
	Spent    time.Duration  // real time of its processes in this campaign
	Searched map[string]int // counts the runs of this campaign for each systematic search
}

// Status returns how far the campaign has come.
func (c *Campaign) Status() (Status, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := Status{Phase: c.phase, Seeds: c.seeds, Virtual: c.virtual, Took: time.Since(c.began), News: slices.Clone(c.news)}
	for _, t := range c.targets {
		sum, err := c.File.Totals(t.test)
		if err != nil {
			return s, err
		}
		s.Tests = append(s.Tests, TestStatus{Test: t.test, Totals: sum, Broken: cmp.Or(t.broken, errIfUnchecked(t.test, sum)), Spent: t.spent, Searched: maps.Clone(t.searched)})
	}
	return s, nil
}
