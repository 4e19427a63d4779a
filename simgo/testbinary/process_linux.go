package testbinary

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
)

// Run runs a process that does not outlive this one, however this one ends.
func Run(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	ended := make(chan error)
	go func() {
		// The signal is sent when the thread ends that has started the process.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		ended <- cmd.Run()
	}()
	return <-ended
}

// standardErrorOf returns the standard error of another process, or nil.
func standardErrorOf(pid int) *os.File {
	path := fmt.Sprintf("/proc/%d/fd/2", pid)
	info, err := os.Stat(path)
	if err != nil {
		return nil
	}
	// A socket cannot be opened, and a file would have another position. The system may forbid a copy of the descriptor.
	if info.Mode()&(os.ModeCharDevice|os.ModeNamedPipe) == 0 && !appends(pid) {
		if fd, ok := copyOfStandardError(pid); ok {
			return os.NewFile(fd, path)
		}
		if output, err := os.Stat(fmt.Sprintf("/proc/%d/fd/1", pid)); err != nil || os.SameFile(info, output) {
			return nil // the process would write over what is appended
		}
	}
	f, _ := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0) // nil after an error
	return f
}

func copyOfStandardError(pid int) (fd uintptr, ok bool) {
	const pidfdOpen, pidfdGetfd = 434, 438
	process, _, errno := syscall.Syscall(pidfdOpen, uintptr(pid), 0, 0)
	if errno != 0 {
		return 0, false
	}
	defer func() { _ = syscall.Close(int(process)) }()
	fd, _, errno = syscall.Syscall(pidfdGetfd, process, 2, 0)
	return fd, errno == 0
}

// appends reports whether a process has opened its standard error with O_APPEND.
func appends(pid int) bool {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/fdinfo/2", pid))
	var position, flags int64
	_, err := fmt.Sscanf(string(text), "pos: %d\nflags: %o", &position, &flags)
	return err == nil && flags&syscall.O_APPEND != 0
}
