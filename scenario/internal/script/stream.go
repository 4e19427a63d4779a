package script

import (
	"context"
	"net/http"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// Stream is a subscriber. It adds a step that subscribes, and a read that shows its events. So the
// references and the judge need to know little more of it.
type Stream struct {
	Step     int // the index of that step
	Name     string
	IsMerged bool

	// receive opens a connection, and passes on its events. It returns why the connection has ended.
	receive func(*Connection) *Answer
}

// StreamFunc is one connection of a subscriber as Go code.
type StreamFunc func(c *Call, emit func(any)) error

// Stream implements scenario.API.Stream.
func (api *API) Stream(request string, headers ...string) *Stream {
	r := api.newRequest(callerPlace(), request, "", headers)
	if protocol := r.header.Get("Upgrade"); protocol != "" && !strings.EqualFold(protocol, "websocket") {
		api.of.mistake(r.place, "%s cannot upgrade to %q; write \"Upgrade: websocket\", or give Scenario.Stream a function",
			request, protocol)
	}
	return api.of.addStream(r.action(), r.receive)
}

// Stream implements scenario.Scenario.Stream.
func (s *Scenario) Stream(name string, f StreamFunc) *Stream {
	place := callerPlace()
	if name == "" || f == nil {
		s.mistake(place, "a stream needs a name and a function")
	}
	return s.addStream(Action{Name: name, Place: place}, func(conn *Connection) *Answer {
		emit := func(value any) {
			_, conn.HasProtobuf = value.(interface{ ProtoMessage() })
			if got := answerOf(value, nil); got.Mistake != "" {
				conn.GiveUp(got.Mistake)
			} else if conn.count(len(got.Body)) {
				conn.emit(feed.Event{Data: got.Body})
			}
		}
		return s.callFunction(func(c *Call) (any, error) { return "", conn.unlessCleanEnd(f(c, emit)) }, conn.Call)
	})
}

// Merged implements scenario.Stream.Merged.
func (s *Stream) Merged() { s.IsMerged = true }

func (s *Scenario) addStream(a Action, receive func(*Connection) *Answer) *Stream {
	stream := &Stream{Step: len(s.Steps), Name: a.Name, receive: receive}
	a.Stream, a.Subscribes = stream, true
	s.addStep(a, "")
	s.addRead(Action{Name: a.Name, Place: a.Place, Stream: stream})
	s.Streams = append(s.Streams, stream)
	return stream
}

// LastRequest returns the index of the last step that opens no stream.
func (s *Scenario) LastRequest() int {
	last := len(s.Steps) - 1
	for s.Steps[last].Stream != nil {
		last--
	}
	return last
}

// receive is [Stream.receive] for an HTTP request.
func (r *request) receive(conn *Connection) *Answer {
	response, failure := r.subscribe(conn, "")
	if failure == nil && response.StatusCode == http.StatusNotAcceptable && r.header["Accept"] == nil {
		_ = response.Body.Close() // The stream has another format than server-sent events, such as lines of JSON.
		response, failure = r.subscribe(conn, "*/*")
	}
	if failure != nil {
		return failure
	}
	conn.Call.record.receive(response.StatusCode, response.Header, nil)
	body := response.Body
	defer func() { _ = body.Close() }()
	defer context.AfterFunc(conn.Call.Context, func() { _ = body.Close() })() // No context ends a WebSocket.
	if !feed.IsAccepted(response) {
		detail, _ := readBody(response.Header, response.Body)
		got := Failed(StatusText(response.StatusCode), string(detail)).as(classOfStatus(response.StatusCode))
		got.Status, got.Header = response.StatusCode, response.Header
		return got
	}
	conn.open()
	return answerOf("", conn.unlessCleanEnd(feed.Read(response, conn.count, conn.emit)))
}

// subscribe sends the request of a connection. accept replaces the usual header Accept, unless it is empty.
func (r *request) subscribe(conn *Connection, accept string) (_ *http.Response, failure *Answer) {
	address, _ := r.address(conn.Call)
	req, err := r.build(conn.Call, address)
	if err != nil {
		return nil, Failed(judge.AnError, err.Error())
	}
	if accept != "" {
		req.Header.Set("Accept", accept)
	}
	feed.Prepare(req, conn.lastID)
	response, err := roundTrip(conn.Call, req)
	if err != nil {
		return nil, Failed(judge.NoAnswer, err.Error()).as(disconnected)
	}
	return response, nil
}
