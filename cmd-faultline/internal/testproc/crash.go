// Package testproc keeps the output of a test process, and judges how the process has ended.
package testproc

import (
	"fmt"
	"os"
	"syscall"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// Crash says how a test process has ended, if package testing did not end it: by a signal, a
// panic, os.Exit or log.Fatal. Otherwise it returns "". The process must have been asked for notices.
func (o *Output) Crash(state *os.ProcessState) string {
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return "ended by a signal: " + status.Signal().String()
	}
	if how, ok := o.Notice(protocol.ChildCrashed); ok {
		return how
	}
	if state.Success() || o.finished {
		return ""
	}
	return fmt.Sprintf("exited with status %d", state.ExitCode())
}
