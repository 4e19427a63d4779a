package stream

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// send sends a segment to the other end, with what this end has received.
func (c *Conn) send(s *segment) {
	s.Number, s.Accepted, s.Token = c.number, c.accepted, c.token
	s.Ack, s.Window = c.in.received(), c.window()
	c.in.shut, c.in.edge = s.Window == 0, c.in.next+s.Window
	c.host.transmit(c.peer, s)
}

// window returns how many more bytes this end takes. A buffer that shrinks takes what the
// other end was promised.
func (c *Conn) window() uint64 {
	return uint64(max(int64(c.receiveBuffer()-len(c.in.bytes)), int64(c.in.edge-c.in.next), 0))
}

func (c *Conn) acknowledge() { c.send(&segment{What: kindData}) }

// pump sends what may be sent.
func (c *Conn) pump() {
	if c.state != open {
		return
	}
	o := &c.out
	for o.next < o.end() && c.mishap.holds == 0 {
		size := c.emit(o.next, o.acked+c.room)
		if size == 0 {
			break
		}
		o.next += size
	}
	c.watch()
}

// emit sends the segment at a place, as far as limit, and returns how much of
// the direction it covers.
func (c *Conn) emit(at, limit uint64) uint64 {
	o := &c.out
	last := o.acked + uint64(len(o.bytes))
	to := min(at+uint64(c.segmentSize()), last, limit)
	s := &segment{What: kindData, Seq: at}
	size := uint64(0)
	if to > at {
		s.Data = slices.Clip(o.bytes[at-o.acked : to-o.acked])
		size = to - at
		if c.reader != nil {
			s.Carries = c.packetOf(at, to)
		}
	}
	if o.ends && at+size == last {
		s.End = true
		size++
	}
	if size > 0 {
		c.send(s)
	}
	return size
}

// watch makes sure that somebody looks after what has not been answered.
func (c *Conn) watch() {
	if c.idle {
		c.stuck = c.now()
	}
	if c.idle = !c.waits(); c.watching || c.idle {
		return
	}
	c.watching = true
	c.since, c.progress, c.try = c.now(), c.now(), 0
	c.checkAfter(c.patience())
}

// checkAfter calls check when d has passed, or when the user timeout has.
func (c *Conn) checkAfter(d time.Duration) {
	if c.options.UserTimeout > 0 {
		d = min(d, max(c.timeLeft(), 0))
	}
	c.after(d, c.check)
}

// waits reports whether an answer is to come.
func (c *Conn) waits() bool {
	return c.state <= granting || c.state == open && c.out.acked < c.out.end()
}

// check sends again what was not answered in time.
func (c *Conn) check() {
	c.watching = false
	switch {
	case !c.waits():
		return
	case c.timeLeft() <= 0:
		c.abort(Timeout, bySilence)
		return
	}
	if left := c.patience() - c.now().Sub(c.since); left > 0 {
		c.watching = true
		c.checkAfter(left)
		return
	}
	c.try++
	c.since = c.now()
	switch {
	case c.state == dialing:
		c.send(&segment{What: kindSyn, Service: c.service, Origin: c.origin})
	case c.state == granting:
		c.send(&segment{What: kindSynAck})
	case c.out.next > c.out.acked:
		c.out.lost = c.out.next
		c.emit(c.out.acked, c.out.next)
	default: // the other end has no room
		c.send(&segment{What: kindData, Probe: true})
	}
	c.watching = true
	c.checkAfter(c.patience())
}

// arrive takes a segment of the other end.
func (c *Conn) arrive(s *segment) {
	c.keep.heard, c.keep.asked = c.now(), 0
	switch {
	case s.What == kindSyn: // once more: the answer was lost
		if c.state == granting {
			c.send(&segment{What: kindSynAck})
		}
	case c.state == dialing:
		c.answered(s)
	case s.Token != c.token: // of a connection that one end has forgotten
		if s.What != kindReset {
			c.host.refuse(c.peer, s)
		}
	case s.What == kindReset:
		if !c.awaitsBytes(s) {
			c.reset()
		}
	case s.What == kindSynAck: // once more: it does not know that it is known
		c.acknowledge()
	default:
		if c.state == granting {
			if c.host.granted(c); c.state != open {
				return
			}
		}
		c.acked(s)
		c.take(s)
		if c.resetAt != 0 && c.state != gone && c.in.received() >= c.resetAt {
			c.reset()
		}
	}
}

