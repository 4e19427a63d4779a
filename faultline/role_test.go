package faultline

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Only a run with a full trace follows the roles, so doing that must not change or fail the run.
func TestTracingRolesKeepsRun(t *testing.T) {
	setup := func(w *World) {
		leader := ""
		w.Servers(3, Main(func(n *Node, p *kernel.Proc) {
			p.Sleep(time.Duration(n.Index()+1) * time.Second)
			leader = n.Name()
		}))
		w.Role("leader", func(n *Node) bool {
			if leader == "" {
				panic("nobody leads yet")
			}
			return n.Name() == leader
		})
		w.Script(fault.Fault{Kind: fault.Isolate, At: 1500 * time.Millisecond, For: time.Second, Target: fault.Target{Group: "servers", Role: "leader"}})
	}
	opt := Options{Duration: 10 * time.Second}
	plain, err := Once(opt, 1, setup)
	if err != nil {
		t.Fatal(err)
	}
	full, err := Record(opt, 1, setup)
	if err != nil || full.Failure != nil || full.Result.Hash != plain.Result.Hash {
		t.Fatalf("the recorded run ends with %v and %v, and has the hash %v, want %v", err, full.Failure, full.Result.Hash, plain.Result.Hash)
	}
	lines, err := full.Story()
	if want := "the leader n1 is cut off, n2 takes over, n1 returns, n3 takes over"; !strings.Contains(strings.Join(lines, "\n"), want) {
		t.Errorf("want %q in %q (%v)", want, lines, err)
	}
}
