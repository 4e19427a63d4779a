package workload_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/workload"
)

// acceptEntries lets the later child processes of a test accept some failures.
func acceptEntries(t *testing.T, signatures []string) {
	t.Helper()
	var text strings.Builder
	for _, signature := range signatures {
		entry := accepted.Entry{Package: gotest.Find(t.Name()).Package, Test: t.Name(), Class: finding.OfRun, Signature: signature}
		text.WriteString(entry.String() + "\n")
	}
	t.Chdir(t.TempDir())
	if err := os.WriteFile(accepted.FileName, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
}

// needsCoordinator adds a system that serves nobody while n1 is paused, in the runs for which isNeeded is true.
func needsCoordinator(w *faultline.World, isNeeded bool) {
	serve := func(f *front, c command) reply {
		for _, active := range w.Active() {
			if isNeeded && active.Kind == fault.Pause && len(active.Nodes) > 0 && active.Nodes[0] == "n1" {
				return reply{Failure: "no coordinator"}
			}
		}
		return f.apply(c)
	}
	workload.Add(w, workload.Options{}, addFronts(w, serve).counter())
	w.Faults(fault.Default().Only(fault.Pause))
}

const adviceOfCoordinator = `if that is by design, pass this to workload.Add: workload.Needs{Servers: []string{"n1"}`

func TestStallOfTheBaselineIsOneFinding(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) { needsCoordinator(w, os.Getenv("IS_FIXED") == "") })
		return
	}
	const budget = "FAULTLINE_BUDGET=300ms"
	pattern, isRed, artifacts := "^"+t.Name()+"$", "--- FAIL: "+t.Name()+" ", t.TempDir()
	output := childOutput(pattern, budget, "FAULTLINE_ARTIFACTS="+artifacts, "FAULTLINE_SHRINK=1s")
	wantOutput(t, output, isRed, ": 1 finding in ", "in the first run", "these are the last calls", adviceOfCoordinator)

	seed := regexp.MustCompile(`FAULTLINE_SEED=\w+:baseline`).FindString(output)
	schedules, _ := filepath.Glob(filepath.Join(artifacts, "*", "*", "*", "schedule.json"))
	if seed == "" || len(schedules) != 1 {
		t.Fatalf("want a replay command and one schedule, got %q:\n%s", schedules, output)
	}
	for _, replay := range []string{seed, "FAULTLINE_SCHEDULE=" + schedules[0]} {
		wantOutput(t, childOutput(pattern, replay), isRed, adviceOfCoordinator)
		wantOutput(t, childOutput(pattern, replay, "IS_FIXED=1"), "\nPASS\n")
	}

	results := filepath.Join(t.TempDir(), "results")
	childOutput(pattern, "FAULTLINE_SEEDS=3", "FAULTLINE_KEEP_GOING=0", "FAULTLINE_RESULTS="+results, protocol.ExcludeNested(filepath.Dir(results)))
	lines, _, err := protocol.ReadLines[protocol.Result](results, 0)
	if err != nil || len(lines) < 2 || !lines[0].HasFailed() || lines[0].Name() != lines[1].Name()+":baseline" {
		t.Errorf("a sweep gets %+v (%v), want the failed baseline and then its seed", lines, err)
	}

	_, told := accepting(t, nil, budget)
	if len(told.New) != 1 {
		t.Fatalf("want one entry, got %q", told.New)
	}
	acceptEntries(t, told.New)
	wantOutput(t, childOutput(pattern, budget), "\nPASS\n")
}

func TestStallOfACoreShowsItsAdvice(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) { needsCoordinator(w, w.Seed() != startup.FirstSeed) })
		return
	}
	wantOutput(t, childOutput("^"+t.Name()+"$", "FAULTLINE_KEEP_GOING=0"), adviceOfCoordinator)
}

// A written check fails only in the baseline.
func TestAcceptedBaselineFailsNoOtherRun(t *testing.T) {
	setup := func(w *faultline.World) {
		serve := func(f *front, c command) reply {
			if w.Seed() == startup.FirstSeed && len(c.Value) > 100 {
				w.Fail("small values", "a value is large")
			}
			return f.apply(c)
		}
		workload.Add(w, withoutFailover, addFronts(w, serve).keys())
	}
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{Seeds: 4}, setup)
		return
	}
	if out, err := faultline.Once(faultline.Options{}, 1, setup); err != nil || out.Failure == nil || out.Failure.Check != "small values" {
		t.Errorf("a single run ends with %v and %v, want the failure of its baseline", out.Failure, err)
	}
	_, told := accepting(t, nil)
	if len(told.New) != 1 || !strings.HasSuffix(told.New[0], "value is large | needs no fault") {
		t.Fatalf("want one entry without faults, got %q", told.New)
	}
	acceptEntries(t, told.New)
	wantOutput(t, childOutput("^"+t.Name()+"$"), "4 runs, 0 failed", "1 run had accepted failures", "\nPASS\n")
}

func TestBaselineWithoutSamplesNeverPasses(t *testing.T) {
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
			serve := func(f *front, c command) reply {
				if w.Seed() == startup.FirstSeed {
					panic("planted")
				}
				return f.apply(c)
			}
			workload.Add(w, withoutFailover, addFronts(w, serve).keys())
		})
		return
	}
	pattern, isRed := "^"+t.Name()+"$", "--- FAIL: "+t.Name()+" "
	output := childOutput(pattern)
	wantOutput(t, output, isRed, "1 finding in 1 run\n", "panics: planted, in the first run")
	wantOutput(t, childOutput(pattern, "FAULTLINE_SEED=1"), isRed, "planted")
	output, told := accepting(t, nil)
	wantOutput(t, output, protocol.UncheckedAttr)
	acceptEntries(t, told.New)
	wantOutput(t, childOutput(pattern), isRed, "so no run can be checked; fix that failure, even if it is accepted")
}
