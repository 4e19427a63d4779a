package failovers

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

const sec = time.Second

// injectorWithNodes returns an injector whose servers are n1, n2 and so on.
func injectorWithNodes(count int) (in *fault.Injector, nodes []*kernel.Node) {
	sim := kernel.New(kernel.Config{Seed: 1})
	in = fault.NewInjector(fault.System{Sim: sim})
	for i := range count {
		nodes = append(nodes, sim.AddNode(fmt.Sprint("n", i+1), func(*kernel.Node) kernel.Handler { return kernel.Idle{} }))
		in.Group("servers", nodes[i])
	}
	return in, nodes
}

func injectorWithServers(count int) *fault.Injector {
	in, _ := injectorWithNodes(count)
	return in
}

func TestTakedowns(t *testing.T) {
	servers := fault.Target{Group: "servers"}
	written := fault.Rule{Kind: fault.Isolate, Every: time.Second, For: fault.Span{Min: ms, Max: sec}, Target: servers}
	shortened := fault.Default().Only(fault.Kill)
	shortened[0].For.Max = 100 * ms
	capped := fault.Default().Only(fault.Kill, fault.Pause)
	for i := range capped {
		capped[i].For.Max = min(capped[i].For.Max, 2*sec) // the kills already end by then
	}
	tests := []struct {
		name    string
		servers int
		rules   fault.Rules
		want    string // for n1
	}{
		{"the defaults", 3, fault.Default(), "bridge, clock-ahead, cut from @servers, cut-clock-back from @servers, kill, one-way from @servers, outage, pause, pause-stop-clock, pause-timers-last, power-loss"},
		{"two servers have no bridge", 2, fault.Default().Only(fault.Bridge, fault.Kill), "kill"},
		{"one server", 1, fault.Default(), ""},
		{"without crashes", 3, fault.Default().WithoutCrashes().Without(fault.Pause, fault.Bridge, fault.OneWay), "clock-ahead, cut from @servers, cut-clock-back from @servers"},
		{"a written limit", 3, fault.Rules{written}, "cut up to 1s"},
		{"a changed default", 3, shortened, "kill up to 100ms"},
		{"a cap on all defaults", 3, capped, "kill up to 2s, pause up to 2s, pause-stop-clock up to 2s, pause-timers-last up to 2s"},
		{"a role", 3, fault.LeaderClocks("leader"), ""},
		{"a kill for good", 3, fault.Rules{{Kind: fault.Kill, Every: sec, Target: servers}}, ""},
		{"another target", 3, fault.Rules{{Kind: fault.Kill, Every: sec, For: fault.Span{Min: ms, Max: sec}, Target: fault.Target{Nodes: []string{"n2"}}}}, ""},
		{"only majorities", 5, fault.Rules{{Kind: fault.Partition, Every: sec, For: fault.Span{Min: ms, Max: sec}, Target: servers, Picks: []fault.Pick{fault.Majority}}}, ""},
		{"operations", 3, fault.Operations(), "kill-all up to 1s, long-disk-hang up to 3m0s"},
		{"bad disks", 2, slices.Concat(fault.BadDisks(), fault.Default().Only(fault.Kill)), "kill"},
		{"a clock that is hours behind", 3, fault.Rules{{Kind: fault.ClockOffset, Every: sec, For: fault.Span{Min: ms, Max: sec}, Target: servers,
			Amount: fault.Span{Min: -2 * time.Hour, Max: time.Minute}}}, "hours-behind up to 1s"},
		{"long outages", 3, fault.LongOutages().Only(fault.Pause), "long-pause up to 3m0s"},
	}
	for _, test := range tests {
		var got []string
		for _, d := range takedownsIn(injectorWithServers(test.servers).Allowances(test.rules), ways) {
			text := d.Name
			if slices.Contains(d.Faults[0].Peers, "@servers") {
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
	in, nodes := injectorWithNodes(3)
	in.NeverRestart(nodes[1])
	list := takedownsIn(in.Allowances(fault.Default().Only(fault.Kill, fault.PowerLoss)), ways)
	if got := serversOf(list); !slices.Equal(got, []string{"n1", "n3"}) {
		t.Errorf("the victims of crashes are %v, want n1 and n3", got)
	}
}

func TestTakedownsStayWithinTheSameMinority(t *testing.T) {
	rule := fault.Rule{Kind: fault.Kill, Every: sec, For: fault.Span{Min: ms, Max: sec}, Target: fault.Target{Group: "servers"}, Picks: []fault.Pick{fault.SameMinority}}
	if list := takedownsIn(injectorWithServers(3).Allowances(fault.Rules{rule}), ways); len(list) != 1 {
		t.Errorf("the rule allows %v, want a kill of one server", list)
	}
}

func TestTakedownsOfOperations(t *testing.T) {
	servers := fault.Target{Group: "servers"}
	rules := slices.Concat(fault.Default().Only(fault.Kill, fault.Isolate), fault.Rules{
		{Kind: fault.WipeDisk, Target: servers, For: fault.Span{Min: 20 * ms, Max: sec}},
		{Kind: fault.Corrupt, Target: servers, Profiles: []string{"cut"}},
		{Kind: fault.Upgrade, Target: fault.Target{Group: "servers", Pick: fault.All}, Profiles: []string{"v2"}},
		{Kind: fault.Join, Target: fault.Target{Group: "spares"}},
	})
	in, nodes := injectorWithNodes(5)
	in.SetRedundancy(fault.Redundancy{Tolerated: 2, MayLose: func(lost []*kernel.Node) bool { return !slices.Contains(lost, nodes[0]) }})
	list := takedownsIn(slices.Concat(in.Allowances(rules), in.CoreAllowances(rules)), ways)
	for name, want := range map[string]string{
		"wipe":            "wipe-disk [n5]",
		"cut-wipe":        "isolate [n5], wipe-disk [n5]",
		"damage-cut":      "kill [n5], corrupt [n5]",
		"upgrade-v2":      "upgrade [n5 n1 n2 n3 n4]",
		"kill-join":       "kill [n5], join spares[]",
		"half-upgrade-v2": "upgrade [n5 n1]",
		"core-cut":        "isolate [n5]",
	} {
		var got []string
		if i := indexOf(list, name, "n5"); i >= 0 {
			for _, f := range list[i].Faults {
				got = append(got, fmt.Sprint(f.Kind, " ", f.Target.Group+fmt.Sprint(f.Target.Nodes)))
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s has the faults %q, want %q", name, got, want)
		}
	}
	if indexOf(list, "wipe", "n1") >= 0 || indexOf(list, "damage-cut", "n1") >= 0 {
		t.Error("n1 loses its data, which the cluster does not survive")
	}
}

// TestNewFaultIsOneRow takes a row from the rule to the name of a run, and from that name to whole faults.
func TestNewFaultIsOneRow(t *testing.T) {
	servers, n2 := fault.Target{Group: "servers"}, fault.Target{Nodes: []string{"n2"}}
	rules := fault.Rules{
		{Kind: fault.WipeDisk, Target: servers, For: fault.Span{Min: ms, Max: time.Minute}},
		{Kind: fault.Upgrade, Target: servers, Profiles: []string{"v1", "v2.0"}, Amount: fault.Span{Max: sec}, Grace: 2 * sec},
		{Kind: fault.StallDisk, Target: servers, File: "wal", For: fault.Span{Min: ms, Max: sec}},
		{Kind: fault.ClockOffset, Target: servers, Amount: fault.Span{Min: -4 * sec, Max: 9 * sec}, For: fault.Span{Max: sec}},
	}
	wipe := fault.Fault{Kind: fault.WipeDisk, For: 3 * sec}
	for name, c := range map[string]struct {
		rows []way
		want []fault.Fault
	}{
		"wipe":           {[]way{{name: "wipe", kind: fault.WipeDisk}}, []fault.Fault{wipe}},
		"upgrade-v2x2e0": {[]way{{name: "upgrade", kind: fault.Upgrade, eachProfile: true}}, []fault.Fault{{Kind: fault.Upgrade, Profile: "v2.0", Amount: sec, Grace: 2 * sec}}},
		"hang":           {[]way{{name: "hang", kind: fault.StallDisk}}, []fault.Fault{{Kind: fault.StallDisk, File: "wal", For: sec}}},
		"both": {
			[]way{{name: "both", kind: fault.ClockOffset, isBackward: true, during: "wipe"}, {name: "wipe", kind: fault.WipeDisk}},
			[]fault.Fault{wipe, {Kind: fault.ClockOffset, Amount: -4 * sec, For: sec}},
		},
	} {
		proposed := &Run{Outages: []Outage{{Takedown: name, Victim: 1, At: 5 * sec, For: 3 * sec}}}
		got, err := parse(proposed.Name()).(*Run).faults(takedownsIn(injectorWithServers(3).Allowances(rules), c.rows))
		for i := range got {
			got[i].ID = ""
		}
		for i := range c.want {
			c.want[i].Target, c.want[i].At = n2, 5*sec
		}
		if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s has the faults\n%+v (%v), want\n%+v", name, got, err, c.want)
		}
	}
}
