package nats

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
	"github.com/nats-io/nats-server/v2/server"
)

// The names of the checks, besides those of the package workload.
const (
	done      = "acknowledged messages are not delivered again"
	delivered = "all messages are delivered"
)

// Liveness is how soon after the faults end all messages must be delivered. An election can begin nine seconds after the last
// contact with a leader, and streams wait for the cluster's election.
const Liveness = 30 * time.Second

// Test runs clusters under random faults, one for each seed.
func Test(t *testing.T) {
	t.Helper()
	faultline.Run(t, options(), func(w *faultline.World) {
		Setup(w)
		w.Faults(Faults())
	})
}

func options() faultline.Options {
	return faultline.Options{Duration: 60 * time.Second, QuietFor: Liveness + time.Second, Seeds: 1}
}

// Faults returns the default faults without failing writes and syncs, after which a server
// stops using its disk. It kills servers several times in a row more often, since they write
// much of their own bookkeeping while they start.
func Faults() fault.Rules {
	return append(fault.Default().Without(fault.SyncFail, fault.WriteFail).Unthinned(), fault.Rule{
		Name: "kills-in-a-row", Kind: fault.CrashLoop, Weight: 50, Every: 2 * time.Second,
		For:    fault.Span{Min: 200 * time.Millisecond, Max: 2 * time.Second},
		Target: fault.Target{Group: "servers"},
		Amount: fault.Span{Min: 5 * time.Millisecond, Max: 100 * time.Millisecond},
		Count:  fault.Range{Min: 2, Max: 5},
	})
}

// Setup adds a cluster of three servers, its clients and its checks to a world. The quiet
// phase must be longer than [Liveness].
func Setup(w *faultline.World) []*faultline.Node { return setup(w, bugs{}) }

func setup(w *faultline.World, planted bugs) []*faultline.Node {
	s := store{settings: draw(w), bugs: planted, audit: &audit{world: w, messages: map[uint64]message{}}}
	w.Describe(fmt.Sprintf("%+v", s.settings))
	nodes := addServers(w, s.settings, planted, func(*server.Server) {})
	w.Ready(func(string) error { return s.create() })
	w.GoClient("worker-1", s.work)
	w.GoClient("worker-2", s.work)
	w.Eventually(delivered, Liveness, s.audit.complete)
	w.Faults(nil) // in place of the workload's default
	// A leader that was replaced can still respond to a read. An election can take longer than the faults last.
	promises := workload.Options{Level: workload.StaleReads, Without: workload.Progress, Servers: nodes, Takeover: 4 * time.Second, LargestValue: 64 << 10}
	workload.Add(w, promises, s.workloads()...)
	return nodes
}

// addServers adds three servers. Each calls started once it runs.
func addServers(w *faultline.World, s settings, planted bugs, started func(*server.Server)) []*faultline.Node {
	return w.GoServers(3, func(n *faultline.Node) {
		panic("the server cannot run: " + serve(n.Name(), s, planted, started).Error())
	})
}
