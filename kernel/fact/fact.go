// Package fact declares what the simulator knows about a record beyond its hashed attributes, such as the request
// that a response answers. Stories and the debugger read these values, so they need not parse sentences.
//
// A fact is an annotation whose text is JSON. It changes neither the run nor its hash.
package fact

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Key names an attribute that holds a T.
type Key[T any] string

const prefix = "fact."

// The facts, with the records that have them.
const (
	// Sent is what a packet with data carries. It is on net/send.
	Sent Key[Packet] = prefix + "packet"
	// Via is the connection of a SQL statement, or of a call that a fault strikes. It is on sql/statement and fault/fire.
	Via Key[Connection] = prefix + "connection"
	// Fault is the ID of the fault that has dropped, delayed, repeated or corrupted a message, or "" if no fault has.
	// On net/send it is the fault that slows the link.
	Fault Key[string] = prefix + "fault"
	// Point is the named point that has triggered a fault. It is on fault/fire.
	Point Key[string] = prefix + "point"
	// Ran has the goroutines that have run, in the order of their first turns. It leaves out those that no line of
	// the program has started, and covers the last 64 turns of an event. It is on go/turns.
	Ran Key[[]Goroutine] = prefix + "goroutines"
	// By is the goroutine that has asked for an operation on a file. It is on the records of a disk.
	By Key[Goroutine] = prefix + "by"
	// Switches are the notable decisions of the scheduler in an event. They are on go/turns and node/boot.
	Switches Key[[]Switch] = prefix + "switches"
	// Stalls are the goroutines that a replay has stalled in an event. They are beside [Switches].
	Stalls Key[[]Stall] = prefix + "stalls"
	// LockWaits are the waits of a deadlock. They are on the record fail.
	LockWaits Key[[]LockWait] = prefix + "waits"
	// NotFound has the stats of an event that have found no file. It is on go/turns.
	NotFound Key[[]Lookup] = prefix + "not-found"
	// Emptied says that a file was truncated when it was opened. It is on disk/open.
	Emptied Key[bool] = prefix + "emptied"
	// Uses is what a SQL statement does to the data. It is on sql/statement.
	Uses Key[Access] = prefix + "access"
	// NoRows says that a SQL statement has neither found nor changed a row. It is on sql/reply.
	NoRows Key[bool] = prefix + "no-rows"
	// LostKeys are the keys that a crash of Redis has removed or given an older value. They are on redis/lost.
	LostKeys Key[KeyLoss] = prefix + "keys"
	// Blockers are the sessions that a SQL statement waits for. They are on sql/wait.
	Blockers Key[[]Session] = prefix + "blockers"
	// For is the request on whose behalf a program has made a call. It is on the records of a disk, and on fault/fire.
	For Key[Task] = prefix + "for"
	// From is the code that has asked for an operation on a file. It is on the records of a disk.
	From Key[Caller] = prefix + "from"
	// Statements has the statements that programs have begun in an event, in order. It is on go/turns.
	Statements Key[[]Statement] = prefix + "statements"
	// RoundTrips has the HTTPS requests that programs have begun in an event, in order. It is on go/turns, and only in
	// stored traces whose packets lack the plain text of TLS.
	RoundTrips Key[[]RoundTrip] = prefix + "round-trips"
	// Roles has the roles that nodes have gained or lost in an event. It is on the last record of that event.
	Roles Key[[]RoleChange] = prefix + "roles"
	// Replica names the replica that a read of a scenario asks, unless that is the first replica. It is on op/look.
	Replica Key[string] = prefix + "replica"
)

// Add adds a fact to the last record of a run with a full trace. The value must not change afterward. It is encoded
// after the run, because programs share the caches of encoding/json with the simulator.
func (k Key[T]) Add(s *kernel.Sim, value T) {
	if s.Level() == kernel.LevelFull {
		s.AnnotateLater(string(k), func() string { return k.Attr(value).Text })
	}
}

// Attr returns the attribute that holds a fact.
func (k Key[T]) Attr(value T) kernel.Attr {
	text, _ := json.Marshal(value) // facts have only strings, integers and booleans
	return kernel.Str(string(k), string(text))
}

// Of returns a fact of a record. ok is false if the record lacks it.
func (k Key[T]) Of(r *kernel.Record) (value T, ok bool) {
	a, ok := r.Get(string(k))
	if !ok {
		return value, false
	}
	if p, isPacket := any(&value).(*Packet); isPacket && p.scan(a.Text) {
		return value, true
	}
	decoded := new(T) // only now, because most records lack most facts
	ok = json.Unmarshal([]byte(a.Text), decoded) == nil
	return *decoded, ok
}

// IsKey reports whether an attribute with this key holds a fact.
func IsKey(key string) bool { return strings.HasPrefix(key, prefix) }

// Without returns the attributes that hold no facts. It does not change its argument.
func Without(attrs []kernel.Attr) []kernel.Attr {
	isFact := func(a kernel.Attr) bool { return IsKey(a.Key) }
	if !slices.ContainsFunc(attrs, isFact) {
		return attrs
	}
	return slices.DeleteFunc(slices.Clone(attrs), isFact)
}

