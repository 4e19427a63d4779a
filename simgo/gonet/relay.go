//go:build linux && (amd64 || arm64)

package gonet

import (
	"net"
	"strconv"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// A connection within a node has no call sites. It can lead to a relay, such as that of Command.Forward, whose calls
// to other nodes belong to the lines at the other end. So the writer hands its work to the reader, and the dialer
// hands its work to the goroutine that accepts.

// relayPort is a port at which a node has a relay.
type relayPort struct {
	node *kernel.Node
	port string
}

// NoteRelay says that a node passes the connections to one of its addresses on to another address. An HTTP request
// to the first address then counts as a call to the node behind it.
func (n *Net) NoteRelay(node *kernel.Node, from, to string) {
	if n.relays == nil {
		n.relays = map[relayPort]string{}
	}
	_, port, _ := net.SplitHostPort(from)
	n.relays[relayPort{node, port}], _, _ = net.SplitHostPort(to)
}

// peerAt returns the node that serves an address for a caller, or nil.
func (n *Net) peerAt(caller *kernel.Node, hostAndPort string) *kernel.Node {
	host, port, _ := net.SplitHostPort(hostAndPort) // no node has the empty name
	peer := n.nodeOfHost(caller, host)
	if behind, ok := n.relays[relayPort{peer, port}]; ok && peer == caller {
		return n.nodeOfHost(caller, behind)
	}
	return peer
}

// innerCall identifies the latest dial, request or answer on a connection within a node.
type innerCall struct {
	origin string // of the connection
	op     string
}

// handedWork says for which lines, and for whom, a call within a node is made.
type handedWork struct {
	lines  simgo.Work
	author simgo.Author
}

func (d *dialog) handOver(op string) {
	program := d.process().Program()
	work := program.FinishWork()
	if !work.IsUsers() {
		return
	}
	if d.owner.handed == nil {
		d.owner.handed = map[innerCall]handedWork{}
	}
	author := simgo.Author{Goroutine: program.Actor(), Task: program.Task()}
	d.owner.handed[innerCall{d.socket.conn.Origin(), op}] = handedWork{work, author}
}

func (d *dialog) takeOver(op string) {
	call := innerCall{d.socket.conn.Origin(), op}
	if work, ok := d.owner.handed[call]; ok {
		d.process().Program().TakeOver(work.lines)
		if op == kernel.OpRequest && d.isAtRelay() {
			d.process().Program().RelayFor(work.author)
		}
		delete(d.owner.handed, call)
	}
}

// isAtRelay reports whether a relay has accepted the connection. Any other server works for itself.
func (d *dialog) isAtRelay() bool {
	port := strconv.Itoa(int(d.socket.here.Port()))
	_, ok := d.owner.net.relays[relayPort{d.process().Node, port}]
	return ok
}

// otherOp returns the operation of the writes at the other end.
func (d *dialog) otherOp() string {
	if d.op == kernel.OpRequest {
		return kernel.OpAnswer
	}
	return kernel.OpRequest
}
