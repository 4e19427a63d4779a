package stream

import (
	"io/fs"
	"os"
	"syscall"
)

// Error returns what happened in words.
func (e Error) Error() string {
	if e < Refused || e > DeadlineExceeded {
		return "stream: unknown error"
	}
	return "stream: " + [...]string{"connection refused", "connection reset by peer", "connection timed out", "use of closed connection", "would block", "service already in use", "deadline exceeded"}[e-1]
}

// Is reports whether target is the equivalent system error.
func (e Error) Is(target error) bool {
	switch e {
	case Refused:
		return target == syscall.ECONNREFUSED
	case Reset:
		return target == syscall.ECONNRESET
	case Timeout:
		return target == syscall.ETIMEDOUT
	case Closed:
		return target == syscall.EPIPE || target == fs.ErrClosed
	case WouldBlock:
		return target == syscall.EAGAIN
	case InUse:
		return target == syscall.EADDRINUSE
	case DeadlineExceeded:
		return target == os.ErrDeadlineExceeded
	}
	return false
}

// Timeout reports whether the connection timed out or a deadline passed. With Temporary, it makes
// Error a net.Error.
func (e Error) Timeout() bool { return e == Timeout || e == DeadlineExceeded }

// Temporary reports whether the connection is still usable after the error.
func (e Error) Temporary() bool { return e == WouldBlock || e == DeadlineExceeded }
