package faultline

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	realTime = regexp.MustCompile(`\(?\d+\.\d+m?s\)?`)
	settings = regexp.MustCompile(`(?m)^.*settings from the environment.*\n`)
)

// sweepWith runs a scenario with many seeds in processes of their own, or in one process, and
// returns what it printed, without real times, and its results file.
func sweepWith(t *testing.T, name string, processes int) (text, results string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "results.jsonl")
	o := runScenario(t, name, "FAULTLINE_SEEDS=150", fmt.Sprint("FAULTLINE_PARALLEL=", processes), "FAULTLINE_RESULTS="+file, "FAULTLINE_ARTIFACTS=off")
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return realTime.ReplaceAllString(settings.ReplaceAllString(o.text, ""), "(time)"), string(data)
}

// firstDifference shows the first line that two outputs do not share.
func firstDifference(got, want string) string {
	a, b := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("with workers, line %d is\n%s\nwant\n%s", i+1, a[i], b[i])
		}
	}
	return fmt.Sprintf("%d lines with workers, want %d", len(a), len(b))
}

// A sweep in several processes prints and records what one process does, seed by seed.
func TestWorkersChangeNothing(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"slow", "slow-fails"} {
		want, wantResults := sweepWith(t, name, 1)
		got, gotResults := sweepWith(t, name, 2)
		if got != want || gotResults != wantResults {
			t.Errorf("%s: %s", name, firstDifference(got+gotResults, want+wantResults))
		}
		if n := strings.Count(gotResults, "\n"); n != 150 {
			t.Errorf("%s: %d results, want 150", name, n)
		}
	}
}

// What a worker had when it ended runs in the test's own process.
func TestWorkersMayEnd(t *testing.T) {
	t.Parallel()
	want, wantResults := sweepWith(t, "slow", 1)
	got, gotResults := sweepWith(t, "slow-exits", 2)
	note := regexp.MustCompile(`(?m)^.* that ran seeds ended early, and this one ran their seeds: exit status 3\n`)
	if !note.MatchString(got) {
		t.Errorf("no worker has ended early:\n%s", got)
	}
	if got = note.ReplaceAllString(got, ""); got != want || gotResults != wantResults {
		t.Error(firstDifference(got+gotResults, want+wantResults))
	}
}

// A seed that passes everywhere, but not with the same trace, is reported.
func TestProcessesDiffer(t *testing.T) {
	t.Parallel()
	o := runScenario(t, "slow-process-state", "FAULTLINE_SEEDS=150", "FAULTLINE_PARALLEL=2")
	o.wants(t, "--- FAIL", "runs of this seed differ between processes, and are the same within one", "in its attribute id:", "one process: ",
		"written by:", "faultline vet", " 1 failed")
	if o := runScenario(t, "slow-process-state", "FAULTLINE_SEEDS=150", "FAULTLINE_PARALLEL=2", "FAULTLINE_CHECK_DETERMINISM=0"); o.failed {
		t.Errorf("the check ran although it is off:\n%s", o.text)
	}
}

// Workers use one processor each, but not if the system can tell.
func TestWorkersShareProcessors(t *testing.T) {
	t.Parallel()
	settings := []string{"FAULTLINE_SEEDS=300", "FAULTLINE_PARALLEL=2", "GOMAXPROCS=2"}
	runScenario(t, "slow-prints-processors", settings...).wants(t, "processors: 2", "processors: 1")
	o := runScenario(t, "slow-traces-processors", settings...)
	if o.failed || strings.Contains(o.text, "processors: 1") {
		t.Errorf("seeds have run with the limit:\n%s", o.text)
	}
}

// The first run of a process is compared, because a replay is one.
func TestFirstRunOfWorkerDiffers(t *testing.T) {
	t.Parallel()
	runScenario(t, "slow-cold-worker", "FAULTLINE_SEEDS=150", "FAULTLINE_PARALLEL=2", "GOMAXPROCS=2").wants(t, "--- FAIL", "first_seed_in_another_process")
}

// A seed that fails in one process and passes in another is reported.
func TestWorkersDisagree(t *testing.T) {
	t.Parallel()
	o := runScenario(t, "slow-fails-elsewhere", "FAULTLINE_SEEDS=150", "FAULTLINE_PARALLEL=2")
	o.wants(t, "--- FAIL", "this seed passes here, but failed in another process of this test: check \"number\" failed", " 1 failed")
}
