package stream

import (
	"io"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// state is where an end of a connection is.
type state uint8

const (
	dialing   state = iota // the other end has not answered
	granting               // it was answered, and has not said that it knows
	open                   // bytes go both ways, as far as they have not ended
	lingering              // both directions have ended; late segments are answered
	gone                   // it has failed, or nobody remembers it
)

// Conn is one end of a connection. It belongs to the incarnation that dialed or accepted it, and a
// later incarnation cannot use it.
type Conn struct {
	identity
	host    *Host
	rank    uint64 // among the connections that its host has made
	service string
	origin  string // what the dialer calls its end
	boot    int
	token   uint64 // of this connection's segments; 0 while dialing
	state   state
	began   kernel.Time // the end, by a dial or the wish for one
	err     Error
	closed  bool // by its program: nobody reads any more
	ready   func()
	author  *Author // see SetAuthor; may be nil
	hasTLS  bool    // observers have seen a record of it
	dialed  func(c *Conn, err error)
	waiters []*kernel.Signal
	noticed bool   // an event that wakes the program is queued
	wake    func() // that event; nil before the first one

	out  sending
	in   receiving
	room uint64 // how many bytes the other end takes beyond out.acked

	options Options
	mishap  mishap
	resetAt uint64 // place at which a reset that came early takes effect, or 0

	keep          keeper
	reads, writes *deadline     // nil without one
	dialLimit     *kernel.Timer // nil without one

	reader *reader // of requests and responses, for the trace; nil without one

	draws kernel.Stream
	ties  uint64 // draws of places among events
	calls uint64 // draws of short reads and writes

	watching bool        // an event of check is queued
	since    kernel.Time // of the last progress, or of the last try
	try      int         // how often it was tried since
	progress kernel.Time // the last one
	stuck    kernel.Time // since when nothing was acknowledged that waits for it
	idle     bool        // nothing waits for it
}

// sending is what this end writes.
type sending struct {
	bytes []byte // from acked on
	acked uint64 // place up to which the other end has all
	next  uint64 // place of the next byte to send
	notes []note // that begin in bytes
	ends  bool   // it ends behind bytes
	ended bool   // the other end knows
	same  int    // acknowledgements of the same place in a row
	lost  uint64 // place up to which all is sent again, one segment for each answer
}

// end returns the place behind the last byte, and behind its end if it has one.
func (o *sending) end() uint64 {
	n := o.acked + uint64(len(o.bytes))
	if o.ends && !o.ended {
		n++
	}
	return n
}

// receiving is what this end reads.
type receiving struct {
	bytes []byte     // that nobody has read
	next  uint64     // place of the next byte to come
	early []*segment // that came before others, by place
	ended bool       // the other end has ended, and all has come
	shut  bool       // the other end knows of no room
	edge  uint64     // place up to which the other end was told to send
}

// received returns the place up to which all has come; the end counts as one byte.
func (in *receiving) received() uint64 {
	if in.ended {
		return in.next + 1
	}
	return in.next
}

// drop removes the first n bytes of a buffer. One that is empty then is used again.
func drop(b []byte, n int) []byte {
	if n == len(b) {
		return b[:0]
	}
	return b[n:]
}

func (c *Conn) now() kernel.Time { return c.host.node.Sim().Now() }

// alive reports whether the program of this end still runs.
func (c *Conn) alive() bool { return c.host.alive() && c.host.node.Boot() == c.boot }

// Read reads up to len(b) available bytes, often fewer, without waiting. It
// returns [io.EOF] after the peer's last byte, and [WouldBlock] if no data is
// available. It can also return [DeadlineExceeded] or the connection's error. A
// read can end at any byte, regardless of how the data was split into writes.
func (c *Conn) Read(b []byte) (int, error) {
	switch {
	case !c.alive() || c.closed:
		return 0, Closed
	case c.reads.late():
		return 0, DeadlineExceeded
	case len(c.in.bytes) > 0 && (c.err == 0 || c.host.linux):
		n := c.short("read", min(len(b), len(c.in.bytes)))
		copy(b, c.in.bytes[:n])
		c.observe(b[:n], Read)
		c.in.bytes = drop(c.in.bytes, n)
		if c.in.shut && c.err == 0 && c.window() >= uint64(min(c.host.streams.cfg.Segment, c.receiveBuffer()/2)) {
			c.acknowledge()
		}
		return n, nil
	case c.err != 0:
		return 0, c.err
	case c.in.ended:
		return 0, io.EOF
	}
	return 0, WouldBlock
}

// minSendMemory is how many bytes a send buffer grows at least, so that short writes share an allocation.
const minSendMemory = 1024

// Write buffers as much of b as fits, without waiting. A short write is not an
// error. Write returns [WouldBlock] while dialing or if the buffer is full. It can
// also return [DeadlineExceeded] or the connection's error.
func (c *Conn) Write(b []byte) (int, error) {
	switch {
	case !c.alive() || c.closed || c.out.ends:
		return 0, Closed
	case c.writes.late():
		return 0, DeadlineExceeded
	case c.err != 0:
		return 0, c.err
	case c.state == dialing:
		return 0, WouldBlock
	}
	room := c.sendBuffer() - len(c.out.bytes)
	if room <= 0 && len(b) > 0 {
		return 0, WouldBlock
	}
	n := c.short("write", min(len(b), room))
	sent := takeFrom(c.mishap.sendLimit, n)
	c.observe(b[:sent], Written)
	if n > cap(c.out.bytes)-len(c.out.bytes) {
		c.out.bytes = slices.Grow(c.out.bytes, max(n, len(c.out.bytes), minSendMemory))
	}
	c.out.bytes = append(c.out.bytes, b[:sent]...)
	if c.pump(); sent < n {
		c.breakSending()
	}
	return n, nil
}

// CloseWrite shuts down the writing side of the connection. It returns the connection's error, if any.
func (c *Conn) CloseWrite() error {
	switch {
	case !c.alive() || c.closed:
		return Closed
	case c.err != 0:
		return c.err
	}
	if !c.out.ends {
		c.out.ends = true
		c.record(c.host.streams.records.closeWrite)
		c.pump()
	}
	return nil
}

// Close ends both directions, after what was written. Reads and writes that wait
// return [Closed]. Closing again does nothing.
func (c *Conn) Close() {
	if c.closed || !c.alive() {
		return
	}
	c.closed = true
	c.relax()
	if c.err != 0 {
		return
	}
	if len(c.waiters) > 0 {
		c.notify()
	}
	c.leave(byProgram)
}

// leave is what a machine does for an end whose program is done with it.
func (c *Conn) leave(by cause) {
	if len(c.in.bytes) > 0 || c.state <= granting {
		c.abort(Closed, by)
		return
	}
	c.ending(c.host.streams.records.close, by)
	c.out.ends = true
	c.pump()
	c.settle()
}

// hangUp ends the connection in good order, although its program is not done with it.
func (c *Conn) hangUp() {
	switch {
	case c.state <= granting:
		c.abort(Reset, byFault)
	case c.state == open && !c.closed && c.err == 0:
		c.err, c.in.bytes = Reset, nil
		c.relax()
		c.leave(byFault)
		c.notify()
	}
}

// orphan is called when the program was killed.
func (c *Conn) orphan() {
	if c.state == gone || c.state == lingering || c.closed || c.err != 0 {
		return
	}
	c.closed = true
	c.leave(byKill)
}

// abort ends the connection with an error, and tells the other end.
func (c *Conn) abort(why Error, by cause) {
	if c.state == gone {
		return
	}
	if c.state != lingering {
		c.send(&segment{What: kindReset, Sent: c.out.next})
		c.host.remember(c)
	}
	c.vanish(why, by)
}

// vanish ends it without a word to the other end.
func (c *Conn) vanish(why Error, by cause) {
	if c.state == gone {
		return
	}
	c.failing(why, by)
	c.relax()
	c.state = gone
	if c.err == 0 {
		c.err = why
	}
	c.host.forget(c)
	c.notify()
}

// settle notes when both directions have ended. The end is remembered for a
// while: the other one may ask again.
func (c *Conn) settle() {
	if c.state != open || !c.in.ended || !c.out.ended {
		return
	}
	c.state = lingering
	c.after(c.host.streams.cfg.Timeout, func() {
		if c.state == lingering {
			c.state = gone
			c.host.forget(c)
		}
	})
}

// notify wakes the program.
func (c *Conn) notify() {
	if c.noticed || !c.alive() || c.ready == nil && c.dialed == nil && len(c.waiters) == 0 {
		return
	}
	c.noticed = true
	if c.wake == nil {
		c.wake = c.wakeProgram
	}
	c.later(c.wake)
}

func (c *Conn) wakeProgram() {
	c.noticed = false
	waiters := c.waiters
	c.waiters = nil
	for _, g := range waiters {
		g.Set()
	}
	switch done := c.dialed; {
	case done != nil && c.state != dialing:
		c.dialed = nil
		if c.err != 0 {
			done(nil, c.err)
			return
		}
		done(c, nil)
	case c.ready != nil:
		c.ready()
	}
}

// wait waits for the next notice; false says that the proc's time is over.
func (c *Conn) wait(p *kernel.Proc) bool {
	g := &kernel.Signal{}
	c.waiters = append(c.waiters, g)
	p.Wait(g)
	return g.IsSet()
}

// short draws how many of n bytes a call moves.
func (c *Conn) short(what string, n int) int {
	if n <= 1 || !c.host.hit(Short) {
		return n
	}
	c.calls++
	moved := 1 + int(c.draws.Derive("short").Below(c.calls, uint64(n)))
	if moved < n {
		c.record(c.host.streams.records.short, uint64(c.host.node.Sim().Sym(what)), uint64(moved), uint64(n))
	}
	return moved
}

// patience returns how long to wait for an answer by now.
func (c *Conn) patience() time.Duration {
	return c.host.streams.cfg.Retransmit << min(c.try, 4)
}
