package scenario

import "github.com/hmdsefi/faultline/scenario/internal/script"

// Stream is a subscriber. It subscribes at its place among the steps, stays, and reconnects if its
// connection ends. While it stays connected, it must get the events of some serial run.
//
// The search lets the subscriber come, leave and reconnect during the steps. It also lets the
// subscriber stop reading, or stay idle for a long time. Heartbeats are recognized, and do not
// count as events.
type Stream struct {
	impl *script.Stream
}

// Stream adds a subscriber to server-sent events or to lines of text, such as JSON. With the header
// "Upgrade: websocket", it opens a WebSocket and takes each message as an event.
func (api *API) Stream(request string, headers ...string) *Stream {
	return &Stream{api.impl.Stream(request, headers...)}
}

// StreamFunc is one connection of a subscriber as Go code, such as a gRPC stream. It passes each
// event to emit, which takes the values that a [Func] may return.
//
// The function must return when the stream breaks, and when the call's context ends. It should dial
// a connection of its own and close that connection, so that the search can stall it. If the server
// finishes the stream cleanly, the function should return nil or [io.EOF].
type StreamFunc func(c *Call, emit func(event any)) error

// Stream adds a subscriber that is a Go function. Reports use its name.
func (s *Scenario) Stream(name string, f StreamFunc) *Stream {
	var impl script.StreamFunc
	if f != nil {
		impl = func(c *script.Call, emit func(any)) error { return f(callOf(c), emit) }
	}
	return &Stream{s.impl.Stream(name, impl)}
}

// Merged lets the service merge events, such as by sending only its latest state. Only the last
// event is compared then, and its lists may have further items.
func (s *Stream) Merged() *Stream {
	s.impl.Merged()
	return s
}
