// Package feed reads the events of a stream over HTTP: server-sent events, lines of text, or the
// messages of a WebSocket. It also recognizes heartbeats.
package feed

import (
	"bufio"
	"errors"
	"io"
	"mime"
	"net/http"
	"strings"
)

// Event is one event or message.
type Event struct {
	Name, ID string // Only a server-sent event can have them.
	Data     []byte
}

func (e Event) String() string { return strings.TrimSpace(e.Name + " " + string(e.Data)) }

// eventStream is the media type of server-sent events. EventSource accepts no other type, and services rely on that.
const eventStream = "text/event-stream"

// Prepare adds the headers with which a request asks for a stream. lastID may be empty.
func Prepare(r *http.Request, lastID string) {
	add := func(name, value string) {
		if r.Header.Get(name) == "" && value != "" {
			r.Header.Set(name, value)
		}
	}
	r.Header.Del("Accept-Encoding") // net/http then undoes the compression.
	if isWebSocket(r) {
		add("Connection", "Upgrade")
		add("Sec-WebSocket-Version", "13")
		add("Sec-WebSocket-Key", handshakeKey())
		r.Header.Del("Sec-WebSocket-Extensions")
		return
	}
	add("Accept", eventStream)
	add("Last-Event-ID", lastID)
}

func isWebSocket(r *http.Request) bool { return r.Header.Get("Upgrade") != "" }

// IsAccepted reports whether a response begins the stream that its request has asked for.
func IsAccepted(r *http.Response) bool {
	if isWebSocket(r.Request) {
		_, isSocket := r.Body.(io.Writer)
		return r.StatusCode == http.StatusSwitchingProtocols && isSocket
	}
	return r.StatusCode/100 == 2
}

// Read passes the events of an accepted response to emit, until the stream ends. It asks allows
// before it takes more bytes. An event that is cut off is dropped. The error is [io.EOF] after a clean end.
func Read(r *http.Response, allows func(bytes int) bool, emit func(Event)) error {
	body := bufio.NewReader(limited{r.Body, allows})
	if socket, ok := r.Body.(io.Writer); ok && isWebSocket(r.Request) {
		return readMessages(body, socket, emit)
	}
	if mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); mediaType == eventStream {
		return readLines(body, (&eventParser{emit: emit}).addLine)
	}
	return readLines(body, func(line string) {
		if strings.TrimSpace(line) != "" {
			emit(Event{Data: []byte(line)})
		}
	})
}

var errTooMuch = errors.New("the stream has too much data")

type limited struct {
	io.Reader
	allows func(bytes int) bool
}

func (l limited) Read(b []byte) (int, error) {
	n, err := l.Reader.Read(b)
	if !l.allows(n) {
		return 0, errTooMuch
	}
	return n, err
}

// readLines takes lines that end with LF, CRLF or CR.
func readLines(r *bufio.Reader, add func(line string)) error {
	var line []byte
	for previous := byte(0); ; {
		b, err := r.ReadByte()
		switch {
		case err != nil:
			return err
		case b == '\n' && previous == '\r':
		case b == '\n', b == '\r':
			add(strings.TrimPrefix(string(line), "\ufeff"))
			line = line[:0]
		default:
			line = append(line, b)
		}
		previous = b
	}
}

// eventParser collects the fields of server-sent events.
type eventParser struct {
	emit func(Event)
	next Event
	data []string
}

func (p *eventParser) addLine(line string) {
	field, value, _ := strings.Cut(line, ":")
	value = strings.TrimPrefix(value, " ")
	switch {
	case line == "":
		if p.next.Data = []byte(strings.Join(p.data, "\n")); p.data != nil {
			p.emit(p.next)
		}
		p.next, p.data = Event{}, nil
	case field == "data":
		p.data = append(p.data, value)
	case field == "event":
		p.next.Name = value
	case field == "id":
		p.next.ID = value
	}
}
