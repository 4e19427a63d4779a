package stream

// mishap is what faults do to one end of a connection.
type mishap struct {
	holds        int    // faults that keep its bytes from being sent
	isClogged    bool   // its send buffer counts as full
	deaf         bool   // bytes that arrive are acknowledged and dropped
	sendLimit    *int   // how many more bytes it writes before it breaks
	receiveLimit *int   // how many more bytes it receives before it breaks
	reply        []byte // what it reads after its sending has broken
	ended        bool   // it has broken
}

// Hold keeps what this end writes from being sent until release is called. The bytes are then sent even if the
// program has closed the connection meanwhile, like bytes that were delayed on their way.
func (c *Conn) Hold() (release func()) {
	c.mishap.holds++
	return func() {
		c.mishap.holds--
		c.pump()
	}
}

// Clog makes writes wait until release is called, as if the peer had stopped reading long ago and
// all buffers were full.
func (c *Conn) Clog() (release func()) {
	c.mishap.isClogged = true
	return func() {
		c.mishap.isClogged = false
		c.notify()
	}
}

// Deafen makes this end drop all bytes that arrive from now on. The connection stays open, and keepalive probes are
// answered.
func (c *Conn) Deafen() { c.mishap.deaf = true }

// BreakSending ends the connection when this end writes more than n further bytes. The peer reads those n bytes and
// then the end of the stream. This end reads reply, which may be empty, and then the end of the stream.
func (c *Conn) BreakSending(n int, reply []byte) { c.mishap.sendLimit, c.mishap.reply = &n, reply }

// BreakReceiving ends the connection when more than n further bytes arrive. This end reads those n bytes and then
// the end of the stream. The peer sees [Reset].
func (c *Conn) BreakReceiving(n int) { c.mishap.receiveLimit = &n }

// ResetAccepted resets the connections that other machines have dialed, and returns their number.
func (h *Host) ResetAccepted() (count int) {
	for _, c := range h.Conns() {
		if c.accepted && c.peer != h.name {
			c.abort(Reset, byFault)
			count++
		}
	}
	return count
}

// takeFrom subtracts n bytes from a limit, which may be nil. It returns how many of them are within the limit.
func takeFrom(limit *int, n int) int {
	if limit != nil {
		n = min(n, *limit)
		*limit -= n
	}
	return n
}

// breakSending is called when a write has exceeded the limit.
func (c *Conn) breakSending() {
	c.hangUp()
	c.in.bytes, c.mishap.ended = c.mishap.reply, true
}

// spoilReceived applies faults to the last n bytes that have arrived. It reports whether they have ended
// the connection.
func (c *Conn) spoilReceived(n int) (ended bool) {
	before := len(c.in.bytes) - n
	if c.mishap.deaf {
		c.in.bytes = c.in.bytes[:before]
		return false
	}
	kept := takeFrom(c.mishap.receiveLimit, n)
	if kept == n {
		return false
	}
	c.abort(Reset, byFault)
	c.in.bytes, c.mishap.ended = c.in.bytes[:before+kept], true
	return true
}
