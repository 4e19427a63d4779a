package cli

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/sweep"
)

func TestProgressLine(t *testing.T) {
	if line := progress(sweep.Status{Phase: "package 1 of 2: running TestKV of p", Took: 10 * time.Second}, sweep.Status{}); line != "10s: package 1 of 2: running TestKV of p" {
		t.Errorf("before the first seed the line is %q", line)
	}
	const hour = findings.VirtualTime(time.Hour)
	failing := []findings.Count{{Signature: findings.Signature{Kind: "invariant", Check: "no loss"}, Seeds: 3}}
	now := sweep.Status{Seeds: 12000, Virtual: 20 * hour, Took: 100 * time.Second, Tests: []sweep.TestStatus{{Test: findings.Test{Name: "TestKV"},
		Totals: findings.Totals{Seeds: 12000, Quiet: 12000, Failing: failing, Unmet: []findings.Property{{Kind: "sometimes", Name: "two leaders"}}}}}}
	const want = `1m40s: 12,000 seeds (200/s, 1 virtual hours/s), 0 new findings. A new failure in the next 1,000 seeds: at most 22% likely
  TestKV: 12,000 seeds in this version, 1 property never met, such as "two leaders"
    3 seeds failed: invariant "no loss"
`
	for _, terminal := range []bool{true, false} {
		var out strings.Builder
		(&display{out: &out, terminal: terminal, width: 200}).show(now, sweep.Status{Seeds: 10000, Virtual: 10 * hour, Took: 90 * time.Second})
		if out.String() != want {
			t.Errorf("with terminal=%v the progress is\n%swant\n%s", terminal, &out, want)
		}
	}
	lines := testProgress(sweep.TestStatus{Totals: findings.Totals{Failing: slices.Repeat(failing, maxFailing+2)}})
	if lines[len(lines)-1] != "    and 2 more findings" {
		t.Errorf("with many findings the lines are %q", lines)
	}
}

func TestWarningsWithJSON(t *testing.T) {
	var out, warnings strings.Builder
	d := (&session{Env: Env{Out: &out, Err: &warnings, Lookup: os.LookupEnv}}).newDisplay(true)
	d.line("building the tests")
	d.warn("no worker")
	if out.String() != "" || warnings.String() != "no worker\n" {
		t.Errorf("standard output has %q, and standard error %q", &out, &warnings)
	}
}
