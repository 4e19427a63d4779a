// Package wire reads and writes as much of the client/server protocol of MySQL as a node needs to
// follow a session, and to run statements of its own.
package wire

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
)

// Packet is a message of the client or the server.
type Packet struct {
	Sequence byte
	Payload  []byte
}

const (
	headerSize = 4
	// maxFrame is the largest payload of a frame. A full frame continues in the next frame.
	maxFrame = 1<<24 - 1
)

// Cut removes the first packet from a buffer. It reports whether that packet is complete.
func Cut(buffer *[]byte) (Packet, bool) {
	var frames [][]byte
	for rest := *buffer; len(rest) >= headerSize; {
		size := int(binary.LittleEndian.Uint32(rest) & maxFrame)
		if len(rest) < headerSize+size {
			break
		}
		frames, rest = append(frames, rest[headerSize:headerSize+size]), rest[headerSize+size:]
		if size < maxFrame {
			p := Packet{Sequence: (*buffer)[3], Payload: slices.Concat(frames...)}
			*buffer = rest
			return p, true
		}
	}
	return Packet{}, false
}

// Append appends the frames of the packet to a buffer.
func (p Packet) Append(buffer []byte) []byte {
	for {
		size := min(len(p.Payload), maxFrame)
		buffer = binary.LittleEndian.AppendUint32(buffer, uint32(size)|uint32(p.Sequence)<<24)
		buffer = append(buffer, p.Payload[:size]...)
		if size < maxFrame {
			return buffer
		}
		p = Packet{p.Sequence + 1, p.Payload[size:]}
	}
}

// These are the first bytes of the server's packets.
const (
	headerOK     = 0x00
	headerUpload = 0xfb // the server asks for the file of LOAD DATA LOCAL
	headerEOF    = 0xfe
	headerError  = 0xff
)

func (p Packet) beginsWith(header byte) bool { return len(p.Payload) > 0 && p.Payload[0] == header }

// IsOK reports whether a packet that is not a row says that a request has succeeded.
func (p Packet) IsOK() bool { return p.beginsWith(headerOK) }

// isEOF reports whether a packet ends a list. A row with the same first byte is longer.
func (p Packet) isEOF() bool { return p.beginsWith(headerEOF) && len(p.Payload) < 9 }

// Query returns the packet that runs a statement.
func Query(sql string) Packet { return Packet{Payload: append([]byte{comQuery}, sql...)} }

// Error is an error that the server reports.
type Error struct {
	Number  int
	Message string
}

// These are numbers of errors.
const (
	DatabaseExists     = 1007
	TooManyConnections = 1040
	BadHandshake       = 1043
	SyntaxError        = 1064
	LockWaitTimeout    = 1205
	Deadlock           = 1213
)

func (e *Error) Error() string { return fmt.Sprintf("%s (error %d)", e.Message, e.Number) }

// Packet returns the error as the server sends it before a login.
func (e *Error) Packet(sequence byte) Packet {
	payload := binary.LittleEndian.AppendUint16([]byte{headerError}, uint16(e.Number))
	return Packet{sequence, append(payload, e.Message...)}
}

// Err returns the error in a packet of the server, or nil.
func (p Packet) Err() *Error {
	if !p.beginsWith(headerError) {
		return nil
	}
	r := reader{p.Payload[1:]}
	number := r.uint(2)
	if bytes.HasPrefix(r.rest, []byte("#")) {
		r.bytes(6) // the SQLSTATE
	}
	return &Error{int(number), string(r.rest)}
}

// reader reads the fields of a payload. The fields beyond its end are empty.
type reader struct{ rest []byte }

func (r *reader) bytes(n uint64) []byte {
	n = min(n, uint64(len(r.rest)))
	field := r.rest[:n]
	r.rest = r.rest[n:]
	return field
}

func (r *reader) uint(size uint64) (n uint64) {
	for i, b := range r.bytes(size) {
		n |= uint64(b) << (8 * i)
	}
	return n
}

// length reads a length-encoded integer.
func (r *reader) length() uint64 {
	switch first := r.uint(1); first {
	case 0xfc:
		return r.uint(2)
	case 0xfd:
		return r.uint(3)
	case 0xfe:
		return r.uint(8)
	default:
		return first
	}
}

// text reads a length-encoded string.
func (r *reader) text() []byte { return r.bytes(r.length()) }

// terminated reads a string that ends with a zero byte.
func (r *reader) terminated() string {
	field, rest, _ := bytes.Cut(r.rest, []byte{0})
	r.rest = rest
	return string(field)
}

// QuoteName returns a name as an identifier of SQL.
func QuoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// QuoteText returns text as a literal that means the same in every SQL mode.
func QuoteText(text string) string { return fmt.Sprintf("_utf8mb4 X'%x'", text) }
