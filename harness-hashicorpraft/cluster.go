package hashicorpraft

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// The names of the checks, besides those of package workload.
const (
	agree       = "state machines agree"
	transferred = "a leadership transfer reaches its target"
)

// Test searches clusters under faults, with other settings for each seed. It fails if an acknowledged
// write is lost, a client sees what it must not, state machines differ, or a member does not
// come back after a crash.
func Test(t *testing.T) {
	t.Helper()
	faultline.Run(t, options(), func(w *faultline.World) {
		Setup(w)
		w.Faults(Faults())
	})
}

func options() faultline.Options {
	opt := faultline.Options{Duration: 16 * time.Second, QuietFor: time.Second, Seeds: 3}
	if testing.Short() {
		opt.Seeds = 2
	}
	return opt
}

// Faults returns the default faults without failing writes and syncs, after which raft panics
// on purpose.
func Faults() fault.Rules {
	return fault.Default().Without(fault.SyncFail, fault.WriteFail).Unthinned()
}

var peers = []string{"n1", "n2", "n3"}

// Setup adds a cluster of three members, its clients and its checks to a world. It adds no faults.
func Setup(w *faultline.World) []*faultline.Node { return setup(w, draw(w), bugs{}) }

func setup(w *faultline.World, drawn settings, planted bugs) []*faultline.Node {
	w.Describe(fmt.Sprintf("%+v", drawn))
	audit := &audit{World: w, restored: w.Reachable("a member restores a snapshot"), digests: map[uint64]uint64{}}
	members := w.GoServers(len(peers), func(n *faultline.Node) {
		m := &member{name: n.Name(), settings: drawn, bugs: planted, audit: audit}
		m.main()
	})
	w.Faults(nil) // in place of the workload's default
	addWorkload(w, members, drawn, planted)
	return members
}
