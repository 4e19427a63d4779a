package existing

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestWarningsHideNoRace(t *testing.T) {
	result, out := run(t, quickModule(t, "timing"), "--timing=warn", "--leaks=warn")
	const order = string(finding.Order)
	want := map[string]string{
		"TestRaceWithOwnTimer":     order,
		"TestRaceWithNetwork":      order,
		"TestPanicAfterSleep":      order,
		"TestRaceBehindShortSleep": order,
		"TestRaceAtFragileCheck":   order,
		"TestRaceWhilePolling":     order,
		"TestLostWakeUp":           "deadlock",
		"TestLockIsNeverReleased":  "deadlock",
	}
	if got := classes(result); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v\n%s", got, want, out)
	}
	for _, o := range result.Outcomes {
		isFragile := strings.HasPrefix(o.Test, "TestFragile") && o.Test != "TestFragileTable"
		if (o.Status == protocol.Failed) != (want[o.Test] != "") || isFragile && len(o.Fragile) == 0 {
			t.Errorf("%s has %s, with %d warnings", o.Test, o.Status, len(o.Fragile))
		}
	}
}

// Package triage has the rules for causes. These runs must supply their facts.
func TestFactsOfStalledRuns(t *testing.T) {
	const tests = "-run=TestRaceWith|TestRaceWhilePolling|TestLostWakeUp|TestLeftBehind"
	result, out := run(t, quickModule(t, "timing"), tests)
	last := map[string]finding.Finding{}
	for _, o := range result.Outcomes {
		for _, f := range o.Findings {
			last[o.Test] = f
		}
	}
	for test, want := range map[string]finding.Class{
		"TestRaceWithOwnTimer": finding.Order,
		"TestRaceWithNetwork":  finding.Order,
		"TestLostWakeUp":       finding.Deadlock,
		"TestLeftBehindALock":  finding.Leak,
	} {
		if got := last[test].Class; got != want {
			t.Errorf("%s has the class %q, want %q\n%s", test, got, want, out)
		}
	}
	if !finding.SameCause(last["TestRaceWithOwnTimer"], last["TestRaceWhilePolling"]) {
		t.Errorf("two races with one timer have two causes:\n%s", out)
	}
}

func TestOneCauseIsShrunkAndToldOnce(t *testing.T) {
	result, out := run(t, quickModule(t, "timing"), "-run=TestFragileTable", "-parallel=1")
	var all, shrunk int
	for _, o := range result.Outcomes {
		for _, f := range o.Findings {
			all++
			if f.SameAs == "" {
				shrunk++
			}
		}
	}
	if all != 6 || shrunk != 1 || strings.Count(out, "the test fails only if") != 1 {
		t.Errorf("%d of %d failures were shrunk, want 1 of 6 and one report:\n%s", shrunk, all, out)
	}
}

func TestNewTimingEntryHidesNoRace(t *testing.T) {
	dir := quickModule(t, "timing")
	const racy, sound = "return pending + m.total.Load()", "return max(pending, 1)"
	edit(t, filepath.Join(dir, "code.go"), racy, sound)
	run(t, dir, "-run=TestRaceAtFragileCheck", "--accept")
	edit(t, filepath.Join(dir, "code.go"), sound, racy)
	if result, out := run(t, dir, "-run=TestRaceAtFragileCheck"); classes(result)["TestRaceAtFragileCheck"] != string(finding.Order) {
		t.Errorf("got %v, want only the new race\n%s", classes(result), out)
	}
}

func TestTimersOfADependency(t *testing.T) {
	result, out := run(t, quickModule(t, "paced"))
	const order = string(finding.Order)
	want := map[string]string{
		"TestRaceWithAfter": order,
		"TestRaceWithLater": order,
		"TestFragile":       "timing",
		"TestMockFails":     order,
		"TestMockBlocks":    "deadlock",
	}
	if got := classes(result); !maps.Equal(got, want) {
		t.Fatalf("got %v, want %v\n%s", got, want, out)
	}
	blocks := result.Outcomes[len(result.Outcomes)-1].Findings[0]
	for _, o := range result.Outcomes {
		if same := finding.SameCause(o.Findings[0], blocks); same != strings.HasPrefix(o.Test, "TestMock") {
			t.Errorf("%s has the cause of TestMockBlocks: %v\n%s", o.Test, same, out)
		}
	}
}

func TestSwitchInADependencyNamesItsCaller(t *testing.T) {
	_, out := run(t, quickModule(t, "paced"), "-run=TestMockFails")
	for _, want := range []string{"is preempted at clock.go:26 < code_test.go:", ": wg.Go(func() { m.Tick() })"} {
		if !strings.Contains(out, want) {
			t.Errorf("the report lacks %q:\n%s", want, out)
		}
	}
}
