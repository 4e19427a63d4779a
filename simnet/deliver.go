package simnet

import (
	"fmt"

	"github.com/hmdsefi/faultline/kernel"
)

// delivery is one copy of a message in transit: the event of its arrival.
type delivery struct {
	link   *linkState
	msg    any
	typ    *msgType
	kind   kernel.Sym // what the message calls itself, if typ.kinder
	number uint64     // of the message on its link, from 1
	key    uint64     // what is drawn for the message is drawn by this, see kernel.Namer
	copy   uint8      // 0 is the first
	digest uint64     // at the send
	sent   kernel.Time
	event  uint64 // in which it was sent
	boot   int    // of the receiver at the send
}

// copyKey is what the latency of one copy is drawn by.
func (d *delivery) copyKey() uint64 { return d.key<<4 | uint64(d.copy) }

// InOrder implements [kernel.Ordered]: messages of a FIFO link stay in order.
func (d *delivery) InOrder() bool { return d.link.set.FIFO }

// allocDelivery returns a delivery to fill in, every field, and free takes it back.
func (n *Network) allocDelivery() *delivery {
	if last := len(n.idle) - 1; last >= 0 {
		d := n.idle[last]
		n.idle = n.idle[:last]
		return d
	}
	return new(delivery)
}

func (d *delivery) free() {
	n := d.link.net
	d.msg = nil // the rest keeps nothing alive
	n.idle = append(n.idle, d)
}

// Fire delivers the message, or drops it when the receiver cannot take it.
func (d *delivery) Fire() {
	n, to := d.link.net, d.link.to
	switch {
	case to.transport != nil && d.typ.segment:
		d.deliverSegment()
	case to.node.State() != kernel.Up:
		d.drop(DropNodeDown)
	case n.dropStale && d.boot != to.node.Boot():
		d.drop(DropStale)
	case len(n.watchers) > 0:
		d.deliverWatched()
	default:
		d.deliver()
	}
}

// deliver calls the receiver, unless the message was changed since the send. It
// reports whether it did.
func (d *delivery) deliver() bool {
	l := d.link
	if d.typ.compared {
		if now := l.net.types.digest(d.typ, d.msg); now != d.digest {
			d.failChanged(now)
			return false
		}
	}
	d.arrived()
	if d.typ.readable {
		d.annotate()
	}
	msg := d.msg
	d.free() // the receiver can send with it
	l.to.node.Deliver(l.from.name, msg)
	return true
}

// deliverSegment hands a segment to the transport of the receiver's machine, which
// takes it also while the program is down.
func (d *delivery) deliverSegment() {
	l := d.link
	n, to := l.net, l.to
	var m Message
	watched := len(n.watchers) > 0 && to.node.State() == kernel.Up
	if watched {
		m = d.message()
	}
	if watched && !n.notify(to, Receiving, Before, m) || !to.transport.Powered() {
		d.drop(DropNodeDown)
		return
	}
	d.arrived()
	s := d.msg.(Segment)
	d.free()
	to.transport.Arrive(l.from.name, s)
	if watched {
		n.notify(to, Receiving, After, m)
	}
}

// arrived counts and records the arrival.
func (d *delivery) arrived() {
	d.link.stats.Delivered++
	d.link.net.stats.Delivered++
	d.recordDeliver()
}

// drop ends the way of the message.
func (d *delivery) drop(why Reason) {
	d.link.stats.Dropped[why]++
	d.link.net.stats.Dropped[why]++
	d.recordDrop(why)
	d.free()
}

// failChanged fails the run, because somebody changed the message after the send.
func (d *delivery) failChanged(now uint64) {
	l := d.link
	s := l.net.sim
	s.Fail(kernel.Failure{
		Kind:  kernel.KindMisuse,
		Check: "sent messages are not changed",
		Message: fmt.Sprintf("message %d from %s to %s (%s), sent at %v in event %d, was changed before it was delivered at %v in event %d: digest %016x when sent, %016x now; "+
			"a sent message is shared by sender and receivers: send a copy, or change a copy",
			d.number, l.from.name, l.to.name, d.typ.name, d.sent, d.event, s.Now(), s.Event(), d.digest, now),
	})
	d.drop(DropChanged)
}
