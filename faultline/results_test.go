package faultline

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// In CI the results belong beside the artifacts, and that directory is not there before the
// first failure.
func TestResultsMakeTheirDirectory(t *testing.T) {
	dir := t.TempDir()
	results, coverage := filepath.Join(dir, "a", "b", "results.jsonl"), filepath.Join(dir, "c", "coverage.jsonl")
	o := runScenario(t, "pass", "FAULTLINE_RESULTS="+results, "FAULTLINE_COVERAGE="+coverage)
	if o.failed {
		t.Fatalf("it failed:\n%s", o.text)
	}
	for _, path := range []string{results, coverage} {
		if info, err := os.Stat(path); err != nil || info.Size() == 0 {
			t.Errorf("nothing is in %s (%v)", path, err)
		}
	}
}

// A sweep counts the lines of the tests that it starts. A process that such a test starts in turn
// inherits the environment, and can still report to files of its own.
func TestResultsOfNestedProcesses(t *testing.T) {
	const variable = "NESTED_RESULTS"
	report := func(dir string, more ...string) {
		runScenario(t, "pass", append(more, "FAULTLINE_RESULTS="+filepath.Join(dir, "results"), "FAULTLINE_COVERAGE="+filepath.Join(dir, "coverage"))...)
	}
	if dir := os.Getenv(variable); dir != "" { // as a test of the sweep
		report(dir)
		return
	}
	swept, elsewhere := t.TempDir(), t.TempDir()
	for _, dir := range []string{swept, elsewhere} {
		cmd, err := testbinary.Again(t.Context(), t)
		if err != nil {
			t.Fatal(err)
		}
		cmd.Env = append(cmd.Env, variable+"="+dir, protocol.ExcludeNested(swept))
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	files := func(dir string) int {
		list, err := os.ReadDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		return len(list)
	}
	if files(swept) != 0 || files(elsewhere) != 2 {
		t.Errorf("nested processes have left %d files for the sweep and %d elsewhere, want 0 and 2", files(swept), files(elsewhere))
	}
	if report(swept, protocol.ExcludeNested(swept)); files(swept) != 2 {
		t.Errorf("a test of the sweep has left %d files, want 2", files(swept))
	}
}

// Each seed has a line, so that lines count seeds.
func TestResultsHaveWrongSetups(t *testing.T) {
	file := filepath.Join(t.TempDir(), "results.jsonl")
	runScenario(t, "wrong-later", "FAULTLINE_RESULTS="+file).wants(t, "5 runs, 4 failed")
	data, err := os.ReadFile(file)
	wrong := strings.Count(string(data), `"result":"fail","kind":"wrong setup","check":"wrong setup","site":"kernel two nodes are called #`)
	if err != nil || strings.Count(string(data), "\n") != 5 || wrong != 4 {
		t.Errorf("of 5 seeds, 4 with a wrong setup, the results are (%v)\n%s", err, data)
	}
}

// Parts of a list of seeds add up to the list.
func TestFromGoesOn(t *testing.T) {
	seeds := func(env ...string) string {
		t.Helper()
		file := filepath.Join(t.TempDir(), "results.jsonl")
		runScenario(t, "pass", append(env, "FAULTLINE_RESULTS="+file)...)
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	whole := seeds("FAULTLINE_SEEDS=5")
	parts := seeds("FAULTLINE_SEEDS=3") + seeds("FAULTLINE_SEEDS=2", "FAULTLINE_FROM=3")
	if whole != parts || strings.Count(whole, "\n") != 5 {
		t.Errorf("the parts have\n%s\nand the whole list\n%s", parts, whole)
	}
}

// A part of the list saves a property as soon as a seed meets it. Its lines add up to the one line
// of a whole list.
func TestFromSavesCoverageEarly(t *testing.T) {
	cover := func(env ...string) (lines []artifact.Coverage) {
		t.Helper()
		file := filepath.Join(t.TempDir(), "coverage.jsonl")
		runScenario(t, "sometimes", append(env, "FAULTLINE_SEEDS=5", "FAULTLINE_COVERAGE="+file)...)
		data, err := os.ReadFile(file)
		if err == nil {
			lines, err = artifact.ReadCoverage(bytes.NewReader(data), file)
		}
		if err != nil {
			t.Fatal(err)
		}
		return lines
	}
	whole, part := cover(), cover("FAULTLINE_FROM=0")
	if len(whole) != 1 || len(part) != 2 || part[0].Runs != 1 {
		t.Fatalf("the whole list has %+v, want one line; the part has %+v, want a line after the first seed and one at the end", whole, part)
	}
	if part[0].Merge(part[1]); !reflect.DeepEqual(part[0], whole[0]) {
		t.Errorf("the lines add up to %+v, want %+v", part[0], whole[0])
	}
}

// A variable overrides Options.KeepGoing in both directions.
func TestKeepGoingByVariable(t *testing.T) {
	runScenario(t, "user", "FAULTLINE_KEEP_GOING=1", "FAULTLINE_SEEDS=3", "FAULTLINE_SHRINK=off").wants(t, "3 runs, 3 failed")
	runScenario(t, "keep-going", "FAULTLINE_KEEP_GOING=0", "FAULTLINE_SHRINK=off").wants(t, "1 run, 1 failed")
}

// Pins belong to no part of the list.
func TestFromLeavesOutPins(t *testing.T) {
	dir := pinIn(t, runScenario(t, "nth-message", "FAULTLINE_SHRINK=off", "FAULTLINE_SEEDS=30"), artifact.ScheduleFile)
	env := []string{"SCENARIO_DIR=" + dir, "FAULTLINE_SEEDS=1"}
	runScenario(t, "nth-message-mended", env...).wants(t, "/pin=it", "2 runs (1 of pinned failures)")
	runScenario(t, "nth-message-mended", append(env, "FAULTLINE_FROM=0")...).wants(t, "1 run, 0 failed")
}
