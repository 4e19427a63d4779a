package filelock

import (
	"errors"
	"os"
	"syscall"
	"unsafe"
)

var lockFileEx = syscall.NewLazyDLL("kernel32.dll").NewProc("LockFileEx")

// These are the flags and an error of LockFileEx.
const (
	failImmediately = 1
	exclusiveLock   = 2

	errLockViolation = syscall.Errno(33)
)

// lock locks the first byte, which need not exist.
func lock(f *os.File, waits bool) error {
	flags := uintptr(exclusiveLock)
	if !waits {
		flags |= failImmediately
	}
	var start syscall.Overlapped
	succeeded, _, err := lockFileEx.Call(f.Fd(), flags, 0, 1, 0, uintptr(unsafe.Pointer(&start)))
	switch {
	case succeeded != 0:
		return nil
	case errors.Is(err, errLockViolation):
		return errBusy
	}
	return err
}
