package wire

import (
	"encoding/binary"
	"fmt"
)

// These are capabilities of a client or a server.
const (
	capWithDatabase     = 1 << 3
	capCompress         = 1 << 5
	capProtocol41       = 1 << 9
	capTLS              = 1 << 11
	capTransactions     = 1 << 13
	capSecureConnection = 1 << 15
	capMultiStatements  = 1 << 16
	capMultiResults     = 1 << 17
	capPluginAuth       = 1 << 19
	capAttributes       = 1 << 20
	capLongAuth         = 1 << 21
	capSessionTrack     = 1 << 23

	// offered are the capabilities that [Conversation] can follow. Those from capSessionTrack on change
	// the format of packets, and clients do without them.
	offered = (capSessionTrack - 1) &^ (capCompress | capTLS)
)

// Greeting is what the first packet of a server says.
type Greeting struct {
	ConnectionID int64
	plugin       string // the server's default method of authentication
}

// RewriteGreeting reads a greeting, and changes it in place. It removes the capabilities that are
// not offered. It also replaces the salt, which MariaDB derives from a memory address.
func RewriteGreeting(p Packet) Greeting {
	const salt = "saltsaltsalt"
	r := reader{p.Payload}
	restrict := func(mask uint16) {
		if field := r.bytes(2); len(field) == 2 {
			binary.LittleEndian.PutUint16(field, binary.LittleEndian.Uint16(field)&mask)
		}
	}
	r.terminated() // the versions of the protocol and the server
	id := r.uint(4)
	copy(r.bytes(8), salt)
	r.bytes(1)
	restrict(offered & 0xffff)
	r.bytes(3) // the collation and the status
	restrict(offered >> 16)
	r.bytes(1)         // the length of the salt
	clear(r.bytes(10)) // the capabilities that only MariaDB has
	copy(r.bytes(13), salt)
	return Greeting{ConnectionID: int64(id), plugin: r.terminated()}
}

// Login is a client's response to the greeting, without its credentials.
type Login struct {
	capabilities uint32
	maxPacket    uint32
	collation    byte
	database     string
}

// NewLogin returns the login of a client that can send scripts. The database may be empty.
func NewLogin(database string) Login {
	const utf8mb4 = 45
	return Login{
		capabilities: capProtocol41 | capTransactions | capMultiStatements | capMultiResults,
		maxPacket:    1 << 30,
		collation:    utf8mb4,
		database:     database,
	}
}

// ReadLogin reads the first packet of a client.
func ReadLogin(p Packet) (Login, *Error) {
	r := reader{p.Payload}
	l := Login{capabilities: uint32(r.uint(4)), maxPacket: uint32(r.uint(4)), collation: byte(r.uint(1))}
	r.bytes(23)
	if l.capabilities&capTLS != 0 {
		return l, &Error{BadHandshake, "Bad handshake: TLS is not simulated"}
	}
	if l.capabilities&capProtocol41 == 0 || len(r.rest) == 0 {
		return l, &Error{BadHandshake, "Bad handshake"}
	}
	r.terminated() // the user, whose password follows
	if l.capabilities&capLongAuth != 0 {
		r.text()
	} else {
		r.bytes(r.uint(1))
	}
	if l.capabilities&capWithDatabase != 0 {
		l.database = r.terminated()
	}
	return l, nil
}

// As returns the packet that logs in as a user without a password.
func (l Login) As(user string, g Greeting) Packet {
	capabilities := l.capabilities&offered&^capAttributes | capWithDatabase | capSecureConnection | capPluginAuth
	payload := binary.LittleEndian.AppendUint32(nil, capabilities)
	payload = binary.LittleEndian.AppendUint32(payload, l.maxPacket)
	payload = append(payload, l.collation)
	payload = append(payload, make([]byte, 23)...)
	return Packet{1, fmt.Appendf(payload, "%s\x00\x00%s\x00%s\x00", user, l.database, g.plugin)}
}
