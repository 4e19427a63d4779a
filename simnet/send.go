package simnet

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/internal/bitflip"
)

// A message goes from Port.Send through send, decide (in fate.go) and schedule to
// Fire (in deliver.go), which calls the receiver.

// send takes a message from the sender, decides its fate, and sends its copies on
// their way.
func (l *linkState) send(msg any) {
	n := l.net
	if l.version != n.version {
		l.refresh()
	}
	l.sent++
	l.stats.Sent++
	n.stats.Sent++
	d := n.allocDelivery()
	d.link, d.msg, d.number, d.copy = l, msg, l.sent, 0
	d.sent, d.event, d.boot = n.sim.Now(), n.sim.Event(), l.to.node.Boot()
	d.typ = n.types.of(msg)
	d.digest = n.types.digest(d.typ, msg)
	named := l.key ^ d.typ.key
	if d.typ.kinder {
		kind := n.types.kindOf(d.typ, msg)
		d.kind = kind.sym
		named ^= kind.key
	}
	d.key = n.namer.Next(named, d.sent)
	d.recordSend()
	if d.typ.readable {
		d.annotate()
	}
	if l.calm {
		l.schedule(d, 0)
		return
	}

	f := fate{drop: notDropped}
	l.decide(d, &f)
	if f.drop != notDropped {
		d.drop(f.drop)
		return
	}
	if f.bits > 0 {
		d.flipBits(int(f.bits))
	}
	if l.clogged {
		l.held = append(l.held, heldMessage{d, f})
		return
	}
	l.launch(d, &f)
}

// launch schedules the arrival of each copy of a message.
func (l *linkState) launch(d *delivery, f *fate) {
	if f.delay > 0 {
		l.stats.Delayed++
		l.net.stats.Delayed++
		d.recordDelay(f.delay, (*Effect).delays)
	}
	wait := f.hold + f.queued
	l.schedule(d, wait+f.delay)
	for i := range f.copies {
		l.duplicate(d, i+1, wait)
	}
	if f.late > 0 {
		l.duplicate(d, MaxCopies, wait+f.late)
	}
}

// duplicate schedules the arrival of an extra copy.
func (l *linkState) duplicate(d *delivery, number uint8, extra time.Duration) {
	l.stats.Duplicated++
	l.net.stats.Duplicated++
	c := l.net.allocDelivery()
	*c = *d
	c.copy = number
	c.recordDuplicate()
	l.schedule(c, extra)
}

// schedule draws when one copy arrives: after the latency of the link, its jitter,
// and what the copy is held up beyond them. The draws are keyed by message and
// copy, so they depend on no other message.
func (l *linkState) schedule(d *delivery, extra time.Duration) {
	sim, key := l.net.sim, d.copyKey()
	at := sim.Now().Add(l.set.Latency + l.set.drawJitter(sim.Again(l.latency), key) + extra)
	if extra > 0 {
		at = l.net.drained(at, extra)
	}
	if l.set.FIFO && at <= l.last {
		at = l.last.Add(1)
	}
	l.last = max(l.last, at)
	scope := kernel.AnyBoot
	if l.to.awake && d.typ.segment {
		scope = kernel.Device
	}
	sim.ScheduleKeyed(at, l.to.node, scope, uint32(l.order.At(key)>>32), d)
}

// drained returns when a copy arrives that would arrive at a time, of which extra
// is what it is held up; see [Network.DrainBy].
func (n *Network) drained(at kernel.Time, extra time.Duration) kernel.Time {
	if n.drainBy == 0 || at <= n.drainBy || n.sim.Now() >= n.drainBy {
		return at
	}
	return max(at.Add(-extra), n.drainBy)
}

// flipBits replaces the message by a copy in which bits are flipped. A message
// without bits stays as it is.
func (d *delivery) flipBits(bits int) {
	l := d.link
	n := l.net
	q := kernel.Seq{Stream: n.sim.Stream(l.name + "/corrupt").Derive("where"), N: d.key * MaxBits}
	flipped, ok := bitflip.Flip(d.msg, bits, q.Below)
	if !ok {
		return
	}
	d.msg, d.digest = flipped, n.types.digest(d.typ, flipped)
	l.stats.Corrupted++
	n.stats.Corrupted++
	d.recordCorrupt(bits)
}

// heldMessage is a message that waits for the end of a clog.
type heldMessage struct {
	delivery *delivery
	fate     fate
}

// releaseHeld sends on their way the messages that waited on links that are no
// longer clogged.
func (n *Network) releaseHeld() {
	for _, l := range n.links {
		if len(l.held) == 0 {
			continue
		}
		l.refresh()
		l.released = n.version
		if l.clogged {
			continue
		}
		held := l.held
		l.held = nil
		for _, h := range held {
			l.launch(h.delivery, &h.fate)
		}
	}
}
