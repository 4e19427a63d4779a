package stream

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Sockets are the sockets of a process, which decide who gets a connection or a datagram.
type Sockets interface {
	// Listener returns the listener for a dial of a service, or nil to refuse it.
	Listener(service, from, origin string) *Listener
	// Receive takes a datagram for a port, and reports whether a socket has that port. The data
	// must not be changed.
	Receive(port string, d Datagram) bool
	// Unreachable reports that a datagram from a local port reached a closed port on a node.
	Unreachable(local, node, port string)
}

// UseSockets gives the machine's dials and datagrams to the sockets of its running process. From
// then on its transport behaves like Linux's:
//
//   - Bytes that have arrived can be read after a connection has failed, and a reset does not
//     overtake the bytes that were sent before it.
//   - A dial fails after 127 s and unacknowledged data after 924 s, unless [Config.Timeout] is set.
//   - The machine answers while its process is paused.
//   - Segments are eleven times as large while the send buffer holds 32 KiB, as with segmentation offload, unless
//     [Config.Segment] is set.
//   - What it sends to itself bypasses the network and its faults, and takes 100 to 300 µs.
//
// The methods of s are also called while the process is paused.
func (h *Host) UseSockets(s Sockets) {
	h.sockets, h.linux = s, true
	h.port.ReceiveWhilePaused()
}

// Options are the settings of one socket. A field that is 0 keeps its default.
type Options struct {
	// SendBuffer and ReceiveBuffer take the place of [Config.Buffer], in bytes.
	SendBuffer, ReceiveBuffer int
	// UserTimeout is how long data or keepalive probes may stay unacknowledged before the connection
	// fails with [Timeout], as with TCP_USER_TIMEOUT.
	UserTimeout time.Duration
}

// ConnectWith is [Host.Connect] with options.
func (h *Host) ConnectWith(to, service, origin string, o Options) (*Conn, error) {
	return h.dial(to, service, origin, o, nil)
}

// SetOptions changes the settings of the connection.
func (c *Conn) SetOptions(o Options) {
	window, wasFull := c.window(), c.isFull()
	c.options = o
	if wasFull && !c.isFull() {
		c.notify()
	}
	if c.state == open && c.alive() && c.window() > window {
		c.acknowledge()
	}
}

// SetOptions sets the options of new connections, and how many of them wait for [Listener.Accept]
// at most. [Config.Backlog], if it is set, limits that number.
func (l *Listener) SetOptions(o Options, backlog int) {
	if limit := l.host.streams.given.Backlog; limit > 0 {
		backlog = min(backlog, limit)
	}
	l.options, l.backlog = o, backlog
}

// Waiting returns how many connections wait for [Listener.Accept].
func (l *Listener) Waiting() int { return len(l.queue) }

// Peek copies what [Conn.Read] would return next, and leaves it to be read.
func (c *Conn) Peek(b []byte) int { return copy(b, c.in.bytes) }

// IsClosed reports whether the program has closed this end.
func (c *Conn) IsClosed() bool { return c.closed }

// Buffered returns how many bytes wait to be read, and how many wait to be acknowledged.
func (c *Conn) Buffered() (unread, unacknowledged int) { return len(c.in.bytes), len(c.out.bytes) }

// Buffer returns [Config.Buffer], or its default.
func (h *Host) Buffer() int { return h.streams.cfg.Buffer }

func (c *Conn) sendBuffer() int {
	if c.mishap.isClogged {
		return len(c.out.bytes)
	}
	if size := c.options.SendBuffer; size > 0 {
		return size
	}
	return c.host.streams.cfg.Buffer
}

func (c *Conn) receiveBuffer() int {
	if size := c.options.ReceiveBuffer; size > 0 {
		return size
	}
	return c.host.streams.cfg.Buffer
}

// When Linux gives up, with its defaults of tcp_syn_retries and tcp_retries2.
const (
	linuxDialTimeout = 127 * time.Second
	linuxDataTimeout = 924 * time.Second
)

