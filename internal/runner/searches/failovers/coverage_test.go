package failovers

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

func TestWarningsOfFailoversSayWhatToRaise(t *testing.T) {
	takedowns := []Takedown{{Victim: "n1", IsLong: true}, {Victim: "n2", IsLong: true}}
	var c coverage
	want := func(got []string, text string) {
		t.Helper()
		if len(got) != 1 || !strings.Contains(got[0], text) {
			t.Errorf("the warnings are %v, want one with %q", got, text)
		}
	}
	c.addBase(&Observation{Takedowns: takedowns}, false)
	want(c.account().BudgetWarnings, "before its first failover; raise FAULTLINE_BUDGET")
	timed := newStrategy(search.Settings{For: time.Second}, 0).(*strategy).coverage
	timed.servers = c.servers
	want(timed.account().BudgetWarnings, "raise FAULTLINE_FOR")
	c.addProbe(Case{Victim: "n1"}, &Observation{IsStalled: true})
	want(c.account().Warnings, "raise FAULTLINE_BUDGET for longer outages")
}

func TestNoWarningIfNoTakeoverIsExpected(t *testing.T) {
	for mayStall, want := range map[bool]int{false: 1, true: 0} {
		c := coverage{servers: []string{"n1", "n2"}, probes: 2, probedSeeds: 1, stalledProbes: 1, made: 3, irreplaceable: "n1", mayStall: mayStall}
		if got := c.account().Warnings; len(got) != want {
			t.Errorf("if the test may stall (%v), the warnings are %q; want %d", mayStall, got, want)
		}
	}
}

func TestNoWarningForADeclaredCoordinator(t *testing.T) {
	for victim, want := range map[string]int{"n1": 0, "n2": 1} {
		var c coverage
		c.addBase(&Observation{Takedowns: []Takedown{{Victim: "n1"}, {Victim: "n2"}}, Cluster: &run.Cluster{Needed: []string{"n1"}}}, false)
		c.addProbe(Case{Victim: victim}, &Observation{IsStalled: true})
		if got := c.account().Warnings; len(got) != want {
			t.Errorf("if nothing replaces %s, the warnings are %q; want %d", victim, got, want)
		}
	}
}

func TestFailedProbeIsInTheSummary(t *testing.T) {
	var c coverage
	c.addBase(&Observation{Takedowns: []Takedown{{Victim: "n1"}}}, false)
	c.count(true)
	c.add(Case{Victim: "n1", IsProbe: true, Run: Run{Outages: []Outage{{}}}}, &Observation{Fired: true})
	if got := c.result(); !strings.HasSuffix(got, "2 runs, 1 failed") {
		t.Errorf("the summary says %q", got)
	}
}

func TestFinishedSearchSaysWhatItHasNotTried(t *testing.T) {
	for isOver, want := range map[bool]int{false: 0, true: 1} {
		c := coverage{isOver: isOver}
		c.list([]Case{{Situation: Situation{FollowUp: Sleeper}}})
		if got := c.account().Notes; len(got) != want {
			t.Errorf("if the search is over (%v), the notes are %q; want %d", isOver, got, want)
		}
	}
}
