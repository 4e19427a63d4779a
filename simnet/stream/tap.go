package stream

import (
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Movement says what happens to the bytes of a [Transfer].
type Movement uint8

// The movements of bytes.
const (
	Written Movement = iota // the program writes them
	Arrived                 // they reach the machine, and wait for the program
	Read                    // the program reads them
)

// Transfer is a movement of bytes at one end of a connection.
type Transfer struct {
	Connection fact.Connection
	Node, Peer string
	Movement   Movement
	Data       []byte // it must not be kept or changed; see also [Streams.NoteEncrypted]
	Author            // of a write
}

// Author says where the bytes of a write come from.
type Author struct {
	Code   *kernel.Code    // has made them; may be nil
	CopyOf fact.Connection // from which the program has only copied them; zero if it has not
}

// SetAuthor tells [Streams.Tap] where the next writes come from. a may be nil.
func (c *Conn) SetAuthor(a *Author) { c.author = a }

// IsTapped reports whether [Streams.Tap] has been given a function.
func (s *Streams) IsTapped() bool { return s.tap != nil }

// Tap calls f for the bytes that programs write, receive and read, in place of an earlier function. It is for reports: f must not
// change the run.
func (s *Streams) Tap(f func(Transfer)) { s.tap = f }

func (c *Conn) tap(data []byte, m Movement) {
	if f := c.host.streams.tap; f != nil && len(data) > 0 {
		t := Transfer{Connection: c.ID(), Node: c.host.name, Peer: c.peer, Movement: m, Data: data}
		if c.author != nil {
			t.Author = *c.author
		}
		f(t)
	}
}

// IsOfConnection reports whether a message of the network is a segment of a connection, whose bytes [Streams.Tap] shows.
func IsOfConnection(message any) bool {
	_, ok := message.(*segment)
	return ok
}
