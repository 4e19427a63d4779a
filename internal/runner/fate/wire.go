package fate

import (
	"bytes"
	"cmp"
	"reflect"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// wire is what a [Follower] knows of the network.
type wire struct {
	calls []run.Call // whose responses are wanted
	sends []send     // of servers, during those calls
	reads []read     // likewise
	feeds []*feed

	samples []run.Call // show which handlers serve such calls
	returns []handled  // of the handlers of both kinds of call

	roundTrips roundTrips

	requests map[int]channel // over which a call has last sent its value, by the call's ID
	senders  map[channel]*kernel.Code
	heard    map[string]moment // when each server has last read from another server

	arrived, read tails
	deliveries    map[channel]moment // the latest arrival on each connection

	showsValues bool // some value was seen as it spread between the servers
	hidesValues bool // some server has had a value that no message has shown
}

// channel is one direction of a connection, or else of a link.
type channel struct {
	connection fact.Connection // zero for messages and datagrams
	from, to   string
}

func (c channel) isConnection() bool { return c.connection != fact.Connection{} }

// send is a write of a server to the network.
type send struct {
	moment
	channel
	code    *kernel.Code // may be nil
	payload string       // the end of the bytes, without an HTTP header
	heard   moment       // when the server had last read from another server

	copyOf fact.Connection // see [stream.Author]
}

// read is a read of a node from the network.
type read struct {
	moment
	channel
}

// tailSize is more than the length of any pattern.
const tailSize = 64

func (f *Follower) watchWire() {
	w := &f.wire
	w.arrived, w.read, w.deliveries = tails{}, tails{}, map[channel]moment{}
	w.senders, w.heard = map[channel]*kernel.Code{}, map[string]moment{}
	w.requests = map[int]channel{}
	w.roundTrips = roundTrips{partial: map[channel][]byte{}, streams: map[streamID]*roundTrip{}}
	if streams := f.machines.Streams; streams != nil {
		streams.Tap(f.noteTransfer)
	}
	f.machines.Net.Watch(f.noteMessage)
}

// noteTransfer takes the bytes of a connection. A server has received what it has read, and not what has arrived, because a paused
// program has not seen what waits in its socket.
func (f *Follower) noteTransfer(t stream.Transfer) {
	in, out, isClient := channel{t.Connection, t.Peer, t.Node}, channel{t.Connection, t.Node, t.Peer}, f.isClient[t.Node]
	switch {
	case t.Movement == stream.Written && isClient:
		f.noteRequest(out, t.Data)
		f.noteFrames(out, t.Data)
	case t.Movement == stream.Written && t.Node != t.Peer:
		f.noteSend(out, t.Data, t.Author)
		f.noteFrames(out, t.Data)
	case t.Movement == stream.Arrived && !isClient && t.Node != t.Peer:
		at, has := f.now().atLatest(t.Node, "net/deliver"), f.wire.arrived.add(in, t.Data)
		f.wire.deliveries[in] = at
		f.active(func(v *value) {
			if has(v) {
				v.arrivals[in] = at
			}
		})
	case t.Movement == stream.Read:
		if f.noteRead(in); !isClient {
			f.watchHandlers(in)
			f.noteReceipt(in, f.wire.read.add(in, t.Data))
		}
	}
}

// tails has the last bytes of each connection, because a value can be split between two segments or two reads.
type tails map[channel][]byte

// add takes the next bytes of a connection. It returns a function that reports whether they have or complete a value.
func (all tails) add(c channel, next []byte) (has func(*value) bool) {
	tail := all[c]
	data := slices.Concat(tail, next)
	all[c] = bytes.Clone(data[max(len(data)-tailSize, 0):])
	return func(v *value) bool { return v.isIn(next) || v.isIn(data) && !v.isIn(tail) }
}

func (f *Follower) noteMessage(n *kernel.Node, op simnet.Operation, when simnet.When, m simnet.Message) {
	if when != simnet.Before || m.From == m.To || stream.IsOfConnection(m.Content) {
		return
	}
	c := channel{from: m.From, to: m.To}
	if f.isClient[n.Name()] {
		if op == simnet.Receiving {
			f.noteRead(c)
		}
		return
	}
	if data := appendTexts(nil, reflect.ValueOf(m.Content), 0); op == simnet.Sending {
		f.noteSend(c, data, stream.Author{})
	} else {
		f.noteReceipt(c, func(v *value) bool { return v.isIn(data) })
	}
}

func isDuring(call *run.Call, event uint64) bool {
	return call.Since <= event && event <= call.Return.Event
}

// isAwaited reports whether a client is making one of the wanted calls. An empty name stands for any client.
func (f *Follower) isAwaited(client string) bool {
	return slices.ContainsFunc(f.wire.calls, func(call run.Call) bool {
		return isDuring(&call, f.machines.Sim.Event()) && (client == "" || call.Process == client)
	})
}

func (f *Follower) noteRequest(c channel, data []byte) {
	for _, call := range f.wire.calls {
		if call.Process == c.from && call.Value != "" && isDuring(&call, f.machines.Sim.Event()) && bytes.Contains(data, []byte(call.Value)) {
			f.wire.requests[call.ID] = c
		}
	}
}

func (f *Follower) noteRead(c channel) {
	if f.isAwaited(c.to) || !f.isClient[c.to] && !f.isClient[c.from] && f.isAwaited("") {
		f.wire.reads = append(f.wire.reads, read{f.now(), c})
	}
}

// noteSend notes that a server sends some bytes. The author has no code if the sender runs on the simulator's stack.
func (f *Follower) noteSend(c channel, data []byte, author stream.Author) {
	code := author.Code
	f.noteNeighborsUse(c.from, data)
	f.noteService(c.from)
	isWanted, hasValue, feeds := f.isAwaited(""), false, f.feedsWith(c, data)
	f.active(func(v *value) { hasValue = hasValue || v.isIn(data) })
	if code == nil && (isWanted || hasValue || len(feeds) > 0) {
		code = callers()
	}
	if !isUsers(code) { // a library sends everything from one line
		code = nil
	}
	f.helpers.note(code)
	if hasValue {
		f.wire.senders[c] = code
	}
	f.noteFeeds(feeds, c, code)
	if !isWanted {
		return
	}
	if f.isAwaited(c.to) {
		f.searchAllDisks()
	}
	if _, body, ok := bytes.Cut(data, []byte("\r\n\r\n")); ok {
		data = body
	}
	payload := string(data[max(len(data)-tailSize, 0):])
	f.wire.sends = append(f.wire.sends, send{f.sending(c), c, code, payload, f.wire.heard[c.from], author.CopyOf})
}

// noteReceipt notes that a server reads some bytes or a message.
func (f *Follower) noteReceipt(c channel, has func(*value) bool) {
	// The record of a message comes next. Bytes have had theirs when they arrived.
	now := func(arrival moment) moment {
		at := f.now().atNext(c.to, "net/deliver")
		if c.isConnection() {
			at.anchor = arrival.anchor
		}
		return at
	}
	if !f.isClient[c.from] && c.from != c.to {
		f.wire.heard[c.to] = now(f.wire.deliveries[c])
		f.noteVisibility(c.to, has)
	}
	f.noteNeighborsArrival(c.to, has)
	f.active(func(v *value) {
		if has(v) {
			v.copiesAt(c.to).expect()
			v.addHolder(c.to)
			v.sightings = append(v.sightings, sighting{moment: now(v.arrivals[c]), kind: artifact.ValueReceived, node: c.to, from: c.from, code: f.wire.senders[c]})
		}
	})
}

// sending returns the moment at which a server is about to send.
func (f *Follower) sending(c channel) moment {
	attrs := []kernel.Attr{kernel.Str("to", c.to)}
	if c.isConnection() {
		attrs = append(attrs, kernel.Str("kind", "data"))
	}
	return f.now().atNext(c.from, "net/send", attrs...)
}

// noteVisibility takes a message between two servers. A value must show at two receivers, because a server may forward
// requests in plain text and still encrypt its replication.
func (f *Follower) noteVisibility(to string, has func(*value) bool) {
	if f.wire.showsValues {
		return
	}
	enough := min(2, len(f.violations[0].Servers)-1)
	for _, v := range slices.Concat(f.controls, f.values) {
		if !slices.Contains(v.receivers, to) && has(v) {
			v.receivers = append(v.receivers, to)
			f.wire.showsValues = f.wire.showsValues || len(v.receivers) >= enough
		}
	}
}

// appendTexts appends the strings and the bytes that a message has or points to.
func appendTexts(b []byte, v reflect.Value, depth int) []byte {
	const deepest = 12 // pointers can form a cycle
	if depth > deepest {
		return b
	}
	switch v.Kind() {
	case reflect.String:
		return append(append(b, v.String()...), 0)
	case reflect.Pointer, reflect.Interface:
		return appendTexts(b, v.Elem(), depth+1)
	case reflect.Struct:
		for _, field := range v.Fields() {
			b = appendTexts(b, field, depth+1)
		}
	case reflect.Map:
		for key, element := range v.Seq2() { //faultline:allow map-order only the presence of a value counts
			b = appendTexts(appendTexts(b, key, depth+1), element, depth+1)
		}
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
			return append(append(b, v.Bytes()...), 0)
		}
		for i := range v.Len() {
			b = appendTexts(b, v.Index(i), depth+1)
		}
	default:
	}
	return b
}

