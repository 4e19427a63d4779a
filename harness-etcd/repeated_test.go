package etcd

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// TestRepeatedWrite lets the deadline of a compare-and-swap pass on the member before it does on the
// client. clientv3 sends the request again. Both are applied, and the caller gets the result of the
// second one: the comparison has failed, although the value was written.
func TestRepeatedWrite(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	const ms = time.Millisecond
	drawn := settings{Members: 1, SnapshotCount: 100, CatchUp: 100, Heartbeat: 100, BatchInterval: 100, BatchLimit: 100}
	for _, c := range []struct {
		name  string
		dial  dialer
		fails bool
	}{{"clientv3.New", clientv3.New, true}, {"dial", dial, false}} {
		out, err := faultline.Once(faultline.Options{Duration: 8 * time.Second, QuietFor: time.Second}, 1, func(w *faultline.World) {
			audit := newAudit(w)
			w.GoServers(1, func(n *faultline.Node) { serve(n.Name(), drawn.config(n.Name()), audit) })
			addUser(audit, "c1", "n1", c.dial, func(user *user) {
				user.Sleep(3000 * ms)
				user.operate(register.Command{Do: "cas", Key: "r1", Value: "new"}, 2000*ms)
				user.operate(register.Command{Do: "get", Key: "r1"}, 2000*ms)
			})
			n1 := fault.Target{Nodes: []string{"n1"}}
			w.Script(
				fault.Fault{Kind: fault.ClockDrift, Target: n1, At: 3000 * ms, For: 2000 * ms, Rate: 100_000},
				fault.Fault{Kind: fault.StallDisk, Target: n1, At: 3000 * ms, For: 1900 * ms},
			)
			w.CheckHistory(linearizable, register.Model())
		})
		if err != nil {
			t.Fatal(err)
		}
		if fails := out.Failure != nil; fails != c.fails || fails && out.Failure.Check != linearizable {
			t.Errorf("with %s the failure is %v; want a history that is not linearizable: %t", c.name, out.Failure, c.fails)
		}
		t.Logf("with %s: %v", c.name, out.Failure)
	}
}
