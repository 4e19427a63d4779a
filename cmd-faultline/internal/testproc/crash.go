// Package testproc selects the tests of a test process, and judges how the process has ended.
package testproc

import (
	"fmt"
	"os"
	"regexp"
	"strings"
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

// Pattern returns the pattern of go test -run for a test and nothing else.
func Pattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}
