package faultline

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/kernel"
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

// workerScenarios are sweeps that are slow enough for workers. f is called at the end of each
// run with a number that the seed decides.
func workerScenarios() map[string]scenario {
	var cold sync.Once
	slow := func(f func(w *World, n uint64)) func(*testing.T, *World) {
		return func(_ *testing.T, w *World) {
			w.Server("n1", func(n *Node) kernel.Handler { return &echo{n: n} })
			w.Final("end", func() error {
				time.Sleep(5 * time.Millisecond)
				n := w.Sim().Stream("number").At(0) % 1000
				fmt.Println("number", n)
				f(w, n)
				return nil
			})
		}
	}
	going := Options{KeepGoing: true, ShrinkBudget: -1}
	return map[string]scenario{
		"slow": {setup: slow(func(*World, uint64) {})},
		"slow-fails": {opt: going, setup: slow(func(w *World, n uint64) {
			if n%25 == 0 {
				w.Fail("number", "planted %d", n)
			}
		})},
		"slow-exits": {setup: slow(func(_ *World, n uint64) {
			if env.WorkerOf != "" && n%25 == 0 {
				os.Exit(3)
			}
		})},
		"slow-fails-elsewhere": {setup: slow(func(w *World, _ uint64) {
			if env.WorkerOf != "" {
				w.Fail("number", "planted elsewhere")
			}
		})},
		"slow-process-state": {setup: slow(func(w *World, _ uint64) {
			w.Sim().Log("process", kernel.Int("id", int64(os.Getpid())))
		})},
		"slow-prints-processors": {setup: slow(func(*World, uint64) { fmt.Println("processors:", runtime.GOMAXPROCS(0)) })},
		"slow-traces-processors": {setup: slow(func(w *World, _ uint64) {
			fmt.Println("processors:", runtime.GOMAXPROCS(0))
			w.Sim().Log("processors", kernel.Int("count", int64(runtime.GOMAXPROCS(0))))
		})},
		"slow-cold-worker": {setup: slow(func(w *World, _ uint64) {
			if env.WorkerOf != "" {
				cold.Do(func() { w.Sim().Log("cold") })
			}
		})},
		"slow-hangs": {setup: slow(func(*World, uint64) {
			if env.WorkerOf != "" {
				_ = os.WriteFile(filepath.Join(os.Getenv("WORKER_PIDS"), fmt.Sprint(os.Getpid())), nil, 0o600)
				time.Sleep(time.Minute)
			}
		})},
	}
}

// logProcess appends the number of this process to the file that SCENARIO_LOG names, if any.
func logProcess() {
	if log, err := os.OpenFile(os.Getenv("SCENARIO_LOG"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600); err == nil {
		_, _ = fmt.Fprintln(log, os.Getpid())
		_ = log.Close()
	}
}
