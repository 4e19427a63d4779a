// Package findings runs a scenario in a process of its own, so that a test can expect it to fail.
package findings

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// Result is how a test has ended.
type Result struct {
	Output string
	Failed bool
}

// Run runs a test of this package with some variables. By default it shrinks nothing and leaves no artifact.
// It uses workers only with THOROUGH=1, because starting them costs as much as a small search.
func Run(t *testing.T, test string, variables ...string) Result {
	t.Helper()
	return RunIn(t, ".", test, variables...)
}

// Pin returns a copy of the package's directory, in which the first of some artifacts is a pin of a test.
func Pin(t *testing.T, test, artifacts string) (dir string) {
	t.Helper()
	schedules, _ := filepath.Glob(filepath.Join(artifacts, "*", "*", "*", "schedule.min.json"))
	if len(schedules) == 0 {
		t.Fatalf("%s has no shrunk schedule", artifacts)
	}
	dir = t.TempDir()
	pins := filepath.Join(dir, "testdata", "faultline", test)
	err := errors.Join(os.CopyFS(dir, os.DirFS(".")), os.MkdirAll(pins, 0o700), os.Rename(schedules[0], filepath.Join(pins, "it.json")))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// RunIn is [Run] in another directory.
func RunIn(t *testing.T, dir, test string, variables ...string) Result {
	t.Helper()
	faultline.ContinueSimulated(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	inherited := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	defaults := []string{"FAULTLINE_SHRINK=off", "FAULTLINE_ARTIFACTS=off"}
	if os.Getenv("THOROUGH") == "" {
		defaults = append(defaults, "FAULTLINE_PARALLEL=1")
	}
	cmd := exec.Command(self, "-test.v", "-test.run=^"+test+"$")
	cmd.Dir = dir
	cmd.Env = slices.Concat(inherited, defaults, variables)
	output, err := cmd.CombinedOutput()
	return Result{Output: string(output), Failed: err != nil}
}

// Expect ends the test unless the result has a verdict, and its output matches all patterns.
// It returns what the last group of the last pattern has matched.
func (r Result) Expect(t *testing.T, failed bool, patterns ...string) (group string) {
	t.Helper()
	if r.Failed != failed {
		t.Fatalf("the scenario has failed: %v, want %v:\n%s", r.Failed, failed, r.Output)
	}
	for _, pattern := range patterns {
		match := regexp.MustCompile(pattern).FindStringSubmatch(r.Output)
		if match == nil {
			t.Fatalf("the output lacks %q:\n%s", pattern, r.Output)
		}
		group = match[len(match)-1]
	}
	return group
}
