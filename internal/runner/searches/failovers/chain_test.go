package failovers

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// workloadCluster returns three servers whose runs may grow.
func workloadCluster() run.Cluster {
	system := cluster(0)
	long := system.Allowed[1]
	long.IsLong, long.For = true, fault.Span{Min: time.Minute, Max: 3 * time.Minute}
	system.Allowed, system.HasOwnLengths = append(system.Allowed, long), true
	return system
}

// playTable makes one pass through the table. answer says what becomes of each chain. It returns the experiments.
func playTable(t *testing.T, settings search.Settings, answer func(*Chain) (played []bool, hasFailed bool)) (made []run.Experiment) {
	t.Helper()
	system := workloadCluster()
	settings.Seed = func(i int) artifact.Run { return artifact.Run{Seed: uint64(i)} }
	s := newStrategy(settings, 0).(*strategy)
	for r := s.Next(0); r.Round != search.Repetition; r = s.Next(0) {
		seen, o := &Observation{Cluster: &system, Takedowns: takedownsIn(system.Allowed, ways), Fired: true, Takeover: 100 * ms}, &search.Outcome{}
		switch e := r.Experiment.(type) {
		case *Chain:
			seen.Played, o.Failed = answer(e)
		case *Run:
			if len(e.Outages) > 0 && e.Outages[0].Victim == 0 {
				seen.Takeover = time.Second
			}
		}
		o.Observation.Value, made = seen, append(made, r.Experiment)
		if s.Learn(o); len(made) > 1000 {
			t.Fatal("the pass does not end")
		}
	}
	if tried, all := s.coverage.counts(anySituation); tried != all {
		t.Errorf("%d of %d situations were tried", tried, all)
	}
	return made
}

func TestSeveralServersLosePowerOnlyIfAllMay(t *testing.T) {
	for kind, want := range map[fault.Kind]bool{fault.Outage: true, fault.Kill: false} {
		ofAll := Takedown{Faults: []fault.Fault{{Kind: kind, Target: fault.Target{Group: "servers", Pick: fault.All}}}}
		if got := crashesOfSeveral([]Takedown{ofAll}); slices.Contains(got, fault.PowerLoss) != want {
			t.Errorf("with %s on all servers, the crashes are %v; want a power loss: %v", kind, got, want)
		}
	}
}

func playsAll(c *Chain) ([]bool, bool) { return slices.Repeat([]bool{true}, len(c.Links)), false }

func mostLinks(made []run.Experiment) (most int) {
	for _, e := range made {
		if c, ok := e.(*Chain); ok {
			most = max(most, len(c.Links))
		}
	}
	return most
}

func TestChainsReplayByTheirNames(t *testing.T) {
	made := playTable(t, search.Settings{}, playsAll)
	for _, e := range made {
		if parsed := parse(e.Name()); !reflect.DeepEqual(parsed, e) {
			t.Errorf("%s is read as %+v, want %+v", e.Name(), parsed, e)
		}
	}
	if most := mostLinks(made); most != longestChain {
		t.Errorf("the longest chain has %d links, want %d", most, longestChain)
	}
	for _, name := range []string{"chain.1.1.1.1", "chain.1.1.1.0_cut.0.idle.0.heal", "chain.1.1.1.1_cut.0.noon.0.heal", "chain.1.1.1.1_cut.0x.idle.0.heal"} {
		if e := parse(name); e != nil {
			t.Errorf("%s is read as %+v", name, e)
		}
	}
}

func TestCasesThatAChainMissesAreTriedAgain(t *testing.T) {
	for name, answer := range map[string]func(*Chain) ([]bool, bool){
		"too short": func(*Chain) ([]bool, bool) { return []bool{true}, false },
		"no leader": func(c *Chain) ([]bool, bool) { return append([]bool{true}, make([]bool, len(c.Links)-1)...), false },
		"a failure": func(c *Chain) ([]bool, bool) { return nil, len(c.Links) > 1 },
	} {
		t.Run(name, func(t *testing.T) { playTable(t, search.Settings{}, answer) })
	}
}

func TestFixedNumberOfSeedsGetsNoLongerRuns(t *testing.T) {
	if most := mostLinks(playTable(t, search.Settings{FixedSeeds: true}, playsAll)); most != 1 {
		t.Errorf("the longest chain has %d links, want 1", most)
	}
}

func TestFollowUpTakesNoServerAwayWithABridge(t *testing.T) {
	bridge := Takedown{Name: "bridge", Way: "bridge", Victim: "n1", Faults: []fault.Fault{{Kind: fault.Partition}}}
	cut := bridge
	cut.Name, cut.Way = "cut", "cut"
	if got, _ := firstAllowed([]Takedown{bridge, cut}, "n1", []fault.Kind{fault.Partition}); got.Name != cut.Name {
		t.Errorf("the follow-up uses %q, want %q", got.Name, cut.Name)
	}
}

func TestEqualFollowersCountAsOneVictim(t *testing.T) {
	for want, takeovers := range map[int][]time.Duration{2: {4 * time.Second, 20 * ms, 30 * ms}, 3: {4 * time.Second, 20 * ms, time.Second}} {
		ranks, victims := map[int]bool{}, map[string]bool{}
		for _, c := range probedTable(cluster(0), takeovers...).Cases() {
			ranks[c.Situation.Rank], victims[c.Victim] = true, true
		}
		if len(ranks) != want || len(victims) != 3 {
			t.Errorf("the takeovers %v lead to %d ranks and %d victims, want %d and 3", takeovers, len(ranks), len(victims), want)
		}
	}
}

func TestElectionsLookForALeaderThatTheProbesHaveMissed(t *testing.T) {
	table, elections := probedTable(workloadCluster(), time.Second, time.Second, time.Second), 0
	for _, c := range table.Cases() {
		if l, ok := table.linkOf(c); ok && l.FollowUp == InElection {
			if elections++; l.Role != Busiest {
				t.Fatalf("the victim of an election has the role %q, want %q", l.Role, Busiest)
			}
		}
	}
	if elections == 0 {
		t.Error("the table has no election")
	}
}
