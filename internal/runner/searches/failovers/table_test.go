package failovers

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

const ms = time.Millisecond

// cluster returns three servers that may be cut off or paused, with a limit on the length of a pause.
func cluster(longestPause time.Duration) run.Cluster {
	return clusterOf([]string{"n1", "n2", "n3"}, longestPause)
}

func clusterOf(servers []string, longestPause time.Duration) run.Cluster {
	allow := func(kind fault.Kind, longest time.Duration) fault.Allowance {
		rule := fault.Rule{Kind: kind, For: fault.Span{Max: time.Second}}
		return fault.Allowance{Rule: rule, Servers: servers, Victims: servers, PicksOne: true, For: fault.Span{Max: longest}}
	}
	allowed := []fault.Allowance{allow(fault.Isolate, 0), allow(fault.Pause, longestPause)}
	return run.Cluster{Allowed: allowed, Ready: time.Second, Quiet: 21 * time.Second, CanResize: true}
}

// probedTable returns a table whose probes have shown these takeovers.
func probedTable(system run.Cluster, takeovers ...time.Duration) *Table {
	moments := []OperationTime{{2990 * ms, 3000 * ms, 3010 * ms}}
	t := NewTable(&Observation{Cluster: &system, Takedowns: takedownsIn(system.Allowed, ways), Moments: moments})
	for i, probe := range t.Probes() {
		t.LearnProbe(probe, &Observation{Fired: true, Takeover: takeovers[i]})
	}
	return t
}

func TestLengthsFollowTheTakeover(t *testing.T) {
	for _, takeover := range []time.Duration{40 * ms, 4 * time.Second} {
		cases := probedTable(cluster(0), 10*ms, takeover, 20*ms).Cases()
		if first := cases[0].Victim; first != "n2" {
			t.Errorf("the first victim is %s, want n2, which clients miss for longest", first)
		}
		for _, c := range cases {
			lasts := c.Run.Outages[0].For
			isRight := c.Situation.Length == UntilTakeover && lasts >= takeover && lasts < 2*takeover || c.Situation.Length != UntilTakeover && lasts >= 2*takeover
			if c.Victim == "n2" && !isRight {
				t.Errorf("%+v lasts %v after a takeover of %v", c.Situation, lasts, takeover)
			}
		}
	}
}

func TestBusiestServerLeadsAmongSimilarTakeovers(t *testing.T) {
	system := cluster(0)
	system.Kinds, system.ClientPause = [][]string{{"n3", "n1", "n2"}}, 50*ms
	for other, want := range map[time.Duration]string{250 * ms: "n3", 350 * ms: "n1"} {
		if first := probedTable(system, 100*ms, other, 100*ms).Cases()[0].Victim; first != want {
			t.Errorf("clients miss n3 for 100ms and n1 for %v; the first victim is %s, want %s", other, first, want)
		}
	}
}

func TestLengthsDoubleWithoutATakeover(t *testing.T) {
	var lengths []time.Duration
	for _, c := range probedTable(cluster(0), 0, 0, 0).Cases() {
		if c.Situation.Length != UntilQuiet {
			lengths = append(lengths, c.Run.Outages[0].For)
		}
	}
	slices.Sort(lengths)
	if want := []time.Duration{562 * ms, 1124 * ms, 2248 * ms, 4497 * ms, 8995 * ms}; !slices.Equal(slices.Compact(lengths), want) {
		t.Errorf("the lengths are %v, want %v", lengths, want)
	}
}

func TestCasesKeepTheLimits(t *testing.T) {
	const longestPause = 700 * ms
	system := cluster(longestPause)
	table := probedTable(system, 3*time.Second, 20*ms, 20*ms)
	followUps := map[FollowUp]bool{}
	for _, c := range slices.Concat(table.Probes(), table.Cases(), table.Reorderings()) {
		followUps[c.Situation.FollowUp] = true
		quiet, free := system.Quiet, time.Duration(0)
		if c.Run.Phase > 0 {
			quiet = system.Ready + c.Run.Phase
		}
		for _, s := range c.Run.Outages {
			switch {
			case s.Takedown == "pause" && s.For > longestPause:
				t.Errorf("%s: a pause outlasts the written limit", c.Run.Name())
			case s.At < free:
				t.Errorf("%s: two of three servers are away at once", c.Run.Name())
			case s.At < system.Ready || s.At+s.For > quiet || quiet > system.Quiet:
				t.Errorf("%s: a fault is outside of the fault phase", c.Run.Name())
			}
			free = s.At + s.For
		}
	}
	if len(followUps) != 4 {
		t.Errorf("the follow-ups are %v, want all but the overlap", followUps)
	}
}

func TestNameHoldsTheRun(t *testing.T) {
	table := probedTable(cluster(0), 3*time.Second, 20*ms, 20*ms)
	for i, c := range slices.Concat(table.Cases(), table.Reorderings()) {
		c.Run.Order = uint64(i)
		parsed, err := artifact.ParseRun("0x1:" + c.Run.Name())
		if err != nil {
			t.Fatal(err)
		}
		if got := parse(parsed.Experiment); !reflect.DeepEqual(got, &c.Run) {
			t.Errorf("%s is read as %+v, want %+v", c.Run.Name(), got, c.Run)
		}
	}
}

// TestSituationsMeanTheSameForEverySeed: a round goes on where the round before it has ended, although another server leads.
func TestSituationsMeanTheSameForEverySeed(t *testing.T) {
	situations := func(takeovers ...time.Duration) (list []Situation) {
		for _, c := range probedTable(cluster(0), takeovers...).Cases() {
			if slices.Contains(list, c.Situation) {
				t.Errorf("two cases have the situation %+v", c.Situation)
			}
			list = append(list, c.Situation)
		}
		return list
	}
	if a, b := situations(time.Second, 30*ms, 20*ms), situations(30*ms, 20*ms, time.Second); !slices.Equal(a, b) {
		t.Errorf("the situations are\n%v\nand with another leader\n%v", a, b)
	}
}

func TestServerThatIsNeverReplacedComesFirst(t *testing.T) {
	table := probedTable(cluster(0), 20*ms, 20*ms, 20*ms)
	table.LearnProbe(table.Probes()[2], &Observation{Fired: true, IsStalled: true})
	if first := table.Cases()[0]; first.Victim != "n3" || first.Situation.Length != Doubling {
		t.Errorf("the first case takes %s away %s, want n3 %s", first.Victim, first.Situation.Length, Doubling)
	}
}
