package deploytest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// addMembers adds three commands that share a role. Each prints one of its arguments each second.
func addMembers(w *faultline.World, gains string, loses ...string) {
	w.Command("n1", "./testdata/member", "I le", "ad now|", "", "", "I lead no more|").Role("leader", gains, loses...)
	w.Command("n2", "./testdata/member", "", "", "I lead now|").Role("leader", gains, loses...)
	w.Command("n3", "./testdata/member", "I follow|").Role("leader", gains, loses...)
}

func TestFaultsAimAtLoggedRole(t *testing.T) {
	for _, c := range []struct {
		loses []string
		kill  bool     // n1, after it has gained the role
		want  []string // the leaders at 1.5s, 2.5s and so on
	}{
		{loses: []string{"no more"}, want: []string{"", "n1", "n1 n2", "n1 n2", "n2"}},
		{loses: []string{"no more"}, kill: true, want: []string{"", "n1", "n2", "n2", "n1 n2"}},
		{want: []string{"", "n1", "n2", "n2", "n1"}},
	} {
		got := make([]string, len(c.want))
		run(t, func(w *faultline.World) {
			addMembers(w, "I lead", c.loses...)
			if c.kill {
				w.Script(fault.Fault{Kind: fault.Kill, At: 2800 * time.Millisecond, For: time.Millisecond, Target: on("n1")})
			}
			for i := range got {
				at := time.Duration(i)*time.Second + 1500*time.Millisecond
				leaders := fault.Target{Group: "servers", Role: "leader", Pick: fault.All}
				w.Script(fault.Fault{Kind: fault.Pause, At: at, For: 2 * time.Millisecond, Target: leaders})
				w.Sim().After(at+time.Millisecond, func() {
					for _, f := range w.Active() {
						got[i] = strings.Join(f.Nodes, " ")
					}
				})
			}
		})
		equal(t, got, c.want...)
	}
}

func TestStoryTellsLoggedRole(t *testing.T) {
	out := run(t, func(w *faultline.World) {
		addMembers(w, "lead now", "no more")
		leader := fault.Target{Group: "servers", Role: "leader"}
		w.Script(fault.Fault{Kind: fault.Isolate, At: 2500 * time.Millisecond, For: 2 * time.Second, Target: leader})
	})
	lines, err := out.Story()
	if want := "the leader n1 is cut off, n2 takes over, n1 returns"; !strings.Contains(fmt.Sprint(lines), want) {
		t.Errorf("want %q in %q (%v)", want, lines, err)
	}
}

func TestRoleHoldsForOneShard(t *testing.T) {
	out := run(t, func(w *faultline.World) {
		w.Command("n1", "./testdata/member", `elected shard="a"|`).Role("leader", "elected").RolesPerShard("shard=")
		w.Command("n2", "./testdata/member", "", "elected shard=b.|", "", "shard=a elected|").Role("leader", "elected").RolesPerShard("shard=")
		leaders := fault.Target{Group: "servers", Role: "leader", Pick: fault.All}
		w.Script(fault.Fault{Kind: fault.Isolate, At: 2500 * time.Millisecond, For: 2 * time.Second, Target: leaders})
	})
	lines, err := out.Story()
	for _, want := range []string{"isolate on n1, n2", "n2 becomes leader of shard a", "is no longer leader of shard a"} {
		if !strings.Contains(fmt.Sprint(lines), want) {
			t.Errorf("want %q in %q (%v)", want, lines, err)
		}
	}
}

func TestBadRoleIsRefused(t *testing.T) {
	simulated(t)
	for want, setup := range map[string]func(*faultline.World){
		`Role("leader") of n1 is given the text ""`: func(w *faultline.World) { addMembers(w, "I lead", "") },
		`n1 gets the role "leader" twice`: func(w *faultline.World) {
			w.Command("n1", "./testdata/member").Role("leader", "a").Role("leader", "b")
		},
	} {
		if out, err := faultline.Once(options, 1, setup); !strings.Contains(fmt.Sprint(err, out.Failure), want) {
			t.Errorf("got %v and %v, want %s", err, out.Failure, want)
		}
	}
}

func TestSpareCommandWaitsForJoin(t *testing.T) {
	var boots []string
	run(t, func(w *faultline.World) {
		isReady := func(string) error { return nil }
		w.Command("n1", "./testdata/member").Ready(isReady)
		spares := w.Commands(2, "spare", "./testdata/member").Ready(isReady).Spare()
		w.Script(
			fault.Fault{Kind: fault.Join, At: time.Second, Target: fault.Target{Group: "spares"}},
			fault.Fault{Kind: fault.Kill, At: 2 * time.Second, For: time.Millisecond, Target: fault.Target{Group: "servers", Pick: fault.All}},
		)
		w.Final("count the starts", func() error {
			boots = []string{fmt.Sprint(w.Sim().Node("n1").Boot()), fmt.Sprint(spares.Nodes()[0].Boot() + spares.Nodes()[1].Boot())}
			return nil
		})
	})
	equal(t, boots, "2", "1")
}
