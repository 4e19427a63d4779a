package sites

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// prioritized returns the order of four faults at each site. The sites whose names begin with "get" only read.
func prioritized(baseSeed uint64, sites ...string) (order []string) {
	var runs []siteRun
	for _, site := range sites {
		for rank := range 4 {
			trial := fault.Trial{Site: site, Rank: rank, Reads: strings.HasPrefix(site, "get"), CompletesStep: site == "commit"}
			runs = append(runs, siteRun{trial: trial, at: &Run{Phase: run.WorkPhase}})
		}
	}
	prioritize(runs, baseSeed)
	for _, r := range runs {
		order = append(order, fmt.Sprint(r.trial.Site, r.trial.Rank))
	}
	return order
}

func TestChangesComeFirstAndEverySiteOnce(t *testing.T) {
	want := strings.Fields("put0 pay0 get0 put1 pay1 put2 pay2 get1 get2 put3 pay3 get3")
	if got := prioritized(0, "get", "put", "pay"); !slices.Equal(got, want) {
		t.Errorf("the order is %v, want %v", got, want)
	}
}

func TestBaseSeedsCoverOtherSites(t *testing.T) {
	covered := map[string]bool{}
	for seed := range uint64(100) {
		order := prioritized(seed+1, "getA", "getB", "getC", "put")
		if order[0] != "put0" {
			t.Fatalf("a read comes first in %v", order)
		}
		covered[order[1]] = true
	}
	if len(covered) != 3 || !covered["getA0"] || !covered["getB0"] || !covered["getC0"] {
		t.Errorf("the second runs are %v, want the first fault of each read", covered)
	}
}

func TestCommitGetsEveryFaultBeforeOtherCalls(t *testing.T) {
	want := strings.Fields("put0 commit0 put1 commit1 put2 commit2 commit3 put3")
	if got := prioritized(0, "put", "commit"); !slices.Equal(got, want) {
		t.Errorf("the order is %v, want %v", got, want)
	}
}