// callers returns the user's lines that have led to a call of a callback node.
func callers() *kernel.Code {
	var counters [32]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(1, counters[:])])
	code := &kernel.Code{IsUsers: true}
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if simgo.UnderTest(frame) {
			code.Stack = append(code.Stack, frameOf(frame))
		} else if len(code.Stack) > 0 {
			break
		}
	}
	return code
}

func frameOf(f runtime.Frame) kernel.Frame {
	name := failure.StableFunctions(f.Function)
	return kernel.Frame{Function: name[strings.LastIndex(name, ".")+1:], File: f.File, Line: f.Line}
}

// response is how the servers have responded to a call.
type response struct {
	send        // of the server that has made the response
	via  string // has passed it on to the client; may be empty
}

// responseTo returns the response that a call has got. ok is false if no server has sent one.
func (w *wire) responseTo(call *run.Call) (r response, ok bool) {
	if s, isFed := w.lastSendFor(call); isFed && call.IsDelivery {
		return response{send: s}, true
	}
	during := slices.DeleteFunc(slices.Clone(w.sends), func(s send) bool { return !isDuring(call, s.event) })
	candidates := slices.DeleteFunc(slices.Clone(during), func(s send) bool {
		return s.to != call.Process || w.lastRead(s, call.Return.Event) == 0 || !w.mayAnswer(s, call)
	})
	if ok = len(candidates) > 0; ok {
		r.send = slices.MaxFunc(candidates, func(a, b send) int { return slices.Compare(w.likelihood(a, call), w.likelihood(b, call)) })
		r.code = cmp.Or(w.handlerOf(r.send, call), r.code)
	}
	if original, isRelayed := last(during, func(s send) bool { return r.relays(s, during) && w.lastRead(s, r.event) > 0 }); ok && isRelayed {
		return response{original, r.from}, true
	}
	if original, isForwarded := w.forwarded(r.send, call); isForwarded {
		return response{original, r.from}, true
	}
	return r, ok
}

