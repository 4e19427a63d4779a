package simgo

import (
	"syscall"
	"time"
)

// writeAll writes to a descriptor of the real process, and drops what cannot be written.
func writeAll(fd int, b []byte) {
	for len(b) > 0 {
		switch n, err := syscall.Write(fd, b); err {
		case nil:
			b = b[n:]
		case syscall.EAGAIN, syscall.EINTR:
			pause := syscall.NsecToTimespec(int64(time.Millisecond)) // of real time, for the reader
			_ = syscall.Nanosleep(&pause, nil)
		default:
			return
		}
	}
}
