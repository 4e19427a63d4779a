package engine

import (
	"context"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/feed"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// Stream is a subscriber. It adds a step that subscribes, and a read that shows its events. So the
// references and the judge need to know little more of it.
type Stream struct {
	step     int // the index of that step
	name     string
	isMerged bool

	// receive opens a connection, and passes on its events. It returns why the connection has ended.
	receive func(*connection) *answer

	subscriber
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
	return s.addStream(action{name: name, place: place}, func(conn *connection) *answer {
		emit := func(value any) {
			_, conn.hasProtobuf = value.(interface{ ProtoMessage() })
			if got := answerOf(value, nil); got.mistake != "" {
				conn.giveUp(got.mistake)
			} else if conn.count(len(got.Body)) {
				conn.emit(feed.Event{Data: got.Body})
			}
		}
		return s.callFunction(func(c *Call) (any, error) { return "", conn.unlessCleanEnd(f(c, emit)) }, conn.call)
	})
}

// Merged implements scenario.Stream.Merged.
func (s *Stream) Merged() { s.isMerged = true }

func (s *Scenario) addStream(a action, receive func(*connection) *answer) *Stream {
	stream := &Stream{step: len(s.steps), name: a.name, receive: receive}
	a.stream, a.do = stream, stream.subscribe
	s.addStep(a, "")
	s.addRead(action{name: a.name, place: a.place, stream: stream, do: stream.show})
	s.streams = append(s.streams, stream)
	return stream
}

// lastRequest returns the index of the last step that opens no stream.
func (s *Scenario) lastRequest() int {
	last := len(s.steps) - 1
	for s.steps[last].stream != nil {
		last--
	}
	return last
}

// receive is [Stream.receive] for an HTTP request.
func (r *request) receive(conn *connection) *answer {
	address, _ := r.address(conn.call)
	req, err := r.build(conn.call, address)
	if err != nil {
		return failed(judge.AnError, err.Error())
	}
	feed.Prepare(req, conn.lastID)
	response, err := roundTrip(conn.call, req)
	if err != nil {
		return failed(judge.NoAnswer, err.Error()).as(disconnected)
	}
	body := response.Body
	defer func() { _ = body.Close() }()
	defer context.AfterFunc(conn.call.Context, func() { _ = body.Close() })() // No context ends a WebSocket.
	if !feed.IsAccepted(response) {
		detail, _ := bodyOf(response)
		got := failed(statusText(response.StatusCode), string(detail)).as(classOfStatus(response.StatusCode))
		got.status, got.header = response.StatusCode, response.Header
		return got
	}
	conn.open()
	return answerOf("", conn.unlessCleanEnd(feed.Read(response, conn.count, conn.emit)))
}
