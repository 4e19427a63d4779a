package etcd

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestPausedLeader pauses leaders for longer than a lease lasts. When one goes on, its first tick
// makes it take itself for active, and it revokes the leases that were renewed by its successor.
func TestPausedLeader(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	drawn := settings{Members: 3, SnapshotCount: 100, CatchUp: 100, Heartbeat: 20, BatchInterval: 100, BatchLimit: 100, LeaseTTL: 2}
	faultline.ExpectFailure(t, faultline.Options{Seeds: 1000, Duration: 12 * time.Second}, alive, func(w *faultline.World) {
		names, audit := drawn.names(), newAudit(w)
		w.GoServers(len(names), func(n *faultline.Node) { serve(n.Name(), drawn.config(n.Name()), audit) })
		w.GoClient("c1", func(k *faultline.Client) {
			(&client{Client: k, connection: &connection{member: names[0], dial: dial}, settings: drawn, audit: audit}).lease()
		})
		w.Role("leader", audit.leader)
		for _, at := range []time.Duration{3 * time.Second, 8 * time.Second} {
			w.Script(fault.Fault{
				Kind: fault.Pause, At: at, For: 2200 * time.Millisecond, Profile: "any-order",
				Target: fault.Target{Group: "servers", Role: "leader"},
			})
		}
	})
}
