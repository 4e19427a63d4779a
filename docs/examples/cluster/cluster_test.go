// Package cluster has the test of the README. That test fails on purpose: it finds a stale read in the store of package kv.
package cluster

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/kv"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

func TestCluster(t *testing.T) {
	opt := faultline.Options{Seeds: 1000, Duration: 3 * time.Second}
	faultline.Run(t, opt, func(w *faultline.World) {
		w.Servers(3, func(n *faultline.Node) kernel.Handler {
			return kv.NewServer(n, []string{"n1", "n2", "n3"}, kv.Bugs{StaleReads: true})
		})
		w.Role("leader", kv.IsLeader) // some faults aim at the leader
		w.Faults(fault.Default().Only(fault.Partition))
		workload.Add(w, workload.Options{Level: workload.Linearizable}, kv.Keys()) // clients and checks
	})
}
