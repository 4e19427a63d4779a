//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package filelock

import (
	"errors"
	"os"
	"syscall"
)

func lock(f *os.File, waits bool) error {
	how := syscall.LOCK_EX
	if !waits {
		how |= syscall.LOCK_NB
	}
	for {
		err := syscall.Flock(int(f.Fd()), how)
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return errBusy
		}
		if !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}
