package syscall

import (
	"internal/goarch"
	"internal/runtime/syscall/linux"
	"unsafe"
)

// simSyscallHook answers the system calls of simulated programs, see package simgo/internal/linux.
// low and high are the bounds of the caller's stack, which moves: an argument between them is a
// pointer into it.
//
//go:linkname simSyscallHook
var simSyscallHook func(trap, a1, a2, a3, a4, a5, a6, low, high uintptr) (r uintptr, err Errno)

// simOutputHook gets what a program writes to descriptors 1 and 2, if there is no other hook.
//
//go:linkname simOutputHook
var simOutputHook func(stream int, b []byte)

//go:linkname runtime_simStackBounds runtime.simStackBounds
//go:nosplit
func runtime_simStackBounds() (low, high uintptr)

//go:linkname runtime_simAllowAllWrites runtime.simAllowAllWrites
//go:nosplit
func runtime_simAllowAllWrites() bool

//go:linkname runtime_simPID runtime.simPID
func runtime_simPID() int

//go:linkname runtime_simExit runtime.simExit
func runtime_simExit(code int)

// simSyscall reports with ok whether the simulation has answered a system call.
//
//go:nosplit
//go:norace
//go:nocheckptr
func simSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r uintptr, err Errno, ok bool) {
	if !simInProgram() {
		if trap == SYS_SOCKET && simRefusesCallback("opens a socket") {
			return ^uintptr(0), ENETDOWN, true
		}
		return 0, 0, false
	}
	if simSyscallHook != nil {
		low, high := runtime_simStackBounds()
		r, err = simSyscallHook(trap, a1, a2, a3, a4, a5, a6, low, high)
		return r, err, true
	}
	switch trap { // in a binary that simulates neither files nor a network
	case SYS_GETPID, SYS_GETTID:
		return uintptr(runtime_simPID()), 0, true
	case SYS_GETPPID:
		return 1, 0, true
	case SYS_GETUID, SYS_GETEUID, SYS_GETGID, SYS_GETEGID:
		return 0, 0, true
	case SYS_EXIT, SYS_EXIT_GROUP:
		runtime_simExit(int(a1))
	case SYS_WRITE:
		if (a1 == 1 || a1 == 2) && simOutputHook != nil {
			simOutputHook(int(a1), (*[1 << 30]byte)(unsafe.Pointer(a2))[:a3])
			return a3, 0, true
		}
	case SYS_CLOSE:
		if a1 <= 2 {
			return 0, 0, true
		}
	case SYS_SOCKET, SYS_SOCKETPAIR:
		return ^uintptr(0), ENETDOWN, true
	case SYS_SETUID, SYS_SETGID, SYS_SETREUID, SYS_SETREGID, SYS_SETRESUID, SYS_SETRESGID, SYS_SETGROUPS:
		return ^uintptr(0), ENOSYS, true
	}
	return 0, 0, false
}

// simSecondResult returns what the kernel leaves in the register of the second result, which
// it does not use: an argument. Some callers of mremap compare it with the size.
//
//go:nosplit
func simSecondResult(a2, a3 uintptr, err Errno) uintptr {
	switch {
	case err != 0:
		return 0
	case goarch.IsAmd64 != 0:
		return a3
	}
	return a2
}

// simSyscallNoError is rawSyscallNoError for programs. The linker of simgo/testbinary calls it for
// golang.org/x/sys/unix too, which has such functions of its own.
//
//go:linkname simSyscallNoError
//go:nosplit
//go:norace
//go:uintptrkeepalive
func simSyscallNoError(trap, a1, a2, a3 uintptr) (r1, r2 uintptr) {
	if r, _, ok := simSyscall(trap, a1, a2, a3, 0, 0, 0); ok {
		return r, 0
	}
	return rawSyscallNoError(trap, a1, a2, a3)
}

// simRealSyscall is RawSyscall6 without the simulation.
//
//go:uintptrkeepalive
//go:nosplit
//go:norace
func simRealSyscall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	r1, r2, errno := linux.Syscall6(trap, a1, a2, a3, a4, a5, a6)
	if Errno(errno) == EFAULT && runtime_simAllowAllWrites() {
		r1, r2, errno = linux.Syscall6(trap, a1, a2, a3, a4, a5, a6)
	}
	return r1, r2, Errno(errno)
}
