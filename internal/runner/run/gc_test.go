package run

import (
	"runtime/debug"
	"testing"
)

// A sweep lets the garbage collector run less often, but not if GOGC says how often.
func TestGOGCIsKept(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(5))
	for value, kept := range map[string]bool{"": false, "5": true} {
		t.Setenv("GOGC", value)
		restore := RelaxGC()
		if got := debug.SetGCPercent(5); (got == 5) != kept {
			t.Errorf("GOGC=%s: the garbage collector runs at %d %%", value, got)
		}
		restore()
		debug.SetGCPercent(5)
	}
}
