package etcd

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// The names of the checks, besides those of the packages revision and workload.
const (
	alive     = "leases live as long as they are renewed"
	exclusive = "locks exclude each other"
)

// Test runs clusters under random faults, one for each seed.
func Test(t *testing.T) {
	t.Helper()
	faultline.Run(t, options(), func(w *faultline.World) {
		Setup(w)
		w.Faults(Faults())
	})
}

func options() faultline.Options {
	return faultline.Options{Duration: 16 * time.Second, QuietFor: time.Second, Seeds: 1}
}

// Faults returns the default faults without failing writes and syncs, after which etcd panics
// on purpose. It adds [fault.CrashAfterSend].
func Faults() fault.Rules {
	return append(fault.Default().Without(fault.SyncFail, fault.WriteFail).Unthinned(), fault.CrashAfterSend())
}

// Setup adds a cluster of one or three members, its clients and its checks to a world. It adds no faults.
func Setup(w *faultline.World) []*faultline.Node { return setup(w, settings.config, dial) }

// setup is Setup with the two functions that tests replace to plant bugs.
func setup(w *faultline.World, config func(settings, string) map[string]any, dial dialer) []*faultline.Node {
	drawn := draw(w)
	w.Describe(fmt.Sprintf("%+v", drawn))
	names, audit := drawn.names(), newAudit(w)
	members := w.GoServers(len(names), func(n *faultline.Node) {
		prepare(n.Name(), drawn, audit)
		serve(n.Name(), config(drawn, n.Name()), audit)
	})
	for i, main := range []func(*client){
		(*client).lease, (*client).lock, (*client).lock, (*client).inspect,
	} {
		w.GoClient(fmt.Sprint("c", i+1), func(c *faultline.Client) {
			main(&client{Client: c, connection: &connection{member: names[i%len(names)], dial: dial}, settings: drawn, audit: audit})
		})
	}
	for _, n := range members {
		n.Watch(audit)
	}
	w.Role("leader", audit.leader)
	w.Faults(nil) // in place of the workload's default
	newStore(audit.revisions, dial).addWorkload(w, members, drawn)
	return members
}
