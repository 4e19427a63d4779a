package faultline

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
)

func programScenarios() map[string]scenario {
	return map[string]scenario{"program-prints": {setup: func(t *testing.T, w *World) {
		w.GoServer("n1", func(*Node) {
			fmt.Fprintln(os.Stderr, "the program prints")
			t.Log("the program logs")
			os.Exit(3)
		})
		w.GoClient("c1", func(c *Client) {
			for n := range c.Operations() {
				c.Invoke("try", n).Fail("")
				time.Sleep(100 * time.Millisecond)
			}
		})
		w.Script(fault.Fault{Kind: fault.Partition, At: time.Second, For: 100 * time.Millisecond, Target: fault.Target{Nodes: []string{"n1"}}})
		w.Final("it works", func() error { return fmt.Errorf("it does not") })
	}}}
}

// needsPrograms skips a test that runs a scenario with ordinary Go programs, where that is not possible.
func needsPrograms(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	if why := programs.WhyUnavailable(runtime.GOOS, runtime.GOARCH); why != "" {
		t.Skip(why)
	}
}

// Programs print what they have to say once, although their run is repeated to shrink the failure,
// which names where they have exited.
func TestRepeatedRunsAreSilent(t *testing.T) {
	needsPrograms(t)
	o := runScenario(t, "program-prints", "FAULTLINE_SHRINK=2m", "FAULTLINE_LOGS=live")
	o.wants(t, "it fails in the same way without faults", "the program of n1 exited with code 3 at program_silence_test.go:", "(3 times, first at 0s)")
	for _, text := range []string{"n1  the program prints", "the program logs"} {
		if n := strings.Count(o.text, text); n != 3 { // in one run n1 starts three times
			t.Errorf("%q appears %d times, want 3:\n%.5000s", text, n, o.text)
		}
	}
}
