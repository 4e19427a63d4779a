package hashicorpraft

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/register"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// The names of the checks.
const (
	agree        = "state machines agree"
	catchUp      = "all members catch up"
	linearizable = "registers are linearizable"
	takesEntries = "logs take entries"
	transferred  = "a leadership transfer reaches its target"
)

// Liveness is how soon all members must catch up after the faults end. Raft waits up to
// ten seconds between attempts to contact a member that was unreachable.
const Liveness = 14 * time.Second

// Test runs clusters under random faults, one for each seed. It fails if an acknowledged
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
	opt := faultline.Options{Duration: 30 * time.Second, QuietFor: Liveness + time.Second, Seeds: 3}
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

// Setup adds a cluster of three members, its clients and its checks to a world. The quiet
// phase must be longer than [Liveness].
func Setup(w *faultline.World) []*faultline.Node { return setup(w, draw(w), bugs{}) }

func setup(w *faultline.World, drawn settings, planted bugs) []*faultline.Node {
	w.Describe(fmt.Sprintf("%+v", drawn))
	audit := &audit{World: w, restored: w.Reachable("a member restores a snapshot"), digests: map[uint64]uint64{}, indexes: map[string]uint64{}}
	members := w.GoServers(len(peers), func(n *faultline.Node) {
		m := &member{name: n.Name(), settings: drawn, bugs: planted, audit: audit}
		m.main()
	})
	for _, name := range []string{"c1", "c2", "c3"} {
		w.GoClient(name, func(c *faultline.Client) {
			program := &client{c, http.Client{Timeout: time.Second}}
			program.main()
		})
	}
	if drawn.Transfers || drawn.Demoted > 0 {
		w.GoClient("operator", func(c *faultline.Client) {
			o := &operator{client{c, http.Client{Timeout: 5 * time.Second}}, audit, drawn}
			o.main()
		})
	}
	w.Eventually(catchUp, Liveness, audit.caughtUp)
	w.CheckHistory(linearizable, register.Model())
	w.CheckHistory(takesEntries, knownBug{audit})
	return members
}
