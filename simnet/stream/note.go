package stream

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/simnet/internal/exchange"
)

// reader reads what passes one end of a connection, for people who read the trace.
type reader struct {
	http  exchange.End
	other exchange.Conversation
}

// note says what is in the bytes of one write.
type note struct {
	at      uint64 // place of the first byte
	http    string // requests or responses of HTTP
	content string // the body that follows them, or the messages of another protocol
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
	n := note{at: c.out.acked + uint64(len(c.out.bytes)), http: c.reader.http.Sent(b), content: c.reader.other.Add(own, b)}
	if n.http != "" {
		n.content = exchange.Body(b)
	}
	if n.http != "" || n.content != "" {
		c.out.notes = append(c.out.notes, n)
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

// notesIn returns the notes between two places, as one text of each sort.
func (o *sending) notesIn(from, to uint64) (http, content string) {
	var https, contents []string
	for _, n := range o.notes {
		if n.at >= from && n.at < to {
			https, contents = append(https, n.http), append(contents, n.content)
		}
	}
	join := func(texts []string) string {
		return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "; ")
	}
	return join(https), join(contents)
}
