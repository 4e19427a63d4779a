package faultline

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/pins"
)

// The pin command of a failure names the file that faultline pin would, and never one
// in which another failure of that check and seed is pinned.
func TestPinLineReplacesNoOtherPin(t *testing.T) {
	dir := t.TempDir()
	pins := filepath.Join(dir, artifact.PinDir("TestScenario/#00"))
	first := runScenario(t, "nth-message", "FAULTLINE_SHRINK=off", "FAULTLINE_SEEDS=30", "SCENARIO_DIR="+dir)
	seed := first.report(t).Seed
	name := artifact.PinName("the fourth", uint64(seed))
	from, to := first.pinLine(t, pins)
	if want := filepath.Join(pins, name+".json"); to != want {
		t.Errorf("the failure is to be pinned as %s, want %s", to, want)
	}
	data, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(pins, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(to, data, 0o600); err != nil {
		t.Fatal(err)
	}
	again := []string{"FAULTLINE_SHRINK=off", "FAULTLINE_SEED=" + seed.String(), "SCENARIO_DIR=" + dir}
	if _, same := runScenario(t, "nth-message", again...).pinLine(t, pins); same != to {
		t.Errorf("the same failure is to be pinned as %s, want %s", same, to)
	}
	other := filepath.Join(pins, name+"-2.json")
	if _, got := runScenario(t, "nth-message-other", again...).pinLine(t, pins); got != other {
		t.Errorf("another failure is to be pinned as %s, want %s", got, other)
	}
	if err := os.WriteFile(other, []byte("no schedule"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, got := runScenario(t, "nth-message-other", again...).pinLine(t, pins); got != filepath.Join(pins, name+"-3.json") {
		t.Errorf("a file that cannot be read is to be replaced: %s", got)
	}
}

// A pin that fails otherwise than it expects says so, in the output and in the report,
// and is kept.
func TestPinFailsOtherwise(t *testing.T) {
	pins := pinIn(t, runScenario(t, "nth-message", "FAULTLINE_SHRINK=off", "FAULTLINE_SEEDS=30"), artifact.ScheduleFile)
	env := []string{"SCENARIO_DIR=" + pins, "FAULTLINE_SHRINK=off"}
	const not = "this is not the pinned failure"
	expects, is := `it.json expects invariant "the fourth": the fourth is not there`, `this is invariant "the fourth": nobody knows where the fourth is`
	o := runScenario(t, "nth-message-other", env...)
	o.wants(t, "/pin=it", not, expects, is)
	if got := o.report(t).Failure.Detail; !strings.Contains(got, not) || !strings.Contains(got, expects) || !strings.Contains(got, is) {
		t.Errorf("the report says %q of the pin", got)
	}
	if _, to := o.pinLine(t, t.TempDir()); filepath.Base(to) == "it.json" {
		t.Error("the pin command replaces the pin of the other failure")
	}
	o = runScenario(t, "nth-message", env...)
	if o.wants(t, "/pin=it"); strings.Contains(o.text, not) || o.report(t).Failure.Detail != "" {
		t.Errorf("the pinned failure is taken for another one:\n%s", o.text)
	}
}

// An older pin runs by today's rules. It never passes in silence, and the pin command of its failure renews it.
func TestOlderPin(t *testing.T) {
	dir := pinIn(t, runScenario(t, "invariant-late", "FAULTLINE_SHRINK=off"), artifact.ScheduleFile)
	folder := filepath.Join(dir, artifact.PinDir("TestScenario/#00"))
	const older = "pin=it passes, but it was recorded by an older version of faultline"
	if o := runScenarioArgs(t, "invariant-mended", nil, "SCENARIO_DIR="+dir); strings.Contains(o.text, older) {
		t.Errorf("a new pin counts as older:\n%s", o.text)
	}

	s, err := pins.LoadSchedule(filepath.Join(folder, "it.json"))
	if err != nil {
		t.Fatal(err)
	}
	s.Revision--
	if err := os.WriteFile(filepath.Join(folder, "it.json"), s.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	o := runScenarioArgs(t, "invariant-mended", nil, "SCENARIO_DIR="+dir)
	if o.wants(t, older, "run faultline pin on the artifact", "Similar schedules pass too"); o.failed {
		t.Errorf("an older pin fails after the fix:\n%s", o.text)
	}

	o = runScenarioArgs(t, "invariant-late", nil, "SCENARIO_DIR="+dir)
	o.wants(t, "/pin=it", `invariant "few messages" failed`)
	o.pinLine(t, folder)
	for _, name := range []string{artifact.ScheduleFile, artifact.MinimalFile} {
		if renewed, err := pins.LoadSchedule(filepath.Join(o.dir(t), name)); err != nil || renewed.IsOlder() {
			t.Errorf("%s of an older pin's failure is older too, or is unreadable: %v", name, err)
		}
	}
}

// A test that faultline repro has written is a pin too.
func TestOlderScheduleInSource(t *testing.T) {
	for revision, isOlder := range map[int]bool{fault.Revision: false, fault.Revision - 1: true} {
		s := fault.Schedule{Seed: 7, Duration: time.Second, Revision: revision}
		file := filepath.Join(t.TempDir(), driver.ReproFile)
		if err := os.WriteFile(file, s.Encode(), 0o600); err != nil {
			t.Fatal(err)
		}
		o := runScenario(t, "pass", "FAULTLINE_SCHEDULE="+file)
		if o.failed || strings.Contains(o.text, "recorded by an older version") != isOlder {
			t.Errorf("a schedule of revision %d gives\n%s", revision, o.text)
		}
	}
}

// The name of a guided run is still read, but it no longer says which faults the run has.
func TestNameOfGuidedRun(t *testing.T) {
	o := runScenario(t, "pass", "FAULTLINE_SEED=0x1@1.5s+0x2")
	if o.wants(t, "its name is from an older version of faultline", "schedule.json"); o.failed {
		t.Error(o.text)
	}
}

// pinLine returns the schedule that the pin command of the output takes, and the file in the directory
// pins that it writes. The command must have --force if and only if that file exists.
func (o *outcome) pinLine(t *testing.T, pins string) (from, to string) {
	t.Helper()
	m := regexp.MustCompile(`(?m)^ *pin: +faultline pin(?: --name (\S+))?( --force)? '?([^']*?)'?$`).FindStringSubmatch(o.text)
	if m == nil {
		t.Fatalf("the output has no pin command:\n%s", o.text)
	}
	r := o.report(t)
	to = filepath.Join(pins, cmp.Or(m[1], artifact.PinName(r.Failure.Check, uint64(r.Seed)))+".json")
	if _, err := os.Stat(to); (err == nil) != (m[2] != "") {
		t.Errorf("%s does not fit the file: %v", m[0], err)
	}
	return filepath.Join(m[3], artifact.ScheduleFile), to
}

// A schedule file that is too large is refused by its size, without reading it.
func TestOversizedScheduleIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "big.json")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	if err := f.Truncate(fault.MaxSchedule + 1); err != nil { // sparse
		t.Fatal(err)
	}
	_, err = pins.LoadSchedule(path)
	want := path + " is larger than 256 MiB, the most that is read; make it smaller"
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// A pin that names a node that is called otherwise now is left out, with what does not
// fit; the other pins and the seeds run. A schedule that is asked for must fit.
func TestStalePin(t *testing.T) {
	dir := t.TempDir()
	pins := filepath.Join(dir, artifact.PinDir("TestScenario/#00"))
	if err := os.MkdirAll(pins, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, node := range []string{"n1", "a9"} { // the stale one runs first
		s := fault.Schedule{Seed: 7, Duration: time.Second, Faults: []fault.Fault{{ID: "kill#1", Kind: fault.Kill,
			At: 300 * time.Millisecond, For: 10 * time.Millisecond, Target: fault.Target{Nodes: []string{node}}}}}
		if err := os.WriteFile(filepath.Join(pins, "of-"+node+".json"), s.Encode(), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const why = `fault: fault 1 (kill#1): unknown node "a9"; the nodes are [n1 n2 n3 c1]`
	o := runScenarioArgs(t, "pass", nil, "SCENARIO_DIR="+dir)
	o.wants(t, "/pin=of-a9", "of-a9.json, which is stale: it no longer matches the setup: "+why,
		"/pin=of-n1", "/seed=0x", "faultline: 1 stale pin was not run; ", "\tof-a9.json: "+why, "3 runs (1 of pinned failures), 0 failed")
	if !o.failed || strings.Contains(o.text, "the setup is wrong") {
		t.Errorf("the stale pin has passed, or the setup is blamed for it:\n%s", o.text)
	}
	o = runScenario(t, "pass", "FAULTLINE_SCHEDULE="+filepath.Join(pins, "of-a9.json"))
	if o.wants(t, "the setup is wrong, nothing was run: "+why); !o.failed {
		t.Errorf("a schedule that does not fit has passed:\n%s", o.text)
	}
	o = runScenarioArgs(t, "wrong-setup", nil, "SCENARIO_DIR="+dir)
	if o.wants(t, "/pin=of-a9", "the setup is wrong, nothing was run: "); !o.failed || strings.Contains(o.text, "stale") {
		t.Errorf("a wrong setup is taken for a stale pin:\n%s", o.text)
	}
}
