package launcher

import (
	"io"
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
	lifeline := os.Stdin
	go func() {
		_, _ = io.Copy(io.Discard, lifeline)
		os.Exit(1)
	}()
	f, _ := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600) // without it, notices go to the output
	return f
}