// IsPacket reports whether a record of the network is about a TCP segment. The type that it compares is in the
// hash, so that name never changes.
func IsPacket(r *kernel.Record) bool {
	a, _ := r.Get("type")
	return a.Text == "*stream.segment"
}

// Connection identifies a connection in a run.
type Connection struct {
	Dialer string `json:"dialer"`
	Number uint64 `json:"number"` // among the dials of that node, from 1
}

// Packet is a TCP segment with data.
type Packet struct {
	Connection
	Writer   Goroutine `json:"writer,omitzero"`    // of the latest write to the connection; zero if it is not known
	For      Task      `json:"for,omitzero"`       // that the writer serves
	Messages []Message `json:"messages,omitempty"` // that were decoded in it
	Lines    []string  `json:"lines,omitempty"`    // of that write, if the dialer sends it and it has no messages
}

// Message is a request, a response or a line of text on a connection.
type Message struct {
	Kind MessageKind `json:"kind"`
	HTTP bool        `json:"http,omitempty"`
	// Serial numbers the messages of one sender on the connection, from 1. A retransmission has the same number.
	Serial uint64 `json:"serial"`
	// Exchange is the same for a request and its response, and unique on the connection. It is 0 in a response that
	// nobody has asked for.
	Exchange uint64 `json:"exchange,omitempty"`

	Text  string `json:"text"`            // such as "GET /orders", "200 OK" or "LLEN tasks"
	Body  string `json:"body,omitempty"`  // the beginning of an HTTP body
	Asked string `json:"asked,omitempty"` // the text of the request that a response answers

	Access Access `json:"access,omitzero"` // of a request
	Empty  bool   `json:"empty,omitempty"` // it is a response of Redis that has found nothing

	// Lines are the lines of the user's code that have sent it, the innermost first. They may be unknown.
	Lines []string `json:"lines,omitempty"`
}

// MessageKind says whether a message needs a response.
type MessageKind string

// The kinds of message.
const (
	Request  MessageKind = "request"
	Response MessageKind = "response"
	Line     MessageKind = "line" // of a client whose protocol is not known, so it may get no response
)

// Access is what a request does to the data of its server.
type Access struct {
	Objects []Object `json:"objects,omitempty"` // that it names
	Changes bool     `json:"changes,omitempty"` // it asks for a change
}

// Object is a piece of data: the path of an HTTP request, a key of Redis, or rows of a table.
type Object struct {
	Name string `json:"name"`
	Part string `json:"part,omitempty"` // a value that the rows have, or the query of a POST; empty for the whole object
}

// KeyLoss lists keys of Redis that a crash has damaged.
type KeyLoss struct {
	Named  []string `json:"named"`            // in the record's text
	Others []string `json:"others,omitempty"` // up to about 2,000
}

// Goroutine identifies a goroutine of a program.
type Goroutine struct {
	Number  int    `json:"number,omitempty"`  // in its process, from 1; 0 if it is not known
	Started string `json:"started,omitempty"` // its go statement, such as store.go:88; empty for the main goroutine
}

// Switch is a decision of the scheduler about a goroutine.
type Switch struct {
	Goroutine
	For   Task          `json:"for,omitzero"`    // that the goroutine serves
	At    string        `json:"at,omitempty"`    // the goroutine's line, such as store.go:139; in a dependency, the user's line if known
	Stall time.Duration `json:"stall,omitempty"` // how long it stalls; 0 for another decision
	By    *Goroutine    `json:"by,omitempty"`    // the goroutine that preempts it
	Text  string        `json:"text"`            // the decision in words, without their subject
}

// Stall says where a goroutine stalls.
type Stall struct {
	Choice    uint64        `json:"choice,string"` // see [kernel.Choice.Of]
	Goroutine int           `json:"goroutine"`     // its number
	Length    time.Duration `json:"length"`
	Lines     []string      `json:"lines,omitempty"` // the user's lines on its stack, the innermost first
}

// LockWait is a goroutine's wait for a lock that is never unlocked.
type LockWait struct {
	Node      string      `json:"node"`
	Goroutine Goroutine   `json:"goroutine"` // if [Ran] leaves it out, it has no number
	Since     kernel.Time `json:"since"`
	Lock      int         `json:"lock"`
	LockedAt  string      `json:"locked_at,omitempty"` // empty if the holder is gone
	Text      string      `json:"text"`                // the line of the failure's message that says the same
}

// RoleChange says that a node has gained or lost a role, such as "leader".
type RoleChange struct {
	Node string `json:"node"`
	Role string `json:"role"`
	Has  bool   `json:"has"` // from now on
}

// Session is a session of a database.
type Session struct {
	Name        string `json:"name"`
	Client      string `json:"client"`
	Transaction int64  `json:"transaction,omitempty"` // 0 outside a transaction
}

// Lookup is a program's look at a file, which takes no time and has no record.
type Lookup struct {
	Node string    `json:"node"`
	File string    `json:"file"`
	By   Goroutine `json:"by,omitzero"`
	For  Task      `json:"for,omitzero"`
	At   string    `json:"at,omitempty"`   // the line of the program
	From *Caller   `json:"from,omitempty"` // nil if it is not known

	Before uint64 `json:"before,omitempty"` // the index of the next record; 0 if it is not known
}
