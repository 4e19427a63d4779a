package faultline

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/pins"
)

// A fault whose target was edited hits the new target, or the replay says what is in the way.
func TestEditedTarget(t *testing.T) {
	path := filepath.Join(t.TempDir(), "edited.json")
	replay := func(recorded ...string) *outcome {
		s := fault.Schedule{Seed: 7, Duration: time.Second, Faults: []fault.Fault{{ID: "kill#1", Kind: fault.Kill,
			At: 300 * time.Millisecond, For: 10 * time.Millisecond, Target: fault.Target{Nodes: []string{"n2"}}, Nodes: recorded}}}
		if err := os.WriteFile(path, s.Encode(), 0o600); err != nil {
			t.Fatal(err)
		}
		return runScenario(t, "pass", "FAULTLINE_SCHEDULE="+path)
	}
	o := replay("n1")
	if o.wants(t, `edited.json: faults[0] (kill#1): its target is {"nodes":["n2"]}, but the recorded nodes [n1] would be hit; remove "nodes" and "outcome" from the fault`); !o.failed {
		t.Errorf("the edited target has no effect, and the replay passes:\n%s", o.text)
	}
	for _, recorded := range [][]string{nil, {"n2"}, {"n1", "n2"}} {
		if o := replay(recorded...); o.failed {
			t.Errorf("the recorded nodes %v are refused:\n%s", recorded, o.text)
		}
	}
}

// Schedules of the first version have no checksums of targets. Edited names of nodes are refused all
// the same, also in shrunk ones.
func TestEditedTargetOfAnOldFile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(runScenario(t, "crash-and-loss").dir(t), artifact.MinimalFile)
	s, err := pins.LoadSchedule(file)
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Faults {
		f := &s.Faults[i]
		f.Aim, f.Target = "", fault.Target{Nodes: []string{"c1"}}
	}
	if err := os.WriteFile(file, s.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	runScenario(t, "crash-and-loss", "FAULTLINE_SCHEDULE="+file, "FAULTLINE_SHRINK=off").wants(t, `its target is {"nodes":["c1"]}, but the recorded nodes [`)
}

// The same holds for all that a target can be, in whole and in shrunk schedules, and for each way to
// replay them. Without an edit they replay.
func TestEditedTargets(t *testing.T) {
	first := runScenario(t, "crash-and-loss")
	dir := first.dir(t)
	for _, name := range []string{artifact.ScheduleFile, artifact.MinimalFile} {
		file := filepath.Join(dir, name)
		whole, err := pins.LoadSchedule(file)
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(whole.Faults, func(f fault.Fault) bool { return len(f.Nodes) > 0 && f.Target.Group == "servers" })
		if i < 0 {
			t.Fatalf("%s: no fault has hit a server: %+v", name, whole.Faults)
		}
		pins := pinIn(t, first, name)
		pin, err := filepath.Glob(filepath.Join(pins, "testdata", "faultline", "*", "it.json"))
		if err != nil || len(pin) != 1 {
			t.Fatalf("the pins are %s (%v)", pin, err)
		}
		ways := map[string]string{"FAULTLINE_SCHEDULE=" + file: file, "SCENARIO_DIR=" + pins: pin[0]}
		if name == artifact.ScheduleFile {
			ways["FAULTLINE_REPLAY="+dir] = file
		}
		for way, path := range ways {
			for _, c := range []struct {
				edit func(f *fault.Fault)
				want string // empty if the schedule replays
			}{
				{func(*fault.Fault) {}, ""},
				{func(f *fault.Fault) { f.Target.Group = "clients" }, `"group":"clients"`},
				{func(f *fault.Fault) { f.Target.Role = "leader" }, `"role":"leader"`},
				{func(f *fault.Fault) { f.Target = fault.Target{Nodes: []string{"c1"}} }, `{"nodes":["c1"]}`},
				{func(f *fault.Fault) { f.Target, f.Nodes, f.Outcome = fault.Target{Nodes: []string{"c1"}}, nil, "" }, ""},
			} {
				s := *whole
				s.Faults = slices.Clone(whole.Faults)
				c.edit(&s.Faults[i])
				if err := os.WriteFile(path, s.Encode(), 0o600); err != nil {
					t.Fatal(err)
				}
				o := runScenario(t, "crash-and-loss", way, "FAULTLINE_SHRINK=off", "FAULTLINE_SEEDS=1")
				refused := strings.Contains(o.text, "its target is ")
				if o.wants(t, c.want); refused != (c.want != "") || refused && strings.Contains(o.text, `"no loss after a crash" failed`) {
					t.Errorf("%s with an edit to %s: refused is %v:\n%s", way, c.want, refused, o.text)
				}
			}
			if err := os.WriteFile(path, whole.Encode(), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
}
