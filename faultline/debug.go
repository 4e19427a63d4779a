package faultline

import (
	"sync"

	"github.com/hmdsefi/faultline/internal/protocol"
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

func showPosition(name string, number uint64) { node, event = name, number }
