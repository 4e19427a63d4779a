package server

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"syscall"
	"time"
)

// Backend is the process of one session. Its sockets block the calling goroutine, so virtual time stands
// still while it runs.
type Backend struct {
	PID      int64         // the process ID that SQL sees
	State    State         // why its last turn ended
	Deadline time.Duration // when it needs its next turn, on the monotonic clock; [Never] if it does not
	Input    []byte        // bytes from the client that it has not received yet
	Output   []byte        // bytes for the client
	Inner    string        // the query of a function after which its last turn ended; may be empty

	// OnBarrier is called during a turn in which the backend waits for all other backends. It must give each a turn.
	OnBarrier func()

	socket int
	gate   gateEnd
	frames *bufio.Reader
}

// Never is the deadline of a backend that waits without a timeout.
const Never = time.Duration(math.MaxInt64)

// RefusedByGate is the SQLSTATE with which the gate ends a session that would write outside the server's
// directory, start a program or reach another server. The message has the cause and the fix.
const RefusedByGate = "FL001"

// State says why the turn of a backend ended.
type State int

// The states of a backend.
const (
	Reading    State = iota // it waits for its client
	Blocked                 // it waits for a lock
	Sleeping                // it waits for something else, such as the end of pg_sleep
	Starting                // a statement has its snapshot and is about to run
	Between                 // a query has run, and its function or script goes on
	Committing              // a transaction that has written is about to commit
	Exited                  // the session is over
)

// Turn lets a backend run until it waits again. It has the layout of the turn in gate/gate.c.
type Turn struct {
	Wall      int64 // nanoseconds since 1970
	Monotonic time.Duration
	Signal    int64 // the backend receives this signal first, unless it is 0
	Hold      bool  // a backend that is Starting, Between or Committing stays so, unless it is interrupted
	_         [7]byte
	Pauses    Pauses
	Seed      uint64 // of its random numbers; only the first turn counts
	Ticks     bool   // clock_timestamp() advances within a statement; likewise
	_         [7]byte
}

// Pauses says where a backend ends its turn without a need to wait. It also does so before each commit.
type Pauses int64

// The places of pauses. Only the first few queries of a statement have one.
const (
	BeforeQueries     Pauses = iota // it is Starting before each query
	AfterInnerQueries               // it is Between after each query of a function or a trigger, but not of a foreign key
	AfterQueries                    // it is Between after the client's own queries too
)

// Effects are what a turn did outside of its session.
type Effects struct {
	Signals   []Signal
	Committed bool         // a transaction that had written has committed
	TCP       *TCPSettings // nil unless they have changed
}

// TCPSettings say when a session gives up on a silent client. 0 is the system's default.
type TCPSettings struct {
	IdleSeconds, IntervalSeconds, Count, UserTimeoutMillis int32
}

// Signal is a signal that a backend has sent to another process of the server.
type Signal struct {
	PID    int64
	Signal syscall.Signal
}

// frame is what the gate sends. gate/gate.c explains the kinds.
type frame struct{ Kind, Value, Detail int64 }

// Connect starts a backend, which has not read its startup message yet.
func (s *Server) Connect(startup []byte) (*Backend, error) {
	ours, theirs, err := openGate()
	if err != nil {
		return nil, fmt.Errorf("cannot open a gate: %w", err)
	}
	b := &Backend{gate: ours, Deadline: Never, OnBarrier: func() {}}
	b.frames = bufio.NewReader(b.gate)
	if b.socket, err = dialSocket(s.scratch.Dir); err == nil {
		err = syscall.Sendmsg(b.socket, startup, syscall.UnixRights(theirs.frames, theirs.turns), nil, syscall.MSG_NOSIGNAL)
	}
	var attached frame
	if err = errors.Join(err, theirs.close()); err == nil {
		err = binary.Read(b.frames, binary.NativeEndian, &attached)
	}
	if err != nil {
		b.close()
		return nil, fmt.Errorf("the server starts no backend: %w\n%s", err, s.Log())
	}
	b.PID = attached.Value
	s.backends = append(slices.DeleteFunc(s.backends, func(b *Backend) bool { return b.State == Exited }), b)
	return b, nil
}

// Run gives the backend a turn.
func (b *Backend) Run(t Turn) (e Effects) {
	if b.State == Exited { // Its descriptors may belong to another backend by now.
		return e
	}
	if len(b.Input) > 0 {
		n, _ := syscall.SendmsgN(b.socket, b.Input, nil, nil, syscall.MSG_DONTWAIT|syscall.MSG_NOSIGNAL) // the rest waits for the next turn
		b.Input = b.Input[max(n, 0):]
	}
	var f frame
	b.Inner = ""
	for err := b.gate.send(t); err == nil; {
		if err = binary.Read(b.frames, binary.NativeEndian, &f); err != nil {
			break
		}
		switch f.Kind {
		case 'D':
			data := make([]byte, f.Value)
			_, err = io.ReadFull(b.frames, data)
			b.Output = append(b.Output, data...)
		case 'Q':
			text := make([]byte, f.Value)
			_, err = io.ReadFull(b.frames, text)
			b.Inner = string(text)
		case 'K':
			e.Signals = append(e.Signals, Signal{f.Value, syscall.Signal(f.Detail)})
		case 'C':
			e.Committed = true
		case 'T':
			e.TCP = &TCPSettings{}
			err = binary.Read(b.frames, binary.NativeEndian, e.TCP)
		case 'B':
			b.OnBarrier()
			t.Signal = 0
			err = b.gate.send(t)
		default:
			b.State, b.Deadline = f.state(), time.Duration(f.Value)
			return e
		}
	}
	b.close()
	return e
}

// state returns the state of a backend whose turn has ended with the frame.
func (f frame) state() State {
	const lockClass, clientClass = 0x03, 0x06 // of PostgreSQL's wait events
	switch class := f.Detail >> 24; {
	case f.Kind == 'S':
		return Starting
	case f.Kind == 'E':
		return Between
	case f.Kind == 'P':
		return Committing
	case class == lockClass:
		return Blocked
	case class == clientClass:
		return Reading
	}
	return Sleeping
}

// CloseInput lets the backend read the end of its input.
func (b *Backend) CloseInput() { _ = syscall.Shutdown(b.socket, syscall.SHUT_WR) }

func (b *Backend) close() {
	if b.State != Exited {
		b.State, b.Deadline = Exited, Never
		_ = errors.Join(b.gate.close(), syscall.Close(b.socket))
	}
}