// answered takes the answer to a dial.
func (c *Conn) answered(s *segment) {
	switch s.What {
	case kindReset:
		c.vanish(Refused, byPeer)
	case kindSynAck:
		c.token, c.state, c.room = s.Token, open, s.Window
		if c.dialLimit != nil {
			c.dialLimit.Stop()
		}
		c.record(c.host.streams.records.open, c.age())
		c.acknowledge()
		c.notify()
		c.pump()
	}
}

// reset takes the word that the other end knows of no connection. Once both
// directions have ended that is no failure.
func (c *Conn) reset() {
	if c.state == lingering {
		c.state = gone
		c.host.forget(c)
		return
	}
	c.vanish(Reset, byPeer)
}

// acked takes what a segment says about the other direction.
func (c *Conn) acked(s *segment) {
	o := &c.out
	c.progress = c.now()
	switch {
	case s.Ack > o.acked && s.Ack <= o.next:
		n, wasFull := min(s.Ack-o.acked, uint64(len(o.bytes))), c.isFull()
		o.bytes = o.bytes[n:] // segments in transit share these bytes, so their memory is not used again
		o.ended = o.ended || s.Ack-o.acked > n
		o.acked = s.Ack
		for len(o.notes) > 0 && o.notes[0].at < o.acked {
			o.notes = o.notes[1:]
		}
		c.room = s.Window
		o.same = 0
		c.try, c.since, c.stuck = 0, c.now(), c.now()
		if o.acked < o.lost { // all that was sent before the silence may be lost
			c.emit(o.acked, o.lost)
		}
		if wasFull || !c.host.linux { // Linux wakes only a writer that may wait
			c.notify()
		}
	case s.Ack == o.acked && s.Window > c.room:
		c.room = s.Window
	case s.Ack == o.acked && len(s.Data) == 0 && !s.End && o.next > o.acked:
		if o.same++; o.same == 3 {
			c.emit(o.acked, o.next)
		}
	}
	c.pump()
	c.settle()
}

// take takes the bytes of a segment.
func (c *Conn) take(s *segment) {
	if len(s.Data) == 0 && !s.End {
		if s.Probe {
			c.acknowledge()
		}
		return
	}
	if (c.closed || c.err != 0) && len(s.Data) > 0 && s.Seq+uint64(len(s.Data)) > c.in.next {
		c.abort(Closed, byBytes) // nobody will read it
		return
	}
	before := len(c.in.bytes)
	if c.store(s); c.spoilReceived(len(c.in.bytes) - before) {
		return
	}
	c.acknowledge()
	c.notify()
	c.settle()
}

// store puts the bytes of a segment, and of those that came too early, in their
// place.
func (c *Conn) store(s *segment) {
	in := &c.in
	if len(in.early) == 0 && s.Seq <= in.next {
		c.join(s) // as nearly always
		return
	}
	at, _ := slices.BinarySearchFunc(in.early, s.Seq, func(e *segment, seq uint64) int { return cmp.Compare(e.Seq, seq) })
	in.early = slices.Insert(in.early, at, s)
	for len(in.early) > 0 && in.early[0].Seq <= in.next {
		e := in.early[0]
		in.early = in.early[1:]
		c.join(e)
	}
	if most := 2 * max(c.receiveBuffer(), c.host.streams.cfg.Buffer) / c.host.streams.cfg.Segment; len(in.early) > max(most, 16) {
		in.early = in.early[:max(most, 16)]
	}
}

// join appends the bytes of a segment that begins at or before the next place.
func (c *Conn) join(s *segment) {
	in := &c.in
	if behind := in.next - s.Seq; behind < uint64(len(s.Data)) {
		n := min(uint64(len(s.Data))-behind, c.window())
		c.observe(s.Data[behind:behind+n], Arrived)
		in.bytes = append(in.bytes, s.Data[behind:behind+n]...)
		in.next += n
		if behind+n < uint64(len(s.Data)) {
			return // no room for the rest; it is sent again
		}
	}
	if s.End && s.Seq+uint64(len(s.Data)) == in.next {
		in.ended = true
	}
}

var _ kernel.Lifecycle = (*Host)(nil)
