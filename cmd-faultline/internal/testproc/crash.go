// Package testproc selects the tests of a test process, and judges how the process has ended.
package testproc

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"
)

// simulated begins the message of a test whose child process has crashed.
const simulated = "the process with the simulated runtime "

// Crash says how a test process has ended, if package testing did not end it: by a signal, a
// panic, os.Exit or log.Fatal. Otherwise it returns "". output is the end of what it printed.
func Crash(state *os.ProcessState, output string) string {
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return "ended by a signal: " + status.Signal().String()
	}
	if _, why, ok := strings.Cut(output, simulated); ok { // it had started another one
		why, _, _ = strings.Cut(why, " before ")
		return why
	}
	if state.Success() || finished(output) {
		return ""
	}
	return fmt.Sprintf("exited with status %d", state.ExitCode())
}

// finished reports whether all tests have ended: then package testing prints a last line.
func finished(output string) bool {
	return slices.ContainsFunc(strings.Split(output, "\n"), func(line string) bool {
		line = strings.TrimSuffix(line, "\r")
		return line == "FAIL" || line == "PASS"
	})
}

// Pattern returns the pattern of go test -run for a test and nothing else.
func Pattern(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}
