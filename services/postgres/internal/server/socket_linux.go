package server

import (
	"errors"
	"io"
	"syscall"
	"time"
	"unsafe"
)

// gateSocket is the simulation's end of the socket to a backend's gate.
//
// Most turns are very short. During an ordinary system call of that length, Go hands the processor
// to another thread, which can cost more than the turn. So the socket first tries a raw call.
type gateSocket int

// longestRawRead limits how long a read keeps the processor from other goroutines.
const longestRawRead = 20 * time.Millisecond

// newGateSocket returns both ends of a socket.
func newGateSocket() (ours gateSocket, theirs int, err error) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return -1, -1, err
	}
	timeout := syscall.NsecToTimeval(longestRawRead.Nanoseconds())
	if err := syscall.SetsockoptTimeval(pair[0], syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &timeout); err != nil {
		return -1, -1, errors.Join(err, syscall.Close(pair[0]), syscall.Close(pair[1]))
	}
	return gateSocket(pair[0]), pair[1], nil
}

func (s gateSocket) Read(p []byte) (int, error) {
	n, _, errno := syscall.RawSyscall(syscall.SYS_READ, uintptr(s), uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
	for errno == syscall.EAGAIN || errno == syscall.EINTR {
		n, _, errno = syscall.Syscall(syscall.SYS_READ, uintptr(s), uintptr(unsafe.Pointer(&p[0])), uintptr(len(p)))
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
func (s gateSocket) send(t Turn) error {
	if _, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, uintptr(s), uintptr(unsafe.Pointer(&t)), unsafe.Sizeof(t)); errno != 0 {
		return errno
	}
	return nil
}

func (s gateSocket) close() error { return syscall.Close(int(s)) }
