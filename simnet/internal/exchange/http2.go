package exchange

import (
	"bytes"
	"encoding/binary"
	"strings"
)

const preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

// The frames of HTTP/2 that matter here, and their flags.
const (
	headersFrame      = 1
	settingsFrame     = 4
	continuationFrame = 9

	endStream  = 0x1
	endHeaders = 0x4
	padded     = 0x8
	priority   = 0x20

	frameHead = 9       // bytes
	maxBlock  = 1 << 16 // bytes of headers that are followed
)

// frames reads the frames of one direction of a connection.
type frames struct {
	begun   bool   // the first bytes have come
	http2   bool   // and they were of HTTP/2
	rest    []byte // of a frame that is not complete
	skip    int    // bytes of a frame that does not matter
	block   []byte // headers that go on in the next frame
	ends    bool   // nothing follows the block on its stream
	headers hpackDecoder
}

// message is the headers or the trailers of a request or a response.
type message struct {
	stream uint32
	fields map[string]string
	ends   bool // nothing follows on the stream
}

// begin looks at the first bytes, and reports whether the direction is of HTTP/2.
func (f *frames) begin(b []byte) bool {
	if !f.begun && len(b) > 0 {
		f.begun = true
		f.http2 = bytes.HasPrefix(b, []byte(preface)) ||
			len(b) >= frameHead && b[0] == 0 && b[3] == settingsFrame && b[4] == 0 && binary.BigEndian.Uint32(b[5:]) == 0
	}
	return f.http2
}

// read takes the next bytes, and returns the messages that are complete with them.
func (f *frames) read(b []byte) (list []message) {
	b = bytes.TrimPrefix(b, []byte(preface))
	if f.skip >= len(b) {
		f.skip -= len(b)
		return nil
	}
	f.rest = append(f.rest, b[f.skip:]...)
	f.skip = 0
	for f.http2 && len(f.rest) >= frameHead {
		size, kind := int(f.rest[0])<<16|int(f.rest[1])<<8|int(f.rest[2]), f.rest[3]
		end := frameHead + size
		switch matters := kind == headersFrame || kind == continuationFrame; {
		case matters && size > maxBlock:
			f.http2 = false // later headers cannot be understood
			return list
		case matters && len(f.rest) < end:
			return list
		case matters:
			if m, ok := f.take(kind, f.rest[4], binary.BigEndian.Uint32(f.rest[5:])&(1<<31-1), f.rest[frameHead:end]); ok {
				list = append(list, m)
			}
		case len(f.rest) < end:
			f.skip, f.rest = end-len(f.rest), nil
			return list
		}
		f.rest = f.rest[end:]
	}
	return list
}

// take takes a frame with headers. ok is false until they are complete.
func (f *frames) take(kind, flags byte, stream uint32, b []byte) (m message, ok bool) {
	if kind == headersFrame {
		f.block, f.ends = nil, flags&endStream != 0
		pad := 0
		if flags&padded != 0 && len(b) > 0 {
			pad, b = int(b[0]), b[1:]
		}
		if flags&priority != 0 {
			b = b[min(5, len(b)):]
		}
		b = b[:max(len(b)-pad, 0)]
	}
	f.block = append(f.block, b...)
	if flags&endHeaders == 0 {
		return m, false
	}
	fields, ok := f.headers.decode(f.block)
	f.block = nil
	if !ok {
		f.http2 = false
		return m, false
	}
	m = message{stream, map[string]string{}, f.ends}
	for _, x := range fields {
		m.fields[x.name] = x.value
	}
	return m, true
}

// request returns the method and the path, or "" if the message is no request.
func (m *message) request() string {
	if m.fields[":method"] == "" {
		return ""
	}
	return Shorten(m.fields[":method"]+" "+m.fields[":path"], MaxText)
}

// status returns the status of a response. That of gRPC comes last; until then there is none.
func (m *message) status() string {
	if status := m.fields["grpc-status"]; status != "" {
		return Shorten(strings.TrimSpace("gRPC status "+status+" "+m.fields["grpc-message"]), MaxText)
	}
	if strings.HasPrefix(m.fields["content-type"], "application/grpc") {
		return ""
	}
	return m.fields[":status"]
}
