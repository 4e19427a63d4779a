package kernel

import (
	"path"
	"slices"
	"strconv"
	"time"
)

// Site is a place at which a fault can strike: a named point, a disk operation, a message, or a call of an ordinary
// Go program. Reaching a site leaves no record.
type Site struct {
	Node    *Node
	Op      string // one of the constants below, a kind of disk operation, "send" or "receive"
	Name    string // of the point, the file or the message
	After   bool   // the operation has taken place
	Content any    // of the message
	Call    *Call  // nil unless the site is a call
}

// Values of [Site.Op].
const (
	OpPoint   = "point"   // see Node.Point
	OpCreate  = "create"  // a call opens a file, and creates it if it is missing
	OpConnect = "connect" // a call dials
	OpRequest = "request" // a call writes to a connection that its program has dialed
	OpAnswer  = "answer"  // a call writes to a connection that its program has accepted
	OpHTTP    = "http"    // a call gives a request to the transport of package net/http

	OpStatement = "statement" // a call gives a statement to a database within its process, through database/sql
)

// Call is a call of an ordinary Go program to a file, a connection or a database. It is announced once, before it
// takes effect.
//
// Call connects the modules of faultline, and may change in any release.
type Call struct {
	Code *Code
	// Cause has the user's lines at which the dialer has last used a TLS connection, if Code has only lines of a
	// library. It may be nil.
	Cause *Code

	// These fields are set only in a run with a full trace.
	For        any  // the fact.Task that the caller serves, or nil
	Statement  any  // the *fact.Statement of OpStatement; it has no session unless such a database has run it
	InDatabase bool // such a database makes this call to one of its files

	// These fields are for calls to connections.
	Peer     *Node
	Conn     any    // a *stream.Conn; nil for OpHTTP
	Protocol string // "redis", "smtp" or "grpc", if the connection has begun like that
	Sent     Extent // from this call until data is read; it grows after the announcement
	Received Extent // from then until the next call
	Asked    Time   // when a response's request began to arrive
	Closed   bool   // the program has since closed the connection that this call has dialed

	// These fields are for OpHTTP.
	Endpoint string // the method, the path and the query, such as "GET /orders/7?full=1"
	IsFramed bool   // TLS or HTTP/2 hides where the body is among the bytes of the connection

	// Timeouts returns the time left of the pending timeouts of all programs.
	Timeouts func() []time.Duration

	// A watcher sets these fields to change the call.
	Err      error               // a call to a file fails with this syscall.Errno, and has no effect
	Status   int                 // an OpHTTP call gets this status, and sends nothing
	CutAfter int                 // the body of the response to an OpHTTP call ends after so many bytes; -1 for half
	Hold     func(resume func()) // the call waits until resume is called, in a later event
	Then     []func()            // are called when the call is over; a request is over when its response begins
}

// Extent is the size of a request or a response.
type Extent struct {
	Bytes  int
	Head   int // how many of the bytes are the header of an HTTP/1 message
	Status int // of an HTTP/1 response; 0 for other messages
}

// Code is the place of a call in a program.
type Code struct {
	// Stack has the lines of the user's own modules that have led to the call, innermost first. If a library makes
	// the call for nobody, Stack has the library's lines.
	Stack []Frame
	// IsUsers says that Stack has the user's lines.
	IsUsers bool
	// Route tells apart the ways through libraries from those lines to the call. It is valid within one process.
	Route uint64
}

// Frame is a line of a program.
type Frame struct {
	Function string // as declared, without package and receiver; a closure has the name of the function around it
	File     string
	Line     int
	Offset   int    // of the line from the start of its function or closure
	Folder   string // the end of the file's folder, if another file of the user has the same name
}

// String returns the file's name and the line, such as "store.go:139" or "api/store.go:139".
func (f Frame) String() string {
	return path.Join(f.Folder, path.Base(f.File)) + ":" + strconv.Itoa(f.Line)
}

// OnCall calls f before each call of an ordinary Go program to a file or a connection. f may crash or pause the
// node. Call OnCall before the programs start. After stop, f is not called any more; do not call stop from f.
func (s *Sim) OnCall(f func(Site)) (stop func()) {
	if !s.refuse("hook", nil) {
		s.onCall = append(s.onCall, &f)
	}
	return func() { s.onCall = slices.DeleteFunc(s.onCall, func(g *func(Site)) bool { return g == &f }) }
}

// WatchesCalls reports whether a function of [Sim.OnCall] is left. Otherwise calls need not be announced.
func (s *Sim) WatchesCalls() bool { return len(s.onCall) > 0 }

// Announce passes a call to the functions of [Sim.OnCall].
func (s *Sim) Announce(site Site) {
	for _, f := range s.onCall {
		(*f)(site)
	}
}
