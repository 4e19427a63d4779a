package etcdraft

import (
	"encoding/binary"
	"fmt"
)

// The first byte of an entry of the log says what it asks for.
const (
	commandWrite = 1 + iota // apply the payload
	commandRead             // query with the payload, at this place of the log
)

// Command is the content of a normal entry of the log: a request of a client.
type Command struct {
	Client uint64 // number of the session, from 1
	Seq    uint64 // number of the request in the session, from 1
	Read   bool   // a query, else a command that changes the state
	Data   []byte // what the state machine is given
}

// encode returns the data of the entry.
func (c *Command) encode() []byte {
	b := append(make([]byte, 0, 1+2*binary.MaxVarintLen64+len(c.Data)), commandWrite)
	if c.Read {
		b[0] = commandRead
	}
	b = binary.AppendUvarint(b, c.Client)
	b = binary.AppendUvarint(b, c.Seq)
	return append(b, c.Data...)
}

// decodeCommand reads the data of an entry.
func decodeCommand(b []byte) (Command, error) {
	if len(b) == 0 || b[0] != commandWrite && b[0] != commandRead {
		return Command{}, fmt.Errorf("an entry of the log holds %x, which is no command", b)
	}
	client, n := binary.Uvarint(b[1:])
	seq, m := binary.Uvarint(b[1+max(n, 0):])
	if n <= 0 || m <= 0 {
		return Command{}, fmt.Errorf("an entry of the log holds %x, which is no command", b)
	}
	return Command{Client: client, Seq: seq, Read: b[0] == commandRead, Data: b[1+n+m:]}, nil
}
