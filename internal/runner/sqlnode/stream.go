package sqlnode

import (
	"errors"

	"github.com/hmdsefi/faultline/simnet/stream"
)

// Receive appends the bytes that have arrived on a connection. isAtEnd says that no more will come.
func Receive(conn *stream.Conn, in []byte) (_ []byte, isAtEnd bool) {
	var buffer [4096]byte
	for {
		n, err := conn.Read(buffer[:])
		in = append(in, buffer[:n]...)
		if err != nil {
			return in, !errors.Is(err, stream.WouldBlock)
		}
	}
}

// Send writes as much as a connection takes, and returns the rest. A broken connection takes all.
func Send(conn *stream.Conn, out []byte) (rest []byte) {
	for len(out) > 0 {
		n, err := conn.Write(out)
		if errors.Is(err, stream.WouldBlock) {
			break
		}
		if err != nil {
			return nil
		}
		out = out[n:]
	}
	return out
}
