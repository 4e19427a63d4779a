package exchange

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// Conversation follows one end of a connection that does not speak HTTP. It understands Redis, SMTP, and
// other protocols that are lines of text. The first line on the connection decides which. The zero value
// is ready to use.
type Conversation struct {
	protocol protocol  // nil before the first line
	unknown  bool      // the bytes cannot be understood
	unread   [2][]byte // of the client and of the server: the beginning of a message
}

// Side is one end of a connection.
type Side int

// The sides.
const (
	Client Side = iota // it has dialed
	Server
)

// protocol describes the messages of a connection.
type protocol interface {
	// read describes the first message in b, and returns its size. The size is 0 if the message is not
	// complete, and negative if it is malformed. The text is empty for a message that is not worth telling.
	read(from Side, b []byte) (m fact.Message, size int)
}

// maxUnread is the size of the largest message that is followed.
const maxUnread = 1 << 20

// Add is given all bytes of both sides, in order. It returns the messages that are complete with them.
func (c *Conversation) Add(from Side, b []byte) (messages []fact.Message) {
	if c.unknown {
		return nil
	}
	c.unread[from] = append(c.unread[from], b...)
	rest := c.unread[from]
	if c.protocol == nil {
		c.protocol, c.unknown = detect(from, rest)
	}
	for c.protocol != nil && len(rest) > 0 {
		m, size := c.protocol.read(from, rest)
		if size <= 0 {
			c.unknown = size < 0
			break
		}
		if rest = rest[size:]; m.Text != "" {
			messages = append(messages, m)
		}
	}
	if c.unread[from] = rest; c.unknown || len(rest) > maxUnread {
		*c = Conversation{unknown: true}
	}
	return messages
}

// detect returns the protocol that begins with b. Both results are zero if it needs more bytes.
func detect(from Side, b []byte) (p protocol, unknown bool) {
	line, size := cutLine(b)
	switch {
	case size == 0:
		return nil, bytes.ContainsFunc(b, func(r rune) bool { return r != '\r' && isControl(r) })
	case !isText(line), strings.Contains(line, " HTTP/"):
		return nil, true
	case from == Client && strings.HasPrefix(line, "*"):
		return &redis{}, false
	case from == Server && strings.HasPrefix(line, "220"):
		return &smtp{}, false
	}
	return &lines{}, false
}

// cutLine returns the first line of b, and its size with the line break. The size is 0 if there is none.
func cutLine(b []byte) (line string, size int) {
	end := bytes.IndexByte(b, '\n')
	if end < 0 {
		return "", 0
	}
	return string(bytes.TrimSuffix(b[:end], []byte("\r"))), end + 1
}

func isControl(r rune) bool { return unicode.IsControl(r) && r != '\t' }

func isText(s string) bool { return utf8.ValidString(s) && !strings.ContainsFunc(s, isControl) }

// phrase makes a text one short line.
func phrase(text string) string { return strings.Join(strings.Fields(Shorten(text, MaxText)), " ") }

// queue has the requests that have no reply, in a protocol that replies in order.
type queue struct {
	requests []fact.Message
	count    uint64 // of all requests so far
}

func (q *queue) push(kind fact.MessageKind, text string) fact.Message {
	q.count++
	m := fact.Message{Kind: kind, Exchange: q.count, Text: phrase(text)}
	q.requests = append(q.requests, m)
	return m
}

// pop removes and returns the oldest request. The result is zero if there is none.
func (q *queue) pop() (m fact.Message) {
	if len(q.requests) > 0 {
		m, q.requests = q.requests[0], q.requests[1:]
	}
	return m
}

// lines is a protocol of which only its lines are known. They are told in quotes. The first line of the
// server after a line of the client counts as the reply.
type lines struct{ asked queue }

func (l *lines) read(from Side, b []byte) (m fact.Message, size int) {
	line, size := cutLine(b)
	if strings.TrimSpace(line) == "" || !isText(line) {
		return m, size
	}
	last := l.asked.pop()
	if line = `"` + Shorten(strings.TrimSpace(line), maxBody) + `"`; from == Client {
		return l.asked.push(fact.Line, line), size
	}
	return responseTo(last, phrase(line)), size
}
