package failovers

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// withShards makes each server a victim of its own, so that the table takes several batches.
func withShards(system run.Cluster) run.Cluster {
	system.ShardTakeover = time.Second
	return system
}

// TestBatchesCoverTheTable: processes that know nothing of each other go through the table as one process would.
func TestBatchesCoverTheTable(t *testing.T) {
	system := withShards(cluster(0))
	seen := &Observation{Cluster: &system, Takedowns: takedownsIn(system.Allowed, ways), Fired: true, Takeover: time.Second}
	tried, names, all := map[Situation]bool{}, map[string]bool{}, 1
	for batch := 0; batch*casesPerProbe*4 < all; batch++ {
		settings := search.Settings{Batch: &batch, Seed: func(i int) artifact.Run { return artifact.Run{Seed: uint64(i)} }}
		s := newStrategy(settings, 0).(*strategy)
		for r := s.Next(0); r != nil; r = s.Next(0) {
			if names[r.Name.String()] || r.Name.Seed != uint64(batch) {
				t.Fatalf("batch %d has the run %v, which is not its own", batch, r.Name)
			}
			names[r.Name.String()] = true
			s.Learn(&search.Outcome{Observation: search.Observation{Value: seen}})
		}
		all = len(s.coverage.situations)
		for situation, isTried := range s.coverage.tried {
			if isTried {
				tried[situation] = true
			}
		}
	}
	if all < 64 || len(tried) != all {
		t.Errorf("the batches have tried %d of %d situations", len(tried), all)
	}
}

func TestCostlySeedGetsFewerCases(t *testing.T) {
	system := withShards(cluster(0))
	seen := search.Observation{Value: &Observation{Cluster: &system, Takedowns: takedownsIn(system.Allowed, ways), Fired: true, Takeover: time.Second}}
	s := newStrategy(search.Settings{Seed: func(i int) artifact.Run { return artifact.Run{Seed: uint64(i)} }}, 0).(*strategy)
	work := []time.Duration{time.Second, 4 * time.Second, time.Second}
	runs := make([]int, len(work))
	for r := s.Next(0); r.Name.Seed < uint64(len(work)); r = s.Next(0) {
		runs[r.Name.Seed]++
		s.Learn(&search.Outcome{Observation: seen, Work: work[r.Name.Seed]})
	}
	if want := []int{4 + 2 + 32, 4 + 8, 4 + 32}; !slices.Equal(runs, want) { // the opening has two cases
		t.Errorf("the seeds get %v runs, want %v", runs, want)
	}
}

// TestRunsLeftOnlyFall also asks in the middle of a later batch's probes, when its table knows no takeover yet.
func TestRunsLeftOnlyFall(t *testing.T) {
	system := withShards(cluster(0))
	seen := search.Observation{Value: &Observation{Cluster: &system, Takedowns: takedownsIn(system.Allowed, ways), Fired: true, Takeover: time.Second}}
	s := newStrategy(search.Settings{Seed: func(i int) artifact.Run { return artifact.Run{Seed: uint64(i)} }}, 0).(*strategy)
	before := math.MaxInt
	for r := s.Next(0); r.Name.Seed < 3; r = s.Next(0) {
		s.Learn(&search.Outcome{Observation: seen, Work: time.Second})
		var left search.Rounds
		s.leave(&left)
		if probes := len(s.table.Probes()); r.Name.Seed > 0 && left.All.Runs > before+probes {
			t.Fatalf("%d runs are left after %v, and only %d before it", left.All.Runs, r.Name, before)
		}
		before = left.All.Runs
	}
}

func TestAcceptedRunDoesNotCountAsFailed(t *testing.T) {
	system := cluster(0)
	seen := search.Observation{Value: &Observation{Cluster: &system, Takedowns: takedownsIn(system.Allowed, ways), Fired: true}}
	for _, passes := range []int{0, 1} { // the first run has no faults
		for _, isAccepted := range []bool{false, true} {
			s := newStrategy(search.Settings{Seed: func(i int) artifact.Run { return artifact.Run{Seed: uint64(i)} }}, 0).(*strategy)
			for range passes {
				s.Next(time.Hour)
				s.Learn(&search.Outcome{Observation: seen})
			}
			s.Next(time.Hour)
			s.Learn(&search.Outcome{Failed: true, IsAccepted: isAccepted, Observation: seen})
			if a := s.coverage.account(); strings.Contains(a.Result, "failed") == isAccepted || len(a.Warnings)+len(a.BudgetWarnings) > 0 {
				t.Errorf("after %d passes and a failure (accepted: %v), the summary has %q and %q", passes, isAccepted, a.Result, a.Warnings)
			}
		}
	}
}

func TestLongOutageFollowsTheFirstStall(t *testing.T) {
	for name, c := range map[string]struct {
		edit      func(*run.Cluster)
		isStalled bool
		want      []string // the takedowns after the run without faults
	}{
		"a stall":             {func(*run.Cluster) {}, true, []string{"pause", "long-pause", "cut", "pause"}},
		"a takeover":          {func(*run.Cluster) {}, false, []string{"pause", "cut", "pause", "pause", "pause"}},
		"no promise":          {func(c *run.Cluster) { c.MayStall = true }, true, []string{"pause", "cut", "pause", "pause", "pause"}},
		"a server of its own": {func(c *run.Cluster) { c.Kinds = [][]string{{"n1"}} }, true, []string{"pause", "cut", "pause", "pause", "long-pause"}},
	} {
		system := cluster(0)
		long := system.Allowed[1]
		long.IsLong, long.For = true, fault.Span{Min: time.Minute, Max: time.Minute}
		system.Allowed = append(system.Allowed, long)
		c.edit(&system)
		seen := &Observation{Cluster: &system, Takedowns: takedownsIn(system.Allowed, ways), Fired: true, IsStalled: c.isStalled}
		s := newStrategy(search.Settings{Seed: func(int) artifact.Run { return artifact.Run{} }}, 0)
		var got []string
		for len(got) < len(c.want) {
			for _, outage := range s.Next(0).Experiment.(*Run).Outages {
				got = append(got, outage.Takedown)
			}
			s.Learn(&search.Outcome{Observation: search.Observation{Value: seen}})
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the runs have %v, want %v", name, got, c.want)
		}
	}
}
