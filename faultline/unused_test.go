package faultline

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// A spare node that nothing starts and a version that nothing installs are reported, because the
// test does not test them.
func TestUnusedSparesAndVersions(t *testing.T) {
	const spare, version = `the spare node s1 never started`, `the version "v2" never ran`
	spares, servers := fault.Target{Group: "spares", Pick: fault.All}, fault.Target{Group: "servers", Pick: fault.All}
	for _, c := range []struct {
		name string
		add  func(w *World)
		want []string
	}{
		{"default faults", func(w *World) { w.Faults(fault.Default()) }, []string{spare, version}},
		{"rules", func(w *World) {
			w.Faults(fault.Rules{{Kind: fault.Join, Every: time.Second, Target: spares}, {Kind: fault.Upgrade, Every: time.Second, Target: servers, Profiles: []string{"v2"}}})
		}, nil},
		{"a script", func(w *World) {
			w.Script(fault.Fault{Kind: fault.Join, Target: spares}, fault.Fault{Kind: fault.Upgrade, Target: servers, Profile: "v2"})
		}, nil},
		{"an upgrade to another version", func(w *World) {
			w.Version("v3", func(n *Node) kernel.Handler { return &echo{n: n} }, w.node(w.Sim().Nodes()[0]))
			w.Script(fault.Fault{Kind: fault.Join, Target: spares}, fault.Fault{Kind: fault.Upgrade, Target: servers, Profile: "v3"})
		}, []string{version}},
		{"a start by hand", func(w *World) { w.Sim().After(time.Second, w.parts.Machines.Spares()[0].Start) }, []string{version}},
	} {
		out, err := Once(Options{Duration: 2 * time.Second}, 1, func(w *World) {
			w.Version("v2", func(n *Node) kernel.Handler { return &echo{n: n} }, w.Server("n1", func(n *Node) kernel.Handler { return &echo{n: n} }))
			w.Spare("s1", func(n *Node) kernel.Handler { return &echo{n: n} })
			c.add(w)
		})
		if err != nil || out.Failure != nil {
			t.Fatal(c.name, err, out.Failure)
		}
		got := out.system.Tally.Unused
		if len(got) != len(c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
			continue
		}
		for i, want := range c.want {
			if !strings.HasPrefix(got[i], want) {
				t.Errorf("%s: got %q, want %q", c.name, got[i], want)
			}
		}
	}
}
