package faultline

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/env"
)

// shrunkToTwo matches the result of shrinking "crash-and-loss", with the number of runs.
var shrunkToTwo = regexp.MustCompile(`shrunk: +1 of \d+ faults, 1 (?:of \d+ )?random network and disk disturbances? \((\d+) runs? in `)

// Shrinking goes on from an artifact, with what was learnt before.
func TestShrinkGoesOn(t *testing.T) {
	t.Parallel()
	first := runScenario(t, "crash-and-loss", "FAULTLINE_SHRINK=off")
	dir := first.dir(t)
	if _, err := os.Stat(filepath.Join(dir, artifact.MinimalFile)); err == nil {
		t.Fatal("it was shrunk")
	}
	o := runScenario(t, "crash-and-loss", "FAULTLINE_SHRINK_DIR="+dir, "FAULTLINE_SEED=1")
	if o.failed {
		t.Fatal(o.text)
	}
	if !shrunkToTwo.MatchString(o.text) {
		t.Fatalf("it is not shrunk to one fault and one message:\n%s", o.text)
	}
	small, err := os.ReadFile(filepath.Join(dir, artifact.MinimalFile))
	if err != nil {
		t.Fatal(err)
	}
	o = runScenario(t, "crash-and-loss", "FAULTLINE_SHRINK_DIR="+dir)
	if !shrunkToTwo.MatchString(o.text) {
		t.Fatalf("it is not shrunk to one fault and one message:\n%s", o.text)
	}
	runs, err := strconv.Atoi(shrunkToTwo.FindStringSubmatch(o.text)[1])
	if err != nil || runs > 16 { // to record what is found, and guesses that fail
		t.Errorf("it took %d runs although all was known:\n%s", runs, o.text)
	}
	again, err := os.ReadFile(filepath.Join(dir, artifact.MinimalFile))
	if err != nil || string(again) != string(small) {
		t.Errorf("the result is another: %s\n%s (%v)", again, small, err)
	}
}

// The same failure, run again without shrinking, leaves the shrunk schedule alone.
func TestShrunkScheduleStays(t *testing.T) {
	root := t.TempDir()
	runScenario(t, "crash-and-loss", "FAULTLINE_ARTIFACTS="+root)
	o := runScenario(t, "crash-and-loss", "FAULTLINE_ARTIFACTS="+root, "FAULTLINE_SHRINK=off")
	o.wants(t, "artifact: "+root)
	found, err := filepath.Glob(filepath.Join(root, "*", "*", "*", artifact.MinimalFile))
	if err != nil || len(found) != 1 {
		t.Errorf("it has left %q, %v", found, err)
	}
}

