package etcd

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	"github.com/hmdsefi/faultline/check/revision"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

// TestInterruptedFirstStart kills a single member after it has created its log, and before the log
// has the entry that makes it a member. It never elects itself after that.
func TestInterruptedFirstStart(t *testing.T) {
	needsPrepare(t, progress, fault.Fault{
		Kind: fault.Kill, For: 10 * time.Millisecond,
		When: fault.Trigger{Op: "rename", After: true},
	})
}

// TestSameStartTime starts a member twice at the same wall time. etcd derives request IDs from that
// time, so a new request gets the result of an old one that the member applies from its log.
func TestSameStartTime(t *testing.T) {
	const ms = time.Millisecond
	n1 := fault.Target{Nodes: []string{"n1"}}
	logged := fault.Trigger{Op: "sync", After: true, File: "data/etcd/member/wal/*.wal", Nth: 3} // the client's first request
	// The order of goroutines matters too, so only some seeds fail.
	needsPrepare(t, revision.Agree,
		fault.Fault{Kind: fault.ClockFreeze, Target: n1, At: 1500 * ms, For: 2000 * ms},
		fault.Fault{Kind: fault.Kill, Target: n1, At: 1500 * ms, For: 10 * ms},
		fault.Fault{Kind: fault.Kill, When: logged, At: 1500 * ms, For: 10 * ms},
	)
}

// needsPrepare demands that the faults make a single member fail a check at some seed, unless prepare
// runs before each start.
func needsPrepare(t *testing.T, check string, faults ...fault.Fault) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	drawn := settings{Members: 1, SnapshotCount: 100, CatchUp: 100, Heartbeat: 100, BatchInterval: 100, BatchLimit: 100}
	failure := func(seed uint64, prepared bool) *kernel.Failure {
		out, err := faultline.Once(faultline.Options{Duration: 7 * time.Second, QuietFor: 3 * time.Second}, seed, func(w *faultline.World) {
			audit := newAudit(w)
			w.GoServer("n1", func(n *faultline.Node) {
				if prepared {
					prepare(n.Name(), drawn, audit)
				}
				serve(n.Name(), drawn.config(n.Name()), audit)
			}).Watch(audit)
			only := addUser(audit, "c1", "n1", dial, func(user *user) {
				user.Sleep(1500 * time.Millisecond)
				for n := range user.Operations() {
					user.Sleep(50 * time.Millisecond)
					if user.operate(register.Command{Do: "cas", Key: "r1", Value: fmt.Sprint(n)}, time.Second) {
						user.operate(register.Command{Do: "get", Key: "r1"}, time.Second)
					}
				}
			})
			w.Script(faults...)
			w.Eventually(progress, 2500*time.Millisecond, func() error { return areServed(4*time.Second, only) })
			w.CheckHistory(linearizable, register.Model())
		})
		if err != nil {
			t.Fatal(err)
		}
		return out.Failure
	}
	const seeds = 500
	for seed := range uint64(seeds) {
		if f := failure(seed, false); f != nil && f.Check == check {
			t.Logf("seed %d: %v", seed, f)
			if f := failure(seed, true); f != nil {
				t.Errorf("seed %d also fails with prepare: %v", seed, f)
			}
			return
		}
	}
	t.Errorf("%q fails in none of %d seeds", check, seeds)
}
