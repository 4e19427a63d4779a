package feed

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"unicode/utf8"
)

// This file is the half of RFC 6455 that a client needs if it only listens.

// handshakeKey returns 16 random bytes in base64. A service may name each connection by its key.
// The seed decides math/rand on the client's node. A draw from crypto/rand would change the service's own draws.
func handshakeKey() string {
	key := binary.BigEndian.AppendUint64(nil, rand.Uint64())
	return base64.StdEncoding.EncodeToString(binary.BigEndian.AppendUint64(key, rand.Uint64()))
}

// The parts of a frame's first two bytes.
const (
	finalBit, opcodeBits = 0x80, 0x0f
	maskBit, lengthBits  = 0x80, 0x7f

	opClose, opPing, opPong = 8, 9, 10

	twoByteLength, eightByteLength = 126, 127
)

// readMessages emits each whole message, and replies to pings and to a close.
func readMessages(r io.Reader, w io.Writer, emit func(Event)) error {
	var message []byte
	for {
		head, payload, err := readFrame(r)
		if errors.Is(err, io.EOF) {
			return io.ErrUnexpectedEOF // A WebSocket ends with a close frame.
		}
		if err != nil {
			return err
		}
		switch head & opcodeBits {
		case opClose:
			return cmp.Or(writeControl(w, opClose, payload), io.EOF)
		case opPing:
			if err := writeControl(w, opPong, payload); err != nil {
				return err
			}
		case opPong:
		default:
			if message = append(message, payload...); head&finalBit != 0 {
				emitMessage(message, emit)
				message = nil
			}
		}
	}
}

// emitMessage splits a text into its lines, because many servers join the events that have queued up.
func emitMessage(message []byte, emit func(Event)) {
	if json.Valid(message) || !utf8.Valid(message) {
		emit(Event{Data: message})
		return
	}
	for line := range bytes.Lines(message) {
		emit(Event{Data: bytes.TrimSuffix(line, []byte("\n"))})
	}
}

// readFrame returns the first byte and the payload of a frame.
func readFrame(r io.Reader) (head byte, payload []byte, err error) {
	var start [2]byte
	if _, err := io.ReadFull(r, start[:]); err != nil {
		return 0, nil, err
	}
	if start[1]&maskBit != 0 {
		return 0, nil, errors.New("the server has masked a WebSocket frame")
	}
	var length [8]byte
	switch short := start[1] & lengthBits; short {
	case twoByteLength:
		_, err = io.ReadFull(r, length[6:])
	case eightByteLength:
		_, err = io.ReadFull(r, length[:])
	default:
		length[7] = short
	}
	if err != nil {
		return 0, nil, err
	}
	var data bytes.Buffer // It grows with what arrives, because the length may be wrong.
	_, err = io.CopyN(&data, r, int64(min(binary.BigEndian.Uint64(length[:]), math.MaxInt64)))
	return start[0], data.Bytes(), err
}

// writeControl sends a control frame. A client must mask it, and a mask of zeros changes nothing.
func writeControl(w io.Writer, opcode byte, payload []byte) error {
	payload = payload[:min(len(payload), twoByteLength-1)]
	_, err := w.Write(append([]byte{finalBit | opcode, maskBit | byte(len(payload)), 0, 0, 0, 0}, payload...))
	return err
}