// timeLeft returns how much longer the connection waits for an answer.
func (c *Conn) timeLeft() time.Duration {
	limit := c.host.streams.cfg.Timeout
	switch {
	case c.options.UserTimeout > 0:
		return c.options.UserTimeout - c.now().Sub(c.stuck)
	case !c.host.linux || c.host.streams.given.Timeout > 0 || c.closed:
	case c.state == dialing:
		limit = linuxDialTimeout
	case c.state == open:
		limit = linuxDataTimeout
	}
	return limit - c.now().Sub(c.progress)
}

// SendDatagram sends data from a port of this machine to a port of another one, for [Sockets].
// The error says that there is no such machine.
func (h *Host) SendDatagram(from, to, port string, data []byte) error {
	if h.streams.of[to] == nil {
		return fmt.Errorf("stream: node %q sends to %q, which has no streams; attach it first", h.name, to)
	}
	h.transmit(to, &packet{From: from, To: port, Data: slices.Clone(data)})
	return nil
}

// loopback is the way of a machine to itself. It keeps messages in order.
type loopback struct {
	delays kernel.Seq
	last   kernel.Time   // when the last message arrives
	fixed  time.Duration // the delay of each message; 0 for random delays
	isWide bool          // see Host.WidenLoopback
}

// loopbackSegment is the size of the first segments of a connection on the loopback interface of Linux.
const loopbackSegment = 32 << 10

// WidenLoopback lets the machine's messages to itself be as large as on Linux, whatever [Config.Segment] says.
func (h *Host) WidenLoopback() { h.loopback.isWide = true }

// A connection with offloadBacklog bytes in its send buffer merges offloadFactor segments into one.
const offloadBacklog, offloadFactor = 32 << 10, 11

// segmentSize returns how many bytes one message of the connection carries at most.
func (c *Conn) segmentSize() int {
	switch streams := c.host.streams; {
	case c.host.loopback.isWide && c.Remote() == c.host.name:
		return loopbackSegment
	case c.host.linux && len(c.out.bytes) >= offloadBacklog && streams.given.Segment == 0:
		return offloadFactor * streams.cfg.Segment
	default:
		return streams.cfg.Segment
	}
}

// SetLoopbackDelay sets how long the next messages of the machine to itself take. 0 restores the default, which is
// random. It returns when the last message so far arrives.
func (h *Host) SetLoopbackDelay(d time.Duration) (last kernel.Time) {
	h.loopback.fixed = d
	return h.loopback.last
}

// loop delivers a message of the machine to itself.
func (h *Host) loop(deliver func()) {
	const least, spread = 100 * time.Microsecond, 200 * time.Microsecond
	sim, l := h.node.Sim(), &h.loopback
	if sim.Closed() || sim.Unwinding() {
		return
	}
	if l.last == 0 {
		l.delays.Stream = sim.Stream("stream/" + h.name + "/loopback")
	}
	delay := cmp.Or(l.fixed, least+time.Duration(l.delays.Below(uint64(spread))))
	l.last = max(sim.Now().Add(delay), l.last.Add(1))
	sim.Schedule(l.last, h.node, kernel.Device, kernel.Func(func() {
		if !h.off {
			deliver()
		}
	}))
}

// aborted is a connection that was reset with bytes on their way.
type aborted struct {
	identity
	sent uint64
}

// remember keeps how much a connection had sent, for the resets that answer its late segments.
func (h *Host) remember(c *Conn) {
	const most = 64
	if c.out.next > c.out.acked {
		h.aborted = append(h.aborted[max(len(h.aborted)-most, 0):], aborted{c.identity, c.out.next})
	}
}

// sentBy returns how much a connection had sent that is gone, or 0.
func (h *Host) sentBy(id identity) uint64 {
	for _, a := range h.aborted {
		if a.identity == id {
			return a.sent
		}
	}
	return 0
}

// awaitsBytes reports whether a reset has overtaken bytes, and has to wait for them. Links reorder
// far more than real networks do. The wait ends after [Config.Retransmit]: the bytes may be lost.
func (c *Conn) awaitsBytes(reset *segment) bool {
	if c.resetAt == 0 && c.host.linux && c.state == open && !c.closed && reset.Sent > c.in.received() {
		c.resetAt = reset.Sent
		c.after(c.host.streams.cfg.Retransmit, func() {
			if c.state != gone {
				c.reset()
			}
		})
	}
	return c.resetAt != 0
}
