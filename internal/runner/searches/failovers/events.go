package failovers

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
)

// event is something that a pilot can see of any system, whatever its protocol is.
type event struct {
	kind   eventKind
	server string // that acts; empty for a write
	peer   string // that a message is for

	calledAt    time.Duration // of a write
	mayPromise  bool          // of a sync; see [syncedFiles.mayHoldPromise]
	followsSync bool          // the server has made such a sync since its last message to that peer, as it does before a vote
}

type eventKind int

const (
	writeConfirmed eventKind = iota // it has needed a quorum
	requestReceived
	messageSent // with data, to another server
	syncBegun
)

// watch calls take for each event of some servers.
func watch(system fault.System, workload *run.Workload, names []string, take func(event)) {
	workload.OnReturn(func(op *history.Operation) {
		if workload.Writes.ShowsProgress(op) {
			take(event{kind: writeConfirmed, calledAt: op.Invoke.Time})
		}
	})

	type link struct{ from, to string }
	syncs, syncsAtMessage := map[string]int{}, map[link]int{}
	files := newSyncedFiles()
	for _, volume := range system.Disks.Volumes() {
		if server := volume.Node().Name(); slices.Contains(names, server) {
			volume.OnOp(func(op simdisk.Op, when simdisk.When) {
				files.noteOp(server, op, when, system.Sim.Now())
				if op.Kind == simdisk.Sync && when == simdisk.Before {
					e := event{kind: syncBegun, server: server, mayPromise: files.mayHoldPromise(op.Path)}
					if e.mayPromise {
						syncs[server]++
					}
					take(e)
				}
			})
		}
	}

	system.Net.Watch(func(n *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
		if when != simnet.After || !slices.Contains(names, m.To) || !hasData(m) {
			return
		}
		switch isFromServer := slices.Contains(names, m.From); {
		case op == simnet.Sending && isFromServer:
			files.noteMessage(m.From, system.Sim.Now())
			l := link{m.From, m.To}
			followsSync := syncsAtMessage[l] != syncs[m.From]
			syncsAtMessage[l] = syncs[m.From]
			take(event{kind: messageSent, server: m.From, peer: m.To, followsSync: followsSync})
		case op == simnet.Receiving && !isFromServer:
			take(event{kind: requestReceived, server: n.Name()})
		}
	})
}

// hasData reports whether a message is more than a handshake or an acknowledgment of TCP.
func hasData(m simnet.Message) bool {
	segment, isTCP := m.Content.(interface {
		Request() []byte
		Response() []byte
	})
	return !isTCP || len(segment.Request())+len(segment.Response()) > 0
}
