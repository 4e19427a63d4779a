package stream

import (
	"io"

	"github.com/hmdsefi/faultline/kernel"
)

// ProcConn is a connection as a proc uses it: an [io.ReadWriteCloser] whose calls
// wait, so that bufio, encoding/binary, encoding/json and the like work on it. It has
// the rest of [Conn] too, deadlines among it. Make it with [Conn.In].
//
// A stream has no message boundaries. A read returns the available data, which can
// end at any byte, even within a number or a line. Use [io.ReadFull], a
// [bufio.Reader] or a decoder to read a whole message. Buffered readers and decoders
// read ahead, so use the same reader or decoder for the whole connection.
type ProcConn struct {
	*Conn
	proc *kernel.Proc
}

var _ io.ReadWriteCloser = ProcConn{}

// In returns a [ProcConn], whose reads and writes block the given proc. Several procs
// of the incarnation can each have their own ProcConn, such as a reader and a writer.
func (c *Conn) In(p *kernel.Proc) ProcConn { return ProcConn{c, p} }

// Read is [Conn.ReadWait]; with no room in b it returns 0 at once.
func (c ProcConn) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	return c.ReadWait(c.proc, b)
}

// Write is [Conn.WriteWait]: it writes all of b, or returns an error.
func (c ProcConn) Write(b []byte) (int, error) { return c.WriteWait(c.proc, b) }

// Close is [Conn.Close]. It always returns nil. Written data still arrives unless the connection
// fails later, so only a reply confirms delivery.
func (c ProcConn) Close() error {
	c.Conn.Close()
	return nil
}