// What passes now, or is not there, is not shrunk, and the artifact stays.
func TestShrinkRefuses(t *testing.T) {
	first := runScenario(t, "invariant-late", "FAULTLINE_SHRINK=off")
	dir := first.dir(t)
	o := runScenario(t, "invariant-mended", "FAULTLINE_SHRINK_DIR="+dir)
	if o.wants(t, "there is nothing to shrink: the run passes now; it was recorded with invariant | few messages"); !o.failed {
		t.Error("it looks like a success")
	}
	if r := first.report(t); r.Result != artifact.Failed {
		t.Errorf("the artifact is of a %s", r.Result)
	}
	o = runScenario(t, "invariant-late", "FAULTLINE_SHRINK_DIR="+t.TempDir())
	o.wants(t, "FAULTLINE_SHRINK_DIR: ")
	moved := filepath.Join(t.TempDir(), "moved")
	if err := os.CopyFS(moved, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	runScenario(t, "invariant-late", "FAULTLINE_SHRINK_DIR="+moved).wants(t, "is not where its test leaves it; move it to <any directory>/")
}

// A search that is killed at any moment leaves a valid artifact, and the next
// one goes on.
func TestShrinkIsKilled(t *testing.T) {
	t.Parallel()
	first := runScenario(t, "crash-and-loss", "FAULTLINE_SHRINK=off")
	dir := first.dir(t)
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	learnt := 0
	for _, after := range []time.Duration{150, 300, 600, 2000, 6000, 15000} { // the later ones only on a busy machine
		if after > 600 && learnt > 0 {
			break
		}
		cmd := exec.Command(exe, "-test.run=^TestScenario$")
		cmd.Env = append(cleanEnv(), "SCENARIO=crash-and-loss", "FAULTLINE_SHRINK_DIR="+dir)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(after * time.Millisecond)
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if a, err := artifact.Read(dir); err != nil || a.Report.Failure == nil || a.Schedule == nil {
			t.Fatalf("killed after %v ms the artifact is broken: %v", int(after), err)
		}
		if data, err := os.ReadFile(filepath.Join(dir, artifact.ShrinkFile)); err == nil {
			n := strings.Count(string(data), `"verdict"`)
			if n < learnt {
				t.Errorf("after %v ms less is known than before", int(after))
			}
			learnt = n
		}
	}
	if learnt == 0 {
		t.Error("nothing was learnt")
	}
	if o := runScenario(t, "crash-and-loss", "FAULTLINE_SHRINK_DIR="+dir); !shrunkToTwo.MatchString(o.text) {
		t.Errorf("it is not shrunk to one fault and one message:\n%s", o.text)
	}
}

// A schedule in a test's source runs the Run that it is of, below another name
// and whatever else is asked for, and the command that replays it is the test.
func TestReproduces(t *testing.T) {
	o := runScenario(t, "reproduce", "FAULTLINE_SEED=5")
	o.wants(t, "--- SKIP: TestScenario/#00/other", "/it/schedule=0x0000000000000009", `invariant "no kill" failed at 0.31`, "-count=1 -run '^TestScenario$/^#00$/^it$' .")
	if !o.failed || strings.Contains(o.text, "/seed=") {
		t.Error(o.text)
	}
	for line := range strings.Lines(o.text) {
		if strings.Contains(line, "replay:   ") && strings.Contains(line, "FAULTLINE_") {
			t.Errorf("the replay command needs a file that is gone: %s", line)
		}
	}
}

// A schedule in a test's source is in no part of a list of seeds, as pins are.
func TestReproducesNoPartOfAList(t *testing.T) {
	file := filepath.Join(t.TempDir(), "results.jsonl")
	o := runScenario(t, "reproduce", "FAULTLINE_FROM=3", "FAULTLINE_SEEDS=20", "FAULTLINE_RESULTS="+file)
	o.wants(t, "--- SKIP: TestScenario/#00", "FAULTLINE_FROM asks for a part of a list of seeds")
	if _, err := os.Stat(file); o.failed || !os.IsNotExist(err) {
		t.Errorf("something was run (%v)\n%s", err, o.text)
	}
}

// A test that replays nothing is no success, but with -short it may say that it
// leaves itself out.
func TestReproduceOfNothingFails(t *testing.T) {
	for _, c := range []struct {
		how    string
		args   []string
		failed bool
		want   string
	}{
		{"skips", nil, true, "faultline: nothing was replayed: the test was skipped, see above"},
		{"skips", []string{"-test.short"}, false, "set KV_ADDR"},
		{"runs nothing", []string{"-test.short"}, true, "faultline: nothing was replayed: no Run of the test matches the schedule"},
	} {
		o := runScenarioArgs(t, "reproduce", c.args, "REPRODUCED="+c.how)
		if o.wants(t, c.want); o.failed != c.failed {
			t.Errorf("%s %q: failed %v\n%s", c.how, c.args, o.failed, o.text)
		}
	}
}

// Processes share a list of seeds without a gap and without a seed twice.
func TestShards(t *testing.T) {
	for seeds := range 30 {
		for n := 1; n < 8; n++ {
			seen := map[int]bool{}
			for k := range n {
				first, every, count := (&env.Settings{Shard: k, Shards: n}).Share(seeds)
				for i := range count {
					at := first + i*every
					if at >= seeds || at%n != k || seen[at] {
						t.Fatalf("shard %d/%d of %d seeds runs %d", k, n, seeds, at)
					}
					seen[at] = true
				}
			}
			if len(seen) != seeds {
				t.Fatalf("%d shards run %d of %d seeds", n, len(seen), seeds)
			}
		}
	}
	o := runScenario(t, "pass", "FAULTLINE_SEEDS=5", "FAULTLINE_SHARD=1/2")
	o.wants(t, "faultline: 2 runs, 0 failed", "FAULTLINE_SHARD=1/2")
	o = runScenario(t, "pass", "FAULTLINE_SEEDS=3", "FAULTLINE_SHARD=5/30")
	o.wants(t, "--- SKIP", "shard 5/30 is empty: there are only 3 seeds; use fewer shards or more seeds")
	runScenario(t, "pass", "FAULTLINE_SHARD=2/2").wants(t, `FAULTLINE_SHARD="2/2" is not valid (out of range); it takes k/n with k from 0 to n-1`)
}

// Worker processes run candidates, and the result is the same as without them.
func TestShrinksInParallel(t *testing.T) {
	t.Parallel()
	shrunk := func(processes string) (schedule string, ran int) {
		log := filepath.Join(t.TempDir(), "processes")
		o := runScenario(t, "slow-crash-and-loss", "FAULTLINE_SHRINK=5m", "FAULTLINE_PARALLEL="+processes, "SCENARIO_LOG="+log)
		o.wants(t, `faultline: shrinking TestScenario/#00/seed=`)
		small, err := os.ReadFile(filepath.Join(o.dir(t), artifact.MinimalFile))
		if err != nil {
			t.Fatalf("%v\n%s", err, o.text)
		}
		pids, err := os.ReadFile(log)
		if err != nil {
			t.Fatal(err)
		}
		runs := map[string]int{}
		for pid := range strings.Lines(string(pids)) {
			if runs[pid]++; runs[pid] == 2 { // the first run of a worker is the failure itself
				ran++
			}
		}
		return string(small), ran
	}
	want, alone := shrunk("1")
	got, together := shrunk("3")
	if got != want || alone != 1 || together < 2 {
		t.Errorf("%d processes leave %s\n%d leave %s", together, got, alone, want)
	}
}
