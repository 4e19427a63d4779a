// Package exchange reads the requests and responses that pass on a connection, for people who read a
// trace: [End] those of HTTP, and [Conversation] those of other protocols. It changes nothing, and what it does not understand it skips.
package exchange

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// MaxText is how many bytes of a request or a response are kept.
const MaxText = 160

// End follows one end of a connection. The zero value is ready to use.
type End struct {
	asked          fact.Message      // the request of the other end that has no response; of HTTP/1
	sent, received uint64            // bytes so far; the place at which a request of HTTP/1 begins identifies it
	streams        map[uint32]string // requests of the other end without a response; of HTTP/2
	in, out        frames
}

// Sent is given all bytes that this end sends, in order. It returns the requests and responses that begin in them.
func (e *End) Sent(b []byte) []fact.Message {
	if e.out.begin(b) {
		return e.told(e.out.read(b))
	}
	m := fact.Message{Kind: fact.Request, Exchange: e.sent + 1, Text: request(b)}
	e.sent += uint64(len(b))
	if status := response(b); isFinal(status) {
		m, e.asked = responseTo(e.asked, status), fact.Message{}
	}
	if m.Text == "" {
		return nil
	}
	m.HTTP, m.Body = true, Body(b)
	if m.Kind == fact.Request {
		m.Access = httpAccess(m.Text)
	}
	return []fact.Message{m}
}

// isFinal reports whether a status answers its request, which "100 Continue" does not.
func isFinal(status string) bool {
	return status != "" && (status[0] != '1' || strings.HasPrefix(status, "101"))
}

// told tells messages of HTTP/2 that this end sends.
func (e *End) told(list []message) (messages []fact.Message) {
	for _, m := range list {
		told := fact.Message{Kind: fact.Request, HTTP: true, Exchange: uint64(m.stream), Text: m.request()}
		if isFinal(m.status()) {
			told.Kind, told.Text, told.Asked = fact.Response, m.status(), e.streams[m.stream]
		} else {
			told.Access = httpAccess(told.Text)
		}
		if told.Text != "" {
			messages = append(messages, told)
		}
		if m.ends {
			delete(e.streams, m.stream)
		}
	}
	return messages
}

// responseTo returns the response to a request, which is zero if there was none.
func responseTo(request fact.Message, text string) fact.Message {
	return fact.Message{Kind: fact.Response, Exchange: request.Exchange, Text: text, Asked: request.Text}
}

// Words describes messages for people, such as "200 OK to GET /accounts/alice" or "LLEN tasks → 3".
func Words(messages ...fact.Message) string {
	var texts []string
	for _, m := range messages {
		switch {
		case m.Kind == fact.Response && !m.HTTP:
			m.Text = strings.TrimSpace(m.Asked + " → " + m.Text)
		case m.Asked != "":
			m.Text += " to " + m.Asked
		}
		texts = append(texts, m.Text)
	}
	return strings.Join(texts, "; ")
}

// Received is given all bytes that this end receives, in order.
func (e *End) Received(b []byte) {
	if e.in.begin(b) {
		for _, m := range e.in.read(b) {
			if r := m.request(); r != "" {
				if e.streams == nil {
					e.streams = map[uint32]string{}
				}
				e.streams[m.stream] = r
			}
		}
		return
	}
	if r := request(b); r != "" {
		e.asked = fact.Message{Exchange: e.received + 1, Text: r}
	}
	e.received += uint64(len(b))
}

// methods are those of requests.
var methods = [][]byte{
	[]byte("GET "), []byte("POST "), []byte("PUT "), []byte("DELETE "), []byte("PATCH "), []byte("HEAD "), []byte("OPTIONS "), []byte("CONNECT "),
}

// request returns the method and the path of a request of HTTP/1 that begins with b. A
// client writes each request on its own, so none begins in the middle.
func request(b []byte) string {
	for _, m := range methods {
		if !bytes.HasPrefix(b, m) {
			continue
		}
		line, _, _ := bytes.Cut(b, []byte("\r\n"))
		if path, version, whole := bytes.Cut(line[len(m):], []byte(" ")); whole && bytes.HasPrefix(version, []byte("HTTP/1.")) || len(b) > MaxText && !whole {
			return Shorten(string(m)+string(path), MaxText)
		}
	}
	return ""
}

// response returns the status of a response of HTTP/1 that begins with b.
func response(b []byte) string {
	line, _, whole := bytes.Cut(b, []byte("\r\n"))
	version, status, _ := bytes.Cut(line, []byte(" "))
	if !whole || !bytes.HasPrefix(version, []byte("HTTP/1.")) {
		return ""
	}
	return Shorten(string(bytes.TrimSpace(status)), MaxText)
}

// maxBody is how many bytes of a body are kept.
const maxBody = 80

// Body returns the beginning of the body of an HTTP/1 message that begins with b, in one line. It returns
// "" for a body that is not in b, is no text, is a page, or comes in chunks.
func Body(b []byte) string {
	head, body, _ := bytes.Cut(b, []byte("\r\n\r\n"))
	if !bytes.Contains(bytes.ToLower(head), []byte("\r\ncontent-length:")) || bytes.HasPrefix(body, []byte("<")) {
		return ""
	}
	text := strings.Join(strings.Fields(string(body[:min(len(body), 4*maxBody)])), " ")
	if text = Shorten(text, maxBody); !isText(text) {
		return ""
	}
	return text
}

// Shorten cuts a text to most bytes, in whole characters, and marks the cut with "…".
func Shorten(s string, most int) string {
	if len(s) <= most {
		return s
	}
	end := most
	for end > 0 && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + "…"
}
