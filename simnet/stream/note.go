package stream

import (
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/internal/exchange"
)

// reader reads what passes one end of a connection, for people who read the trace.
type reader struct {
	http   exchange.End
	other  exchange.Conversation
	sent   uint64         // messages so far
	lines  []string       // see Conn.SetCaller
	writer fact.Goroutine // see Conn.SetWriter
	task   fact.Task      // see Conn.SetTask
}

// note is a message that was found in the bytes of a write.
type note struct {
	at      uint64 // place of the write's first byte
	message fact.Message
}

// ID returns what identifies the connection in the facts of a trace. It is the same at both ends.
func (c *Conn) ID() fact.Connection {
	if c.accepted {
		return fact.Connection{Dialer: c.peer, Number: c.number}
	}
	return fact.Connection{Dialer: c.host.name, Number: c.number}
}

// SetCaller says which code makes the next writes, for the facts of the trace.
func (c *Conn) SetCaller(code *kernel.Code) {
	if c.reader == nil {
		return
	}
	c.reader.lines = nil
	for _, frame := range code.Stack {
		c.reader.lines = append(c.reader.lines, frame.String())
	}
}

// SetTask says which request the next writes serve, for the facts of the trace.
func (c *Conn) SetTask(task fact.Task) {
	if c.reader != nil {
		c.reader.task = task
	}
}

// SetWriter says which goroutine makes the next writes, for the facts of the trace.
func (c *Conn) SetWriter(g fact.Goroutine) {
	if c.reader != nil {
		c.reader.writer = g
	}
}

// sides returns which side of its connection this end is, and which side the other end is.
func (c *Conn) sides() (own, other exchange.Side) {
	if c.accepted {
		return exchange.Server, exchange.Client
	}
	return exchange.Client, exchange.Server
}

// noteSent looks for requests and responses in the next bytes that are written.
func (c *Conn) noteSent(b []byte) {
	if c.reader == nil {
		return
	}
	own, _ := c.sides()
	messages := c.reader.http.Sent(b)
	if others := c.reader.other.Add(own, b); len(messages) == 0 {
		messages = others
	}
	for _, m := range messages {
		c.reader.sent++
		m.Serial, m.Lines = c.reader.sent, c.reader.lines
		c.out.notes = append(c.out.notes, note{c.out.acked + uint64(len(c.out.bytes)), m})
	}
}

// noteReceived follows the next bytes that arrive, to know what this end will answer.
func (c *Conn) noteReceived(b []byte) {
	if c.reader == nil {
		return
	}
	_, other := c.sides()
	c.reader.http.Received(b)
	c.reader.other.Add(other, b)
}

// packetOf says what is in the bytes between two places.
func (c *Conn) packetOf(from, to uint64) *fact.Packet {
	p := &fact.Packet{Connection: c.ID(), Writer: c.reader.writer, For: c.reader.task}
	for _, n := range c.out.notes {
		if n.at >= from && n.at < to {
			p.Messages = append(p.Messages, n.message)
		}
	}
	if len(p.Messages) == 0 && !c.accepted {
		p.Lines = c.reader.lines
	}
	return p
}
