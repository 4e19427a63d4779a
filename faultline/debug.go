package faultline

import (
	"sync"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/stops"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/debugger"
)

// Conditions of breakpoints name these variables, as in faultline.node == "n2". They are set only
// under a debugger.
//
//faultline:allow package-var a debugger has no other way to the run
//nolint:unused // the debugger reads them
var (
	node  string // whose event is running; empty during checks and events of the world
	event uint64 // number of that event
)

// startedInDebugger reports whether a debugger was there when the first run began.
var startedInDebugger = sync.OnceValue(func() bool { return protocol.Debugging != nil || debugger.Attached() })

// newSim makes the simulation of the world, with the hooks that a debugger needs. session may be nil.
func (w *World) newSim(cfg kernel.Config, session *stops.Session) {
	if startedInDebugger() {
		w.showPosition(&cfg)
	}
	session.Hook(&cfg)
	w.sim, w.debugger = kernel.New(cfg), session
	session.Begin(w.sim)
}

// showPosition keeps node and event up to date in the run that cfg configures.
func (w *World) showPosition(cfg *kernel.Config) {
	node, event = "", 0
	next := cfg.Switch
	cfg.Switch = func(n *kernel.Node) {
		if next != nil {
			next(n)
		}
		if node, event = "", w.sim.Event(); n != nil {
			node = n.Name()
		}
	}
}

// refuseDebugger ends a test that would continue in another binary, which the debugger does not see.
func refuseDebugger(t *testing.T) {
	t.Helper()
	if !simgo.Available() && debugger.Attached() {
		t.Fatal(`faultline: this test runs ordinary Go programs in a second binary, where this debugger's breakpoints would never be hit.
Run the test without a debugger, then debug the artifact that it prints:
	faultline debug DIR                 # in the terminal
	faultline debug --listen 2345 DIR   # for an IDE to attach to
With FAULTLINE_TRACE=full, a seed that passes leaves an artifact too.`)
	}
}
