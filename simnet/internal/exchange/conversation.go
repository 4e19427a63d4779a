package exchange

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"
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
	read(from Side, b []byte) (text string, size int)
}

// maxUnread is the size of the largest message that is followed.
const maxUnread = 1 << 20

// Add is given all bytes of both sides, in order. It returns the messages that are complete with them,
// separated by "; ". A request is like "LLEN tasks", and its reply like "LLEN tasks → 3". What a server
// sends unasked has nothing before the arrow.
func (c *Conversation) Add(from Side, b []byte) string {
	if c.unknown {
		return ""
	}
	c.unread[from] = append(c.unread[from], b...)
	rest := c.unread[from]
	if c.protocol == nil {
		c.protocol, c.unknown = detect(from, rest)
	}
	var texts []string
	for c.protocol != nil && len(rest) > 0 {
		text, size := c.protocol.read(from, rest)
		if size <= 0 {
			c.unknown = size < 0
			break
		}
		if rest = rest[size:]; text != "" {
			texts = append(texts, text)
		}
	}
	if c.unread[from] = rest; c.unknown || len(rest) > maxUnread {
		*c = Conversation{unknown: true}
	}
	return strings.Join(texts, "; ")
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

// phrase makes a text short, and frees it of the separators of [Conversation.Add].
func phrase(text string) string {
	text = strings.Join(strings.Fields(Shorten(text, MaxText)), " ")
	return strings.ReplaceAll(strings.ReplaceAll(text, "; ", ", "), "→", "->")
}

// replyTo describes a reply. The request is empty if there was none.
func replyTo(request, reply string) string {
	return strings.TrimSpace(request + " → " + phrase(reply))
}

// lines is a protocol of which only its lines are known. They are told in quotes. The first line of the
// server after a line of the client counts as the reply.
type lines struct{ asked string }

func (l *lines) read(from Side, b []byte) (text string, size int) {
	line, size := cutLine(b)
	if strings.TrimSpace(line) == "" || !isText(line) {
		return "", size
	}
	if line = `"` + Shorten(strings.TrimSpace(line), maxBody) + `"`; from == Client {
		l.asked = phrase(line)
		return l.asked, size
	}
	text, l.asked = replyTo(l.asked, line), ""
	return text, size
}
