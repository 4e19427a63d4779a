package fault

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// injectorWithServers returns an injector whose servers are n1, n2 and so on.
func injectorWithServers(count int) *Injector {
	sim := kernel.New(kernel.Config{Seed: 1})
	in := NewInjector(System{Sim: sim})
	for i := range count {
		in.Group("servers", sim.AddNode(fmt.Sprint("n", i+1), func(*kernel.Node) kernel.Handler { return kernel.Idle{} }))
	}
	return in
}

func TestTakedowns(t *testing.T) {
	servers := Target{Group: "servers"}
	written := Rule{Kind: Isolate, Every: time.Second, For: Span{ms, sec}, Target: servers}
	shortened := Default().Only(Kill)
	shortened[0].For.Max = 100 * ms
	capped := Default().Only(Kill, Pause)
	for i := range capped {
		capped[i].For.Max = min(capped[i].For.Max, 2*sec) // the kills already end by then
	}
	tests := []struct {
		name    string
		servers int
		rules   Rules
		want    string // for n1
	}{
		{"the defaults", 3, Default(), "bridge, cut from @servers, kill, one-way from @servers, pause, pause-stop-clock, pause-timers-last, power-loss"},
		{"two servers have no bridge", 2, Default().Only(Bridge, Kill), "kill"},
		{"one server", 1, Default(), ""},
		{"without crashes", 3, Default().WithoutCrashes().Without(Pause, Bridge, OneWay), "cut from @servers"},
		{"a written limit", 3, Rules{written}, "cut up to 1s"},
		{"a changed default", 3, shortened, "kill up to 100ms"},
		{"a cap on all defaults", 3, capped, "kill up to 2s, pause up to 2s, pause-stop-clock up to 2s, pause-timers-last up to 2s"},
		{"a role", 3, LeaderClocks("leader"), ""},
		{"a kill for good", 3, Rules{{Kind: Kill, Every: sec, Target: servers}}, ""},
		{"another target", 3, Rules{{Kind: Kill, Every: sec, For: Span{ms, sec}, Target: Target{Nodes: []string{"n2"}}}}, ""},
		{"only majorities", 5, Rules{{Kind: Partition, Every: sec, For: Span{ms, sec}, Target: servers, Picks: []Pick{Majority}}}, ""},
		{"long outages", 3, LongOutages().Only(Pause), "long-pause up to 3m0s"},
	}
	for _, test := range tests {
		var got []string
		for _, d := range injectorWithServers(test.servers).Takedowns(test.rules) {
			text := d.Name
			if slices.Contains(d.Fault.Peers, "@servers") {
				text += " from @servers"
			}
			if d.For.Max > 0 {
				text += fmt.Sprint(" up to ", d.For.Max)
			}
			if d.Victim == "n1" {
				got = append(got, text)
			}
		}
		slices.Sort(got)
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: n1 gets %q, want %q", test.name, got, test.want)
		}
	}
}

func TestTakedownsSpareANodeThatNeverRestarts(t *testing.T) {
	in := injectorWithServers(3)
	in.NeverRestart(in.sys.Sim.Node("n2"))
	for _, d := range in.Takedowns(Default()) {
		if d.Victim == "n2" && d.Fault.Kind.restarts() {
			t.Errorf("n2 gets %s", d.Name)
		}
	}
}

func TestTakedownsStayWithinTheSameMinority(t *testing.T) {
	rule := Rule{Kind: Kill, Every: sec, For: Span{ms, sec}, Target: Target{Group: "servers"}, Picks: []Pick{SameMinority}}
	if list := injectorWithServers(3).Takedowns(Rules{rule}); len(list) != 1 {
		t.Errorf("the rule allows %v, want a kill of one server", list)
	}
}

func TestAddLongOutage(t *testing.T) {
	const seeds = 200
	phase, rules, grown := Span{sec, 11 * sec}, slices.Concat(Default().Only(Kill), LongOutages()), 0
	for seed := range uint64(seeds) {
		from := kernel.NewStream(seed, "plan")
		planned, _, err := Plan(from, rules, phase.Max, Known{})
		if err != nil {
			t.Fatal(err)
		}
		faults, growth := AddLongOutage(from, rules, planned, phase, Known{})
		if growth == 0 {
			continue
		}
		grown++
		isLong := func(f Fault) bool { return f.For == growth && f.At >= phase.Min }
		if growth < time.Minute || len(faults) != len(planned)+1 || !slices.ContainsFunc(faults, isLong) {
			t.Errorf("seed %d: the run grows by %v for the faults %v", seed, growth, faults)
		}
		if last := faults[len(faults)-1]; last.At+last.For > phase.Max+growth {
			t.Errorf("seed %d: %s ends after the fault phase", seed, last.ID)
		}
	}
	if grown < seeds/10 || grown > seeds/3 {
		t.Errorf("%d of %d seeds have a long outage, want about a fifth", grown, seeds)
	}
}
