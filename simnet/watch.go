package simnet

import "github.com/hmdsefi/faultline/kernel"

// Operation is what a node does with a message.
type Operation uint8

const (
	// Sending means that the node gives a message to the network.
	Sending Operation = iota
	// Receiving means that a message is delivered to the node's program, or a [Segment] to its transport.
	Receiving
)

// When says whether a [Watcher] is called before or after an operation.
type When uint8

const (
	// Before the operation. A node that the watcher crashes does not perform it.
	Before When = iota
	// After the operation.
	After
)

// Message describes a message to a [Watcher].
type Message struct {
	From, To string // the nodes
	Name     string // its Kinder word, or its Go type without the package
	Content  any    // the message; it must not be changed
}

// Watcher is called on the simulator's stack at each operation of a running node. It
// may crash the node. See [Network.Watch].
type Watcher func(n *kernel.Node, op Operation, when When, m Message)

// Watch calls f before and after every message is sent and delivered. Call it before
// the run. One call is missing: after a clog that held messages ends, f is not called
// before sends on that link until an effect begins or ends or a setting changes.
func (n *Network) Watch(f Watcher) {
	if !n.sim.Unwinding() {
		n.watchers = append(n.watchers, f)
	}
}

// notify calls the watchers, and reports whether the node still runs as it did.
func (n *Network) notify(at *Port, op Operation, when When, m Message) bool {
	boot := at.node.Boot()
	for _, f := range n.watchers {
		if at.node.State() == kernel.Up && at.node.Boot() == boot {
			f(at.node, op, when, m)
		}
	}
	return at.node.State() == kernel.Up && at.node.Boot() == boot
}

// sendWatched is send between two calls of the watchers. A machine whose program is
// not up sends unwatched.
func (l *linkState) sendWatched(msg any) {
	n := l.net
	if l.from.node.State() != kernel.Up {
		l.send(msg)
		return
	}
	m := Message{l.from.name, l.to.name, n.types.of(msg).label(msg), msg}
	silent := l.released == n.version // see Watch; recorded seeds depend on it, because these calls trigger faults
	if silent || n.notify(l.from, Sending, Before, m) {
		l.send(msg)
		n.notify(l.from, Sending, After, m)
	}
}

// deliverWatched is deliver between two calls of the watchers. The receiver must be
// up.
func (d *delivery) deliverWatched() {
	n, to, m := d.link.net, d.link.to, d.message()
	if !n.notify(to, Receiving, Before, m) {
		d.drop(DropNodeDown)
		return
	}
	if d.deliver() {
		n.notify(to, Receiving, After, m)
	}
}

func (d *delivery) message() Message {
	return Message{d.link.from.name, d.link.to.name, d.typ.label(d.msg), d.msg}
}
