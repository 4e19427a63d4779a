package stream

import (
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Transfer is a read or a write of a program at one end of a connection.
type Transfer struct {
	Connection fact.Connection
	Node, Peer string
	IsWrite    bool
	Data       []byte       // it must not be kept or changed
	Code       *kernel.Code // of a write, see [Conn.SetCaller]; may be nil
}

// Tap calls f for the bytes that programs read and write, in place of an earlier function. It is for reports: f must not
// change the run.
func (s *Streams) Tap(f func(Transfer)) { s.tap = f }

func (c *Conn) tap(data []byte, isWrite bool) {
	if f := c.host.streams.tap; f != nil && len(data) > 0 {
		f(Transfer{Connection: c.ID(), Node: c.host.name, Peer: c.peer, IsWrite: isWrite, Data: data, Code: c.caller})
	}
}

// IsOfConnection reports whether a message of the network is a segment of a connection, whose bytes [Streams.Tap] shows.
func IsOfConnection(message any) bool {
	_, ok := message.(*segment)
	return ok
}
