package run

import (
	"os"
	"runtime/debug"
)

// gcPercent is what a run is fastest with: it makes much garbage beside a small
// heap, and the default would collect all the time.
const gcPercent = 400

// RelaxGC lets the garbage collector run less often, unless GOGC says how often, and
// returns what undoes it.
func RelaxGC() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	before := debug.SetGCPercent(gcPercent)
	if before < 0 || before > gcPercent {
		debug.SetGCPercent(before)
	}
	return func() { debug.SetGCPercent(before) }
}
