package syscall

import "unsafe"

// simTimeOfDay is gettimeofday for programs, also for those of golang.org/x/sys/unix: see
// simSyscallNoError.
//
//go:linkname simTimeOfDay
//go:nosplit
//go:norace
func simTimeOfDay(to *Timeval) Errno {
	if _, err, ok := simSyscall(SYS_GETTIMEOFDAY, uintptr(unsafe.Pointer(to)), 0, 0, 0, 0, 0); ok {
		return err
	}
	return gettimeofday(to)
}
