package faultline

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

// A pin whose fate has lost its message says how far it came, and finds the
// failure beside it.
func TestPinFindsItsFailureNearBy(t *testing.T) {
	first := runScenario(t, "nth-message", "FAULTLINE_SHRINK=2m", "FAULTLINE_SEEDS=30")
	pins := pinIn(t, first, "schedule.min.json")
	o := runScenarioArgs(t, "nth-message", nil, "SCENARIO_DIR="+pins, "FAULTLINE_SEEDS=1")
	o.wants(t, "/pin=it", "replayed 1 of 1 entries", `invariant "the fourth" failed`)
	// Two more messages before it: it is known by its name.
	o = runScenarioArgs(t, "nth-message-more", nil, "SCENARIO_DIR="+pins, "FAULTLINE_SEEDS=1")
	o.wants(t, "/pin=it", "replayed 1 of 1 entries", `invariant "the fourth" failed`)
	// All later, too: it is looked for by its number.
	o = runScenarioArgs(t, "nth-message-edited", nil, "SCENARIO_DIR="+pins, "FAULTLINE_SEEDS=1")
	o.wants(t, "/pin=it", "the pin no longer reproduces its failure: replayed 0 of 1 entries", "with fates 2 later it fails (similar schedule ", `invariant "the fourth" failed`, "faultline pin --name it --force ")
	if !o.failed || strings.Contains(o.text, "passes now") {
		t.Errorf("the pin has passed:\n%s", o.text)
	}
	o = runScenarioArgs(t, "nth-message-mended", nil, "SCENARIO_DIR="+pins, "FAULTLINE_SEEDS=1")
	if o.wants(t, "passes now; it was recorded with"); o.failed || strings.Contains(o.text, "Similar schedules") {
		t.Errorf("the mended pin has failed, or was not believed although all of it came up:\n%s", o.text)
	}
	o = runScenarioArgs(t, "nth-message-edited-mended", nil, "SCENARIO_DIR="+pins, "FAULTLINE_SEEDS=1")
	if o.wants(t, "the pin passes, but 1 of its 1 entries did not apply; the code around it has changed. If the bug is not fixed, record a new pin. Similar schedules pass too (48 runs)", "passes now; it was recorded with"); o.failed {
		t.Errorf("the mended pin has failed:\n%s", o.text)
	}
}

// What shrinking has left is not shrunk again, nor is what has a shrunk schedule
// already, unless it is asked for.
func TestReplaysAreNotShrunkAgain(t *testing.T) {
	t.Parallel()
	first := runScenario(t, "nth-message", "FAULTLINE_SHRINK=2m", "FAULTLINE_SEEDS=30")
	dir := first.dir(t)
	small := filepath.Join(dir, artifact.MinimalFile)
	const left = "not shrunk: this schedule is shrunk already; FAULTLINE_SHRINK=40s shrinks it again"
	before := "not shrunk: it was shrunk before, to 0 faults, 1 choice in " + small + "; FAULTLINE_SHRINK=40s shrinks it again"
	pins := pinIn(t, first, artifact.MinimalFile)
	seed := "FAULTLINE_SEED=" + first.report(t).Seed.String()
	for _, c := range []struct{ env, want string }{
		{"FAULTLINE_SCHEDULE=" + small, left},
		{"SCENARIO_DIR=" + pins, left},
		{"FAULTLINE_SCHEDULE=" + filepath.Join(dir, artifact.ScheduleFile), before},
		{"FAULTLINE_REPLAY=" + dir, before},
		{seed, before},
	} {
		o := runScenario(t, "nth-message", c.env, "FAULTLINE_ARTIFACTS="+first.root)
		if o.wants(t, `invariant "the fourth" failed`, c.want); !o.failed || strings.Contains(o.text, "the shrunk run fails") {
			t.Errorf("%s: it has passed, or was shrunk again:\n%s", c.env, o.text)
		}
	}
	o := runScenario(t, "nth-message", seed, "FAULTLINE_ARTIFACTS="+first.root, "FAULTLINE_SHRINK=2m")
	o.wants(t, "the shrunk run fails in the same way with only 1 of ")
	o = runScenario(t, "nth-message-other", "FAULTLINE_SCHEDULE="+small, "FAULTLINE_ARTIFACTS="+first.root)
	if o.wants(t, `invariant "the fourth" failed`); strings.Contains(o.text, left) {
		t.Errorf("another failure was taken for the one that was shrunk:\n%s", o.text)
	}
}
