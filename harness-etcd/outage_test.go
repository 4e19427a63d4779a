package etcd

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	"github.com/hmdsefi/faultline/check/revision"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/simdisk"
)

// TestOutage takes the power from all members at once. etcd syncs its log, and leaves the names
// of the files to the file system: with a journal everything is there afterwards, and without one
// the cluster begins anew, so that reads find nothing of what was acknowledged.
func TestOutage(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
	drawn := settings{Members: 3, SnapshotCount: 100, CatchUp: 100, Heartbeat: 20, BatchInterval: 100, BatchLimit: 100}
	for _, c := range []struct {
		profile  simdisk.Profile
		survives bool
	}{{simdisk.Ordered, true}, {simdisk.LoseAll, false}} {
		out, err := faultline.Once(faultline.Options{Duration: 6 * time.Second}, 1, func(w *faultline.World) {
			names, audit := drawn.names(), newAudit(w)
			members := w.GoServers(len(names), func(n *faultline.Node) { serve(n.Name(), drawn.config(n.Name()), audit) })
			w.CrashProfile(c.profile, members...)
			for i, member := range names {
				addUser(audit, fmt.Sprint("c", i+1), member, dial, func(u *user) {
					for n := range u.Operations() {
						u.Sleep(40 * time.Millisecond)
						u.operate(register.Command{Do: "put", Key: "r1", Value: fmt.Sprint(member, "-", n)}, 2*time.Second)
					}
				})
			}
			w.Script(fault.Fault{Kind: fault.Outage, At: 3 * time.Second, For: 100 * time.Millisecond, Target: fault.Target{Group: "servers"}, Profile: c.profile.String()})
			w.CheckHistory(linearizable, register.Model())
		})
		if err != nil {
			t.Fatal(err)
		}
		// The schedule decides which of these checks notices the loss first.
		lost := out.Failure != nil && (out.Failure.Check == revision.Monotonic || out.Failure.Check == revision.Agree)
		if c.survives && out.Failure != nil || !c.survives && !lost {
			t.Errorf("crash profile %v: %v", c.profile, out.Failure)
		}
	}
}
