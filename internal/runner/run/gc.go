package run

import (
	"os"
	"runtime/debug"
)

// GCPercent is what a run is fastest with: it makes much garbage beside a small
// heap, and the default would collect all the time.
const GCPercent = 400

// RelaxGC lets the garbage collector run less often, unless GOGC says how often, and
// returns what undoes it.
func RelaxGC() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	before := debug.SetGCPercent(GCPercent)
	if before < 0 || before > GCPercent {
		debug.SetGCPercent(before)
	}
	return func() { debug.SetGCPercent(before) }
}

// TightenGC undoes [RelaxGC] while a long recorded run is kept, because its trace would let the heap grow by gigabytes.
// It returns what relaxes the collector again.
func TightenGC(recorded *Result) (restore func()) {
	const longRun, percent = 300_000, 100
	if os.Getenv("GOGC") != "" || recorded.End.Events < longRun {
		return func() {}
	}
	before := debug.SetGCPercent(percent)
	return func() { debug.SetGCPercent(before) }
}
