package trace

import (
	"errors"
	_ "unsafe" // for linkname
)

//go:linkname simInProgram runtime.simAsksSystem
func simInProgram() bool

//go:linkname simRefuse runtime.simRefuse
func simRefuse(what, advice string) bool

// simRefusal returns the error for a simulated program that starts the tracer, or nil for other callers.
func simRefusal() error {
	const what, advice = "the execution tracer", "turn it off in the test; the run has a trace of its own"
	if !simRefuse(what, advice) {
		return nil
	}
	return errors.New("not simulated: " + what + "; " + advice)
}
