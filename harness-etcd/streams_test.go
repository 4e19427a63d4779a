package etcd

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestDeadStreams scripts the finding that the README describes. It fails with etcd v3.7.4.
func TestDeadStreams(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	const healed, patience = 9 * time.Second, 13 * time.Second // a read timeout closes dead streams much sooner
	var users []*user
	out, err := faultline.Once(faultline.Options{Duration: healed + patience, QuietFor: patience}, 1, func(w *faultline.World) {
		users = crashFollowers(w)
	})
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	if err := areServed(healed, users...); err != nil {
		t.Errorf("a member stays without a leader: %v", err)
	}
}

// crashFollowers cuts the power of both followers at once, and later cuts off the leader while clients write.
func crashFollowers(w *faultline.World) (users []*user) {
	drawn := settings{Members: 3, SnapshotCount: 1000, CatchUp: 1000, Heartbeat: 100, BatchInterval: 100, BatchLimit: 100, PreVote: true}
	names, audit := drawn.names(), newAudit(w)
	w.GoServers(len(names), func(n *faultline.Node) { serve(n.Name(), drawn.config(n.Name()), audit) })
	for _, name := range names {
		users = append(users, addUser(audit, "client-"+name, name, dial, func(user *user) {
			for n := range user.Operations() {
				user.Sleep(50 * time.Millisecond)
				user.operate(register.Command{Do: "put", Key: "r1", Value: fmt.Sprint(n)}, 50*time.Millisecond)
			}
		}))
	}
	w.Role("leader", audit.leader)
	w.Role("follower", func(n *faultline.Node) bool { return !audit.leader(n) })
	w.Script(
		fault.Fault{Kind: fault.PowerLoss, At: 3 * time.Second, For: 50 * time.Millisecond, Target: fault.Target{Group: "servers", Role: "follower", Pick: fault.All}},
		fault.Fault{Kind: fault.Isolate, At: 6 * time.Second, For: 3 * time.Second, Target: fault.Target{Group: "servers", Role: "leader"}},
	)
	return users
}
