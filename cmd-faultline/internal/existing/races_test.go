package existing

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// racesModule returns a copy of the module with small concurrency bugs.
func racesModule(t *testing.T) string {
	t.Helper()
	needs(t, "THOROUGH")
	return copyOf(t, "races")
}

const races = 13

func TestFindsRaces(t *testing.T) {
	dir := racesModule(t)
	t.Setenv("FAULTLINE_SHRINK", "off")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	for base := 1; base <= 5; base++ {
		t.Setenv("FAULTLINE_BASE_SEED", fmt.Sprint(base))
		result, out := run(t, dir)
		isMissed := func(o protocol.Outcome) bool { return o.Status != protocol.Failed }
		if len(result.Outcomes) != races || slices.ContainsFunc(result.Outcomes, isMissed) {
			t.Errorf("base seed %d: not all %d bugs are found:\n%s", base, races, out)
		}
	}
}

// Random schedules would hide an enumeration that loses schedules, and the bounded search would hide a
// reduction that does.
func TestEnumerationAloneFindsRaces(t *testing.T) {
	dir := racesModule(t)
	t.Setenv("FAULTLINE_SHRINK", "off")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_SEED", "0") // no random schedules
	finds := func(bugs int, args ...string) {
		t.Helper()
		result, out := run(t, dir, args...)
		if len(result.Outcomes) != bugs {
			t.Fatal(out)
		}
		for _, o := range result.Outcomes {
			if o.Status != protocol.Failed {
				t.Errorf("the bug of %s is not found: %v", o.Test, o.Schedules)
			}
		}
	}
	// This bug needs a timer to overtake a goroutine. With a long limit, the bounded search enumerates that.
	finds(1, "-run=TestLastItem", "--max-delay=1s")
	t.Setenv("SIMGO_ONLY_REDUCED", "1")
	// This bug is a data race.
	finds(1, "-run=TestFilledInAfterUnlock", "-race")
	// Twenty writers are too many to enumerate.
	finds(races-2, "-skip=TestLastItem|TestFilledInAfterUnlock", "-args", "-writers=4")
}

func TestFixedRacesPass(t *testing.T) {
	result, out := run(t, racesModule(t), "-args", "-fixed")
	if result.Failed || len(result.Outcomes) != races {
		t.Fatal(out)
	}
	for _, o := range result.Outcomes {
		if s := o.Schedules; s.Preemptions < 2 && !s.Exhaustive && o.Test != "TestOneAmongMany" || !s.Exhaustive && s.Random < 200 {
			t.Errorf("%s: %v", o.Test, s)
		}
	}
}

// Pins of switches still apply after lines have moved and another function has been added.
func TestPinsSurviveAnEdit(t *testing.T) {
	dir, artifacts := racesModule(t), t.TempDir()
	t.Setenv("FAULTLINE_ARTIFACTS", artifacts)
	result, _ := run(t, dir)
	for _, o := range result.Outcomes {
		if len(o.Findings) > 0 && o.Findings[0].SameAs != "" { // a cause is shrunk for only one of its tests
			run(t, dir, "-run=^"+o.Test+"$")
		}
	}
	shrunk, _ := filepath.Glob(filepath.Join(artifacts, "*", "*", "*", "schedule.min.json"))
	for _, schedule := range shrunk {
		test, _, _ := strings.Cut(filepath.Base(filepath.Dir(filepath.Dir(schedule))), "~")
		pins := filepath.Join(dir, "testdata", "faultline", test)
		if err := os.MkdirAll(pins, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(schedule, filepath.Join(pins, "race.json")); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(dir, "races_test.go")
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	edited := strings.NewReplacer("\tvar wg sync.WaitGroup\n", "\tvar wg sync.WaitGroup\n\tcount()\n", "*fixed {\n", "*fixed {\n// a comment\n").Replace(string(source))
	if err := os.WriteFile(file, []byte(edited+"\nfunc count() { new(atomic.Int32).Add(1) }\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("FAULTLINE_SHRINK", "off") // which also turns off the search near a pin
	if _, out := run(t, dir, "--seeds=1"); strings.Count(out, "/pin=race (") != races {
		t.Errorf("not all %d pins fail:\n%s", races, out)
	}
}

// The command hides the log of a test that passes, so an older pin must give a warning.
func TestOlderPinGivesAWarning(t *testing.T) {
	dir := quickModule(t, "timing")
	pin := fault.Schedule{Duration: time.Hour, Revision: fault.Revision - 1, Expect: &fault.Expect{Kind: "user", Check: "TestFixed"}}
	writeFiles(t, dir, map[string]string{
		"fixed/fixed_test.go":                        "package fixed\n\nimport \"testing\"\n\nfunc TestFixed(*testing.T) {}\n",
		"fixed/testdata/faultline/TestFixed/it.json": string(pin.Encode()),
	})
	result, out := run(t, dir, "./fixed")
	isAboutAge := func(warning string) bool { return strings.Contains(warning, "recorded by an older version") }
	if result.Failed || len(result.Outcomes) != 1 || !slices.ContainsFunc(result.Outcomes[0].Warnings, isAboutAge) {
		t.Errorf("the outcomes are %+v:\n%s", result.Outcomes, out)
	}
}
