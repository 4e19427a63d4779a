package database

import (
	"fmt"
	"io"
	"log"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
	"github.com/hmdsefi/faultline/kernel"
)

// The names of the checks.
const (
	serializable = "transactions happen once, in one order"
	timely       = "calls return at their time limits"
	works        = "transactions succeed when the faults are over"
)

func options() faultline.Options {
	return faultline.Options{Duration: 35 * time.Second, QuietFor: clients.Liveness + time.Second, Seeds: 3}
}

// Test runs programs that execute transactions under random faults, once for each seed. draw
// picks the driver's options. The test fails if an acknowledged transaction is lost, a failed
// transaction takes effect, a statement runs twice, a call exceeds its time limit, or
// transactions keep failing after the faults end.
func Test(t *testing.T, draw func(w *faultline.World) Driver) {
	t.Helper()
	faultline.Run(t, options(), func(w *faultline.World) {
		Setup(w, draw(w))
		w.Faults(Faults())
	})
}

// Faults returns [clients.Faults] without the faults that need more than one server.
func Faults() fault.Rules {
	return clients.Faults().Without(fault.LoseNode, fault.Ring, fault.Bridge, fault.Partial, fault.Flap).
		WithoutRules("isolate-among", "partition-among", "one-way-among", "one-way-link")
}

// Setup adds a server, three programs that use it, and the checks of the contract. The quiet phase
// must be longer than [clients.Liveness].
func Setup(w *faultline.World, d Driver) {
	u := usage{
		Limit: time.Duration(w.Draw("time limit of a transaction in ms", 100, 1000)) * time.Millisecond,
		Pause: time.Duration(w.Draw("pause between statements in ms", 1, 100)) * time.Millisecond,
	}
	w.Describe(fmt.Sprintf("%s, transactions of up to %v with up to %v between statements", d.Options, u.Limit, u.Pause))
	w.GoServer("db", func(*faultline.Node) {
		log.SetOutput(io.Discard)
		d.Serve()
	})
	names, results := []string{"c1", "c2", "c3"}, &outcomes{succeeded: map[string]kernel.Time{}}
	for _, name := range names {
		w.GoClient(name, func(c *faultline.Client) {
			p := &program{Client: c, world: w, driver: d, usage: u, outcomes: results}
			p.main()
		})
	}
	w.CheckHistory(serializable, isolation.StrictSerializable)
	quiet, _ := w.QuietAt()
	w.Eventually(works, clients.Liveness, results.since(kernel.Time(quiet), names))
	w.Sometimes("the outcome of a transaction is unknown", func() bool { return results.unknown })
	w.Sometimes("a transaction reaches its time limit without faults", func() bool { return results.expired })
}
