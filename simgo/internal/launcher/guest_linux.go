package launcher

import (
	"os"
	"syscall"
)

// Notices is where a launched process writes what its user must see, even if go test hides the output.
// It is nil in other processes.
var Notices = attach() //faultline:allow package-var a process is launched once

// attach ties a launched process to the process that has launched it.
func attach() *os.File {
	path := os.Getenv(noticesVariable)
	if path == "" {
		return nil
	}
	_ = os.Unsetenv(noticesVariable) // workers belong to this process
	_ = syscall.Dup3(1, 2, 0)        // an engine would not keep the order of two streams
	endWithInput()
	f, _ := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600) // without it, notices go to the output
	return f
}

// endWithInput has the kernel abort this process when its standard input closes. A goroutine that waits
// for that would alarm leak checkers. The first process of a container would ignore SIGKILL.
func endWithInput() {
	for _, set := range [][2]int{{syscall.F_SETOWN, os.Getpid()}, {syscall.F_SETSIG, int(syscall.SIGABRT)}, {syscall.F_SETFL, syscall.O_ASYNC | syscall.O_NONBLOCK}} {
		if _, _, errno := syscall.Syscall(syscall.SYS_FCNTL, 0, uintptr(set[0]), uintptr(set[1])); errno != 0 {
			return // the test still ends at its deadline
		}
	}
	if n, err := syscall.Read(0, make([]byte, 1)); n == 0 && err == nil {
		_, _ = os.Stderr.WriteString("faultline: the standard input of the test is closed; " + Variable + " must name a command that passes it on\n")
		os.Exit(1)
	}
}
