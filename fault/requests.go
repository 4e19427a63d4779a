package fault

import (
	"hash/crc32"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// Values of [Trigger.Message] that match requests on connections, whatever their protocol is. They guess from the
// bytes, and no rule of this package uses them. They remain for scripts and schedules; [Trigger.Site] is exact.
const (
	// NewRequest matches the data that a node sends on a connection that it has dialed, unless the same
	// bytes have matched within the last three seconds of the node's process. So it matches most work, and
	// few health checks and polls. The next answer of the node that has received it matches too, as a send.
	NewRequest = "new-request"
	// BackgroundRequest matches a NewRequest that a node sends while it owes no answer, and has answered
	// since its last restart. A timer or a queue begins most of that work. Until a node has sent such a
	// request, new or not, every NewRequest on it matches.
	BackgroundRequest = "background-request"
	// RecoveryRequest matches a NewRequest on a node that another fault has restarted since [Fault.At]. So
	// [Trigger.Nth] counts from the start of the new process.
	RecoveryRequest = "recovery-request"
)

const (
	maxRequests = 1 << 16 // that are remembered; then it begins again
	newAgain    = 3 * sec // a request that is always the same can be a system's only work
)

// ofRequest reports whether the trigger waits for a request.
func (w Trigger) ofRequest() bool {
	return w.Message == NewRequest || w.Message == BackgroundRequest || w.Message == RecoveryRequest
}

// requests follows the requests and answers of all nodes.
type requests struct {
	matched map[seenRequest]kernel.Time // when each was last new
	nodes   map[*kernel.Node]*nodeWork
	current newWork // of the message whose triggers are being matched
}

// seenRequest identifies what happens to the bytes of a request at a node.
type seenRequest struct {
	node *kernel.Node
	boot int // what a node does to recover is new to its process
	op   simnet.Operation
	when simnet.When
	sum  uint32
}

// nodeWork is what the messages of a node show of its work.
type nodeWork struct {
	occupied      bool // with a request, or with its start
	owesNew       bool // its next answer is taken to be for a new request
	hasBackground bool // it has sent a request while it was not occupied
	restarted     bool // by a fault
	restartedAt   kernel.Time
}

// newWork says what a message is to the triggers that wait for requests.
type newWork int

const (
	nothingNew newWork = iota
	newInForeground
	newInBackground
)

// connectionData is a message that can carry data of a connection. At most one of the results has bytes.
type connectionData interface {
	Request() []byte
	Response() []byte
}

func newRequests() *requests {
	return &requests{matched: map[seenRequest]kernel.Time{}, nodes: map[*kernel.Node]*nodeWork{}}
}

func (r *requests) of(n *kernel.Node) *nodeWork {
	if r.nodes[n] == nil {
		r.nodes[n] = &nodeWork{}
	}
	return r.nodes[n]
}

// observe notes what a node does with a message, and returns whether that is new work.
func (r *requests) observe(n *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) newWork {
	data, ok := m.Content.(connectionData)
	if !ok {
		return nothingNew
	}
	work, isNew, background := r.of(n), false, false
	if request := data.Request(); len(request) > 0 {
		isNew = r.isNew(seenRequest{n, n.Boot(), op, when, crc32.ChecksumIEEE(request)})
		if op == simnet.Receiving {
			work.occupied, work.owesNew = true, work.owesNew || isNew
		}
		background = !work.occupied
		work.hasBackground = work.hasBackground || background
	} else if op == simnet.Sending && len(data.Response()) > 0 {
		isNew = work.owesNew
		if when == simnet.After {
			work.occupied, work.owesNew = false, false
		}
	}
	switch {
	case !isNew:
		return nothingNew
	case background:
		return newInBackground
	}
	return newInForeground
}

// isNew reports whether a request has not matched lately, and remembers it.
func (r *requests) isNew(seen seenRequest) bool {
	now := seen.node.Sim().Now()
	if last, known := r.matched[seen]; known && now.Sub(last) < newAgain {
		return false
	}
	if len(r.matched) == maxRequests {
		clear(r.matched)
	}
	r.matched[seen] = now
	return true
}

// restart notes that a fault starts a node again.
func (r *requests) restart(n *kernel.Node) {
	work := r.of(n)
	work.occupied, work.owesNew = true, false
	work.restarted, work.restartedAt = true, n.Sim().Now()
}

// fits reports whether the current work on a node is of the sort that a fault waits for.
func (r *requests) fits(n *kernel.Node, f *Fault) bool {
	if r.current == nothingNew {
		return false
	}
	switch work := r.of(n); f.When.Message {
	case BackgroundRequest:
		return r.current == newInBackground || !work.hasBackground
	case RecoveryRequest:
		return work.restarted && work.restartedAt >= kernel.Time(f.At)
	}
	return true
}