// mayAnswer reports whether a send can be the response to a call. A call that has failed may have had none, while its
// client got the responses to other calls.
func (w *wire) mayAnswer(s send, call *run.Call) bool {
	if call.Status == history.OK {
		return true
	}
	_, isRequestKnown := w.requests[call.ID]
	return !call.IsTimedOut && (!isRequestKnown || w.hasCarried(s, call))
}

// hasCarried reports whether a send uses the connection of a call's request.
func (w *wire) hasCarried(s send, call *run.Call) bool {
	return w.requests[call.ID] == channel{s.connection, s.to, s.from}
}

// lastRead returns the order of the last read from the channel of a send, between that send and some event. It is 0 without one.
func (w *wire) lastRead(s send, until uint64) int {
	r, _ := last(w.reads, func(r read) bool { return r.channel == s.channel && r.order > s.order && r.event <= until })
	return r.order
}

// likelihood ranks a send as the response to a call. A client makes several calls at once, its library may ask another
// server, and libraries also send acknowledgments and pings.
func (w *wire) likelihood(s send, call *run.Call) []int {
	score := func(holds bool) int {
		if holds {
			return 1
		}
		return 0
	}
	return []int{score(w.hasCarried(s, call)), score(s.from == call.Node), w.lastRead(s, call.Return.Event), score(isUsers(s.code)), s.order}
}

// relays reports whether a response repeats the response of another server, which it copies, or which the same function has asked for.
func (r send) relays(original send, all []send) bool {
	isAnswer := original.to == r.from && original.connection.Dialer == r.from
	if isAnswer && original.order < r.order && original.connection == r.copyOf {
		return true
	}
	if !isAnswer || original.order > r.order || original.payload != r.payload || !r.hasUnusedAnswer(all) {
		return false
	}
	isAsked := false
	for _, request := range all {
		if request.from != r.from || request.connection.Dialer != r.from || !shareFunction(request.code, r.code) {
			continue
		}
		if request.to != original.from { // it replicates, and its own response only looks like an acknowledgment
			return false
		}
		isAsked = isAsked || request.connection == original.connection
	}
	return isAsked
}

// hasUnusedAnswer reports whether the server of a response has got its payload from another server, and has not passed
// that answer to another client. Many requests have the same short answer.
func (r send) hasUnusedAnswer(all []send) bool {
	unused := 0
	for _, s := range all {
		switch isOfOwnCall := s.connection.Dialer == r.from; {
		case s.order >= r.order || s.payload != r.payload:
		case s.to == r.from && isOfOwnCall:
			unused++
		case s.from == r.from && !isOfOwnCall && s.channel != r.channel:
			unused = max(unused-1, 0)
		}
	}
	return unused > 0
}

func shareFunction(a, b *kernel.Code) bool {
	return isUsers(a) && isUsers(b) && slices.ContainsFunc(a.Stack, func(f kernel.Frame) bool { return f.Function == b.Stack[0].Function })
}

func isUsers(code *kernel.Code) bool { return code != nil && code.IsUsers && len(code.Stack) > 0 }

func last[T any](items []T, fits func(T) bool) (_ T, ok bool) {
	for _, item := range slices.Backward(items) {
		if fits(item) {
			return item, true
		}
	}
	return *new(T), false
}

func first[T any](items []T, fits func(T) bool) (_ T, ok bool) {
	if i := slices.IndexFunc(items, fits); i >= 0 {
		return items[i], true
	}
	return *new(T), false
}
