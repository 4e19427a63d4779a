package kv

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// The planted bugs are found, each by the check that it breaks.
func TestFindsAckBeforeSync(t *testing.T)   { finds(t, "AckBeforeSync") }
func TestFindsNoDirSync(t *testing.T)       { finds(t, "NoDirSync") }
func TestFindsRetryFailedSync(t *testing.T) { finds(t, "RetryFailedSync") }
func TestFindsAppendAfterTear(t *testing.T) { finds(t, "AppendAfterTear") }
func TestFindsForgetVote(t *testing.T)      { finds(t, "ForgetVote") }
func TestFindsSameTimeout(t *testing.T)     { finds(t, "SameTimeout") }
func TestFindsKeepConflict(t *testing.T)    { finds(t, "KeepConflict") }
func TestFindsApplyTwice(t *testing.T)      { finds(t, "ApplyTwice") }
func TestFindsStaleReads(t *testing.T)      { finds(t, "StaleReads") }
func TestFindsClockOrder(t *testing.T)      { finds(t, "ClockOrder") }

// TestPin shows that the failure that is pinned for TestKV, where it passes,
// still is one with the bug.
func TestPin(t *testing.T) {
	pin, err := filepath.Abs("testdata/faultline/TestKV/ack-before-sync.json")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("FAULTLINE_SCHEDULE", pin)
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_SHRINK", "off")
	if out := runPlanted(t, "AckBeforeSync"); !failed(out, survive) {
		t.Errorf("the check %q has not failed:\n%s", survive, out)
	}
}

// TestHarsh shows that the faults that bring the planted bugs out do no harm
// without them.
func TestHarsh(t *testing.T) {
	for _, p := range plants() {
		if p.faults != nil {
			t.Run(p.name, func(t *testing.T) {
				opt, faults := p.setting()
				opt.Seeds = 5 // the nightly workflow runs more
				faultline.Run(t, opt, setup(Bugs{}, faults))
			})
		}
	}
}

// TestPlanted runs the store with planted bugs, so it must fail. It is for the
// tests above and for the replay commands that it prints, which name a seed, a
// schedule or an artifact; otherwise it is skipped.
func TestPlanted(t *testing.T) {
	asked := false
	for _, name := range []string{"KV_PLANTED", "FAULTLINE_SEED", "FAULTLINE_SCHEDULE", "FAULTLINE_REPLAY"} {
		asked = asked || os.Getenv(name) != ""
	}
	if !asked {
		t.Skip("fails by intention; KV_PLANTED=1 runs it")
	}
	for _, p := range plants() {
		t.Run(p.name, func(t *testing.T) {
			opt, faults := p.setting()
			faultline.Run(t, opt, setup(p.bugs, faults))
		})
	}
}

// finds demands that the check that a planted bug breaks fails for some seed,
// and that what is printed then can be used. A bug often breaks others too: if
// one of those is first, it goes on to the seeds after.
func finds(t *testing.T, name string) {
	for _, p := range plants() {
		if p.name != name {
			continue
		}
		t.Setenv("FAULTLINE_ARTIFACTS", t.TempDir())
		t.Setenv("FAULTLINE_SHRINK", "off")                    // TestQuotedOutput shrinks
		results := filepath.Join(t.TempDir(), "results.jsonl") // has a line for each seed
		t.Setenv("FAULTLINE_RESULTS", results)
		out := runPlanted(t, name)
		for !failed(out, p.check) {
			lines, err := os.ReadFile(results)
			if err != nil {
				t.Fatal(err)
			}
			t.Setenv("FAULTLINE_FROM", strconv.Itoa(bytes.Count(lines, []byte("\n"))))
			out = runPlanted(t, name)
		}
		checkOutput(t, out, p.check)
		checkReport(t, out, p)
		return
	}
	t.Fatalf("no bug is called %s", name)
}

// runPlanted runs TestPlanted for one bug in a process of its own, because it
// must fail, and returns its output.
func runPlanted(t *testing.T, name string) string {
	t.Helper()
	if os.Getenv("KV_PLANTED") == "" {
		t.Setenv("KV_PLANTED", "first")
	}
	t.Setenv("FAULTLINE_SEEDS", "20") // whatever this test is run with
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command(self, "-test.run=^TestPlanted$/^"+name+"$").CombinedOutput()
	if err == nil {
		t.Fatalf("the planted bug %s was not found:\n%s", name, out)
	}
	return string(out)
}

// unsetFaultline takes all settings of faultline out of the environment until the test has ended.
func unsetFaultline(t *testing.T) {
	t.Helper()
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "FAULTLINE_") {
			unset(t, name)
		}
	}
}

func unset(t *testing.T, name string) {
	t.Helper()
	t.Setenv(name, "") // restores it after the test
	if err := os.Unsetenv(name); err != nil {
		t.Fatal(err)
	}
}

func failed(out, check string) bool {
	return strings.Contains(out, fmt.Sprintf("%q failed at", check))
}

var (
	replayLine   = regexp.MustCompile(`replay: +cd .* FAULTLINE_SEED=0x[0-9a-f]{16} go test (-\S+ )*-count=1 -run '\^TestPlanted\$/\^\w+\$' \.`)
	artifactLine = regexp.MustCompile(`artifact: +(.+)`)
)

// checkOutput looks for the check, the replay command and the artifact directory in
// the output of a failed test.
func checkOutput(t *testing.T, out, check string) {
	t.Helper()
	if !failed(out, check) {
		t.Errorf("the check %q has not failed:\n%s", check, out)
	}
	if !replayLine.MatchString(out) {
		t.Errorf("there is no replay command:\n%s", out)
	}
	dir := artifactLine.FindStringSubmatch(out)
	if dir == nil {
		t.Fatalf("there is no artifact directory:\n%s", out)
	}
	if _, err := os.Stat(dir[1]); err != nil {
		t.Errorf("the artifact directory: %v", err)
	}
}
