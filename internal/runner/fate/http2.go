package fate

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// A server that forwards a call of gRPC encodes the request and the response again, and sends them from goroutines that all calls
// share. So neither the bytes of a send nor its line show that. This file compares the bodies on the streams of HTTP/2.

const (
	preface         = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderSize = 9

	dataFrame, headersFrame = 0, 1
	endsStream              = 1 // a flag
)

// roundTrips is what a [Follower] knows of HTTP/2.
type roundTrips struct {
	partial map[channel][]byte // the incomplete frame in each direction of a connection; other protocols have no entry
	streams map[streamID]*roundTrip
	begun   []*roundTrip // during the wanted calls
}

type streamID struct {
	connection fact.Connection
	number     uint32
}

// roundTrip is a request with its response.
type roundTrip struct {
	channel                                     // of the request
	bodies   struct{ request, response uint32 } // checksums
	asked    moment
	answered send // has ended the response; zero before that
}

// noteFrames takes the bytes that a node has written to a connection, after [Follower.noteSend] has.
func (f *Follower) noteFrames(c channel, data []byte) {
	all := &f.wire.roundTrips
	partial, isHTTP2 := all.partial[c]
	if !isHTTP2 {
		if data, isHTTP2 = firstFrames(data); !isHTTP2 {
			return
		}
	}
	data = append(partial, data...)
	for len(data) >= frameHeaderSize {
		size := frameHeaderSize + int(binary.BigEndian.Uint32(data)>>8)
		if len(data) < size {
			break
		}
		f.noteFrame(c, data[:size])
		data = data[size:]
	}
	all.partial[c] = data
}

// firstFrames returns the frames of a write with which one side begins HTTP/2. A handshake of TLS may come before that write.
func firstFrames(data []byte) (frames []byte, ok bool) {
	const settings = "\x04\x00\x00\x00\x00\x00" // the type, the flags and the stream of a server's first frame
	frames, isClient := bytes.CutPrefix(data, []byte(preface))
	return frames, isClient || len(data) >= frameHeaderSize && string(data[3:frameHeaderSize]) == settings
}

func (f *Follower) noteFrame(c channel, frame []byte) {
	all, isRequest := &f.wire.roundTrips, c.from == c.connection.Dialer
	kind, isLast, id := frame[3], frame[4]&endsStream != 0, streamID{c.connection, binary.BigEndian.Uint32(frame[5:])}
	if kind == headersFrame && isRequest && all.streams[id] == nil && f.isAwaited("") {
		all.streams[id] = &roundTrip{channel: c, asked: f.now()}
		all.begun = append(all.begun, all.streams[id])
	}
	trip := all.streams[id]
	if trip == nil || kind != dataFrame && kind != headersFrame {
		return
	}
	sum := &trip.bodies.response
	if isRequest {
		sum = &trip.bodies.request
	}
	if kind == dataFrame {
		*sum += checksum(frame[frameHeaderSize:])
	}
	if isLast && !isRequest && f.isAwaited("") && len(f.wire.sends) > 0 {
		trip.answered = f.wire.sends[len(f.wire.sends)-1]
	}
}

// checksum ignores the order of the bytes, because each encoding of a message can have the entries of a map in another order.
func checksum(data []byte) (sum uint32) {
	for _, b := range data {
		sum += crc32.IEEETable[b] + 1
	}
	return sum
}

// isForwardedOn reports whether a server may pass the calls of clients on over a channel.
func (all *roundTrips) isForwardedOn(c channel) bool {
	_, isHTTP2 := all.partial[c]
	return isHTTP2 && c.from == c.connection.Dialer
}

// forwarded returns the response of another server, if a server has passed the request of a call on to it, and has passed its
// response back. Both are unchanged then.
func (w *wire) forwarded(r send, call *run.Call) (original send, ok bool) {
	outer, ok := last(w.roundTrips.begun, func(t *roundTrip) bool {
		return t.answered.channel == r.channel && isDuring(call, t.asked.event) && isDuring(call, t.answered.event)
	})
	if !ok {
		return send{}, false
	}
	inner, ok := last(w.roundTrips.begun, func(t *roundTrip) bool {
		isWithin := outer.asked.order < t.asked.order && t.answered.order < outer.answered.order
		return isWithin && t.answered.to == r.from && t.bodies == outer.bodies && w.lastRead(t.answered, outer.answered.event) > 0
	})
	if !ok || w.isReplicated(outer, inner) {
		return send{}, false
	}
	own := w.handlerOf(outer.answered, call)
	isSameMethod := func(code *kernel.Code) bool { return own == nil || handlerName(code) == handlerName(own) }
	mayHaveServed := func(h handled) bool {
		return h.request.channel == inner.channel && inner.asked.order < h.order && h.order < inner.answered.order && isSameMethod(h.code)
	}
	if own != nil && !slices.ContainsFunc(w.returns, mayHaveServed) { // it has called another method
		return send{}, false
	}
	original = inner.answered
	if code := w.handlerOf(original, call); code != nil && isSameMethod(code) {
		original.code = code
	}
	return original, true
}

// isReplicated reports whether a server has sent a request to a further server too. Its own response then only
// looks like an acknowledgment.
func (w *wire) isReplicated(outer, inner *roundTrip) bool {
	return slices.ContainsFunc(w.roundTrips.begun, func(t *roundTrip) bool {
		isWithin := outer.asked.order < t.asked.order && t.asked.order < outer.answered.order
		return isWithin && t.from == inner.from && t.to != inner.to && t.bodies.request == outer.bodies.request
	})
}
