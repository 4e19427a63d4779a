package feed

import (
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

type socket struct {
	io.ReadCloser
	io.Writer
}

func TestRead(t *testing.T) {
	long := strings.Repeat("x", 300)
	for _, c := range []struct{ name, protocol, body, want, reply string }{
		{"lines", "application/x-ndjson", "{}\n\n[1]\r\ncut", "{}|[1]", ""},
		{"comments", "text/event-stream", ": ping\n\nretry: 5\n\ndata:a\n\n", "a", ""},
		{"fields", "text/event-stream; charset=utf-8", "\ufeffevent: e\r\ndata: a\rdata: b\r\n\r\ndata: cut\n", "e a\nb", ""},
		{"ping between fragments", "websocket", "\x01\x01a\x89\x01p\x80\x01b", "ab", "\x8a\x81\x00\x00\x00\x00p"},
		{"lengths", "websocket", "\x81\x7e\x01\x2c" + long + "\x82\x7f\x00\x00\x00\x00\x00\x00\x00\x01y", long + "|y", ""},
		{"joined events", "websocket", "\x81\x05{}\n[]\x81\x03{\n}", "{}|[]|{\n}", ""},
		{"close", "websocket", "\x88\x00\x81\x01a", "", "\x88\x80\x00\x00\x00\x00"},
		{"wrong length", "websocket", "\x81\x7f\xff\xff\xff\xff\xff\xff\xff\xffa", "", ""},
		{"too much", "text/plain", long + long + "\n", "", ""},
	} {
		var reply strings.Builder
		response := &http.Response{
			Header:  http.Header{"Content-Type": {c.protocol}},
			Body:    socket{io.NopCloser(strings.NewReader(c.body)), &reply},
			Request: &http.Request{Header: http.Header{}},
		}
		if c.protocol == "websocket" {
			response.Request.Header.Set("Upgrade", c.protocol)
		}
		var events []string
		err := Read(response, func(bytes int) bool { return bytes < 500 }, func(e Event) { events = append(events, e.String()) })
		if got := strings.Join(events, "|"); got != c.want || reply.String() != c.reply || err == nil {
			t.Errorf("%s: got %q with the reply %q and the error %v, want %q and %q", c.name, got, &reply, err, c.want, c.reply)
		}
	}
}

func TestHeartbeats(t *testing.T) {
	var events []Event
	for _, data := range []string{`{"done":50}`, `{"done":100}`, `{"id":"a1","is":"ping"}`, `{"id":"bc","is":"ping"}`} {
		events = append(events, Event{Data: []byte(data)})
	}
	patterns := Recurring(events, []time.Duration{1, 2, 30, 60}, 66)
	for data, want := range map[string]bool{
		`{"id":"xy","is":"ping"}`:    true,
		`{"id":"x7","is":"deleted"}`: false,
		`{"done":50}`:                false,
	} {
		if got := slices.ContainsFunc(patterns, func(p Pattern) bool { return p.Matches(Event{Data: []byte(data)}) }); got != want {
			t.Errorf("%s counts as a heartbeat: %v, want %v", data, got, want)
		}
	}
}

func TestWebSocketEndsCleanlyOnlyWithACloseFrame(t *testing.T) {
	for frames, want := range map[string]error{"\x81\x01a\x88\x00": io.EOF, "\x81\x01a": io.ErrUnexpectedEOF} {
		if err := readMessages(strings.NewReader(frames), io.Discard, func(Event) {}); !errors.Is(err, want) {
			t.Errorf("the frames %q end with %v, want %v", frames, err, want)
		}
	}
}
