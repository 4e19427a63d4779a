package server

import (
	"errors"
	"io"
	"syscall"
	"time"
	"unsafe"
)

// gateEnd is one end of the connection between the simulation and a backend's gate. Each direction
// has its own descriptor, because Linux wakes up the reader of a socket whenever its peer reads.
//
// Most turns are very short. During an ordinary system call of that length, Go hands the processor
// to another thread, which can cost more than the turn. So the methods first try a raw call.
type gateEnd struct{ frames, turns int }

// longestRawRead limits how long a read keeps the processor from other goroutines.
const longestRawRead = 20 * time.Millisecond

// openGate returns the simulation's end and the backend's end.
func openGate() (ours, theirs gateEnd, err error) {
	frames, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return ours, theirs, err
	}
	turns, timeout := []int{-1, -1}, syscall.NsecToTimeval(longestRawRead.Nanoseconds())
	err = errors.Join(
		syscall.Pipe2(turns, syscall.O_CLOEXEC),
		syscall.SetsockoptTimeval(frames[0], syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &timeout),
	)
	ours, theirs = gateEnd{frames[0], turns[1]}, gateEnd{frames[1], turns[0]}
	if err != nil {
		_ = errors.Join(ours.close(), theirs.close())
	}
	return ours, theirs, err
}

// Read reads frames.
func (g gateEnd) Read(p []byte) (int, error) {
	n, _, errno := syscall.RawSyscall(syscall.SYS_READ, uintptr(g.frames), uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
	for errno == syscall.EAGAIN || errno == syscall.EINTR {
		n, _, errno = syscall.Syscall(syscall.SYS_READ, uintptr(g.frames), uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
	}
	switch {
	case errno != 0:
		return 0, errno
	case n == 0:
		return 0, io.EOF
	}
	return int(n), nil
}

// send begins a turn. It never blocks, because the backend has read all earlier turns.
func (g gateEnd) send(t Turn) error {
	if _, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, uintptr(g.turns), uintptr(unsafe.Pointer(&t)), unsafe.Sizeof(t)); errno != 0 {
		return errno
	}
	return nil
}

func (g gateEnd) close() error { return errors.Join(syscall.Close(g.frames), syscall.Close(g.turns)) }
