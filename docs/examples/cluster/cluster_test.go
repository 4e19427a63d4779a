// Package cluster has the test of the README. That test fails on purpose: it finds a stale read in the store of package kv.
package cluster

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/docs/examples/kv"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

func TestCluster(t *testing.T) {
	opt := faultline.Options{Seeds: 1000, Duration: 3 * time.Second}
	faultline.Run(t, opt, func(w *faultline.World) {
		names := []string{"n1", "n2", "n3"}
		servers := w.Servers(3, func(n *faultline.Node) kernel.Handler {
			return kv.NewServer(n, names, kv.Bugs{StaleReads: true})
		})
		load := &kv.Workload{Servers: names} // random puts and gets
		w.Client("alice", load.Client)
		w.Client("bob", load.Client)

		w.Role("leader", kv.IsLeader) // some faults aim at the leader
		w.Faults(fault.Default().Only(fault.Partition))

		judge := kv.NewJudge(servers, w.History(), load)
		w.Invariant("one leader per term", judge.OneLeader)
		w.CheckHistory("the store is linearizable", linear.Map(kv.Calls))
	})
}
