package server

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

// request is a message to the gate. The input of the session follows it.
type request struct {
	Kind        requestKind
	Session     int64
	WallTime    int64         // nanoseconds since 1970
	Elapsed     time.Duration // how far the monotonic clock advances
	Value       uint64        // the flags of the session, or a seed
	InputLength int64
}

type requestKind int64

const (
	openRequest   requestKind = iota // opens a session, and gives it its first turn
	turnRequest                      // runs a session until it waits
	seedRequest                      // seeds the random values
	freezeRequest                    // makes the process a snapshot
)

// These are the flags of a session. gate/gate.h explains them.
const (
	isInternal = 1 << iota
	isAtEnd
	isAborted
)

// response is a message from the gate. The IDs of the woken sessions and the output follow it.
type response struct {
	State        State
	Timeout      time.Duration
	WokenCount   int64
	OutputLength int64
	Refusal      refusalKind // if it is not 0, the server has exited
}

// refusalKind says what the output of a refusal names.
type refusalKind int64

const (
	refusedFeature refusalKind = iota + 1
	refusedPath                // the server would have changed a path outside its directory
	refusedPeer                // the server would have looked up a name or connected to an address
)

// UnsupportedError says that the gate has ended the server at a feature that is not simulated.
type UnsupportedError struct {
	Feature string // such as "replication"
	Fix     string
}

// LeaveOut is the usual fix of an [UnsupportedError].
const LeaveOut = "leave that out in the test"

func newUnsupportedError(kind refusalKind, name string) *UnsupportedError {
	switch kind {
	case refusedPath:
		return &UnsupportedError{
			Feature: "a write to " + name + ", which is outside the private server's directory",
			Fix:     "leave out the clause or the setting that names this path, such as DATA DIRECTORY",
		}
	case refusedPeer:
		return &UnsupportedError{
			Feature: "a connection from the private server to " + name + ", which is outside the simulation",
			Fix:     "put an ordinary table in the place of the remote table, such as a FEDERATED one",
		}
	default:
		return &UnsupportedError{Feature: name, Fix: LeaveOut}
	}
}

func (e *UnsupportedError) Error() string { return "not simulated: " + e.Feature + "; " + e.Fix }

// socketPair returns the ends of a control socket. They block the calling goroutine, so virtual time
// stands still while the server runs.
func socketPair() (ours, theirs *os.File, err error) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, fmt.Errorf("socketpair: %w", err)
	}
	return os.NewFile(uintptr(pair[0]), "gate"), os.NewFile(uintptr(pair[1]), "gate"), nil
}

// call sends a request with the current time. If the server has ended, every session has exited, and
// [Process.Err] says why.
func (p *Process) call(r request, input []byte) (_ response, output []byte) {
	wall, monotonic := schemaTime.Add(p.waited), time.Duration(0)
	if p.Clock != nil {
		wall, monotonic = p.Clock()
	}
	monotonic = max(monotonic+p.waited, p.monotonic)
	r.WallTime, r.Elapsed, r.InputLength = wall.UnixNano(), monotonic-p.monotonic, int64(len(input))
	p.monotonic = monotonic
	p.Turns++

	reply, woken, output, err := p.exchange(r, input)
	if err != nil {
		p.err = cmp.Or(p.err, fmt.Errorf("the server has exited: %s", cmp.Or(p.dir.log(), "it has logged no error")))
	} else if reply.Refusal != 0 {
		p.err = newUnsupportedError(reply.Refusal, string(output))
	}
	if p.err != nil {
		return response{State: Exited, Timeout: Never}, nil
	}
	for _, id := range woken {
		if s := p.sessions[id]; s != nil && s.OnWake != nil {
			s.OnWake()
		}
	}
	return reply, output
}

func (p *Process) exchange(r request, input []byte) (reply response, woken []int64, output []byte, err error) {
	message, _ := binary.Append(nil, binary.NativeEndian, r) // its size is fixed
	if _, err := p.control.Write(append(message, input...)); err != nil {
		return reply, nil, nil, err
	}
	if err := binary.Read(p.responses, binary.NativeEndian, &reply); err != nil {
		return reply, nil, nil, err
	}
	woken, output = make([]int64, reply.WokenCount), make([]byte, reply.OutputLength)
	if err = binary.Read(p.responses, binary.NativeEndian, woken); err == nil {
		_, err = io.ReadFull(p.responses, output)
	}
	return reply, woken, output, err
}
