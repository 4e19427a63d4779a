package nats

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// The names of the checks.
const (
	stay       = "confirmed messages stay"
	once       = "messages are stored once"
	done       = "acknowledged messages are not delivered again"
	delivered  = "all messages are delivered"
	progress   = "streams can be read again"
	membership = "the metadata leader is a member"
)

// Liveness is how soon after the faults end streams must be readable and all messages
// delivered. An election can begin nine seconds after the last contact with a leader, and
// streams wait for the cluster's election.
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
func Setup(w *faultline.World) []*faultline.Node {
	nodes, _ := setup(w, bugs{})
	return nodes
}

func setup(w *faultline.World, planted bugs) ([]*faultline.Node, *knownBug) {
	drawn := draw(w)
	w.Describe(fmt.Sprintf("%+v", drawn))
	audit := &audit{world: w, settings: drawn, messages: map[place]*message{}, found: map[string]map[uint64]string{}}
	known := &knownBug{world: w}
	nodes := w.GoServers(3, func(n *faultline.Node) {
		panic("the server cannot run: " + serve(n.Name(), drawn, planted, known.watch).Error())
	})
	for i, main := range []func(*client){
		(*client).publish, (*client).publish, (*client).consume, (*client).consume, (*client).inspect,
	} {
		w.GoClient(fmt.Sprint("c", i+1), func(c *faultline.Client) {
			user := &client{Client: c, bugs: planted, audit: audit}
			user.connect()
			main(user)
		})
	}
	w.CheckHistory(membership, known)
	w.Eventually(progress, Liveness, func() error {
		if known.leader.Load() != nil { // no stream can be created, which that check reports
			return nil
		}
		return audit.readable()
	})
	w.Eventually(delivered, Liveness, audit.complete)
	w.Final(stay, audit.kept)
	return nodes, known
}
