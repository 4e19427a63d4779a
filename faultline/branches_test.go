package faultline

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// climb sets up a server that comes a step higher each time it starts in the first 60 ms of
// half a second, and that must not come to the top.
func climb(top int) func(w *World) {
	return func(w *World) {
		steps := 0
		w.Server("n1", func(n *Node) kernel.Handler {
			if at := w.Sim().Now().Sub(0) % (500 * time.Millisecond); at > 0 && at < 60*time.Millisecond {
				steps++
			}
			return kernel.Main(func(p *kernel.Proc) {
				for {
					p.Sleep(10 * time.Millisecond)
				}
			})(n.Node)
		})
		w.Faults(fault.Rules{{Kind: fault.Kill, Every: time.Second, For: fault.Span{Min: time.Millisecond, Max: 100 * time.Millisecond}, Target: fault.Target{Group: "servers"}}})
		w.Invariant("not at the top", func(*Node) error {
			if steps >= top {
				return fmt.Errorf("it came to the top at %v", w.Sim().Now())
			}
			return nil
		})
	}
}

// TestClimb fails by intention, for the tests below.
func TestClimb(t *testing.T) {
	if os.Getenv("CLIMB") == "" {
		t.Skip("fails by intention; CLIMB=1 runs it")
	}
	Run(t, Options{Unrestricted: true, NoCryptoSeed: true}, climb(7))
}

// climbing runs TestClimb and returns what it prints, and its lines of results.
func climbing(t *testing.T, vars ...string) (string, []string) {
	t.Helper()
	return climbingTo(t, "", vars...)
}

// climbingTo does so with a subtest only, if one is given.
func climbingTo(t *testing.T, subtest string, vars ...string) (string, []string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	results := filepath.Join(t.TempDir(), "results")
	cmd := exec.Command(self, "-test.run=^TestClimb$"+subtest)
	cmd.Env = append(os.Environ(), "CLIMB=1", "FAULTLINE_RESULTS="+results, "FAULTLINE_ARTIFACTS="+t.TempDir(), "FAULTLINE_SHRINK=off")
	cmd.Env = append(cmd.Env, vars...)
	out, _ := cmd.CombinedOutput()
	data, err := os.ReadFile(results)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out), strings.Split(strings.TrimSpace(string(data)), "\n")
}

// guidedRun is a failing run that a guided sweep of an earlier release has found.
const guidedRun = "0x79a068b3e535e175@4.548281001s+0x3fc3a2f9272bf5df@5.526562001s+0xe240d7158da4604f"

// A guided failure runs again by the name of its subtest, as editors run it.
func TestGuidedSubtest(t *testing.T) {
	_, lines := climbing(t, "FAULTLINE_SEED="+guidedRun)
	const name = "seed=" + guidedRun
	for _, quoted := range []string{regexp.QuoteMeta(name), `\Q` + name + `\E`} {
		if out, again := climbingTo(t, "/^"+quoted+"$"); len(again) != 1 || again[0] != lines[len(lines)-1] {
			t.Errorf("%s runs %q\n%s", quoted, again, out)
		}
	}
	if out, _ := climbingTo(t, "/^"+name+"$"); !strings.Contains(out, "set FAULTLINE_SEED="+guidedRun+" instead") {
		t.Errorf("a name that is no expression for itself gives\n%s", out)
	}
}

// The run that had the largest value is named with its branches.
func TestGuidedWatermark(t *testing.T) {
	opt, err := Options{}.complete()
	if err != nil {
		t.Fatal(err)
	}
	of := artifact.Run{Seed: 1, Branches: []kernel.Branch{{At: 5, Seed: 2}}}
	x := runConfig{Config: run.Config{Seed: of.Seed, Branches: of.Branches}, opt: opt, setup: func(w *World) { w.Watermark("steps")(7) }}.execute(time.Time{})
	if got, want := report.DescribeCoverage(x.System.Tally.Coverage), fmt.Sprintf(`largest "steps": 7 (seed %v)`, of); len(got) != 1 || got[0] != want {
		t.Errorf("it says %q, want %q", got, want)
	}
}

// A guided run still fails, and replays from its artifact.
func TestGuidedRunReplays(t *testing.T) {
	out, lines := climbing(t, "FAULTLINE_SEED="+guidedRun, "FAULTLINE_GUIDE=1")
	dir := regexp.MustCompile(`artifact: +(.+)`).FindStringSubmatch(out)
	if want := fmt.Sprintf(`"seed":%q,"guided":%q,`, guidedRun[:18], guidedRun); dir == nil || !strings.Contains(lines[0], want) {
		t.Fatalf("the results lack %s:\n%s\n%s", want, lines[0], out)
	}
	for _, how := range []string{"FAULTLINE_SEED_LIST=" + guidedRun, "FAULTLINE_SCHEDULE=" + filepath.Join(dir[1], "schedule.json"), "FAULTLINE_REPLAY=" + dir[1]} {
		out, replay := climbing(t, how)
		if hash := regexp.MustCompile(`"hash":"\w+"`); hash.FindString(replay[0]) != hash.FindString(lines[0]) || !strings.Contains(out, "it came to the top at 7.004196s") {
			t.Errorf("%s runs\n%s\nand not\n%s\n%s", how, replay[0], lines[0], out)
		}
	}
}
