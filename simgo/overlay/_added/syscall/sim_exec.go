//go:build unix

package syscall

import _ "unsafe" // for linkname

//go:linkname simInProgram runtime.simAsksSystem
//go:nosplit
func simInProgram() bool

//go:linkname simRefuse runtime.simRefuse
func simRefuse(what, advice string) bool

//go:linkname simRefusesCallback runtime.simRefusesCallback
func simRefusesCallback(what string) bool

// simProcessAdvice says what to do instead of starting a process.
const simProcessAdvice = "run the other program as a node, or replace it in the test"

// simProcessError is what a simulated program is told that starts another one.
type simProcessError struct{}

func (simProcessError) Error() string {
	return "a simulated program cannot start a real process; " + simProcessAdvice
}

func (simProcessError) Unwrap() error { return ENOSYS }

func simRefuseProcess() error {
	if simRefuse("a child process", simProcessAdvice) {
		return simProcessError{}
	}
	if simRefusesCallback("starts a process") {
		return EPERM
	}
	if !simInProgram() && simIsBehindFence() {
		return simFenceError{}
	}
	return nil
}

//go:linkname simIsBehindFence runtime.simIsBehindFence
func simIsBehindFence() bool

// simFenceError is for a package initializer, or its goroutine, that starts a process under faultline test --with.
type simFenceError struct{}

func (simFenceError) Error() string {
	return "with --with, a package initializer cannot start a real process, which could change a real database; " +
		"--simulated-only=false allows it"
}

func (simFenceError) Unwrap() error { return EPERM }

// simRefusalHook says why the calling process was last refused a system call with this error, and
// what to do instead. It returns nothing if the error was an ordinary one.
//
//go:linkname simRefusalHook
var simRefusalHook func(e Errno) string

// simWhyRefused is for the text of an error.
func simWhyRefused(e Errno) string {
	if simRefusalHook == nil || !simInProgram() {
		return ""
	}
	return simRefusalHook(e)
}
