package faultline

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
)

// Pins of a test that has another name now fail the tests of the package, which are run
// all the same. So does the replay of a schedule of such a test, which runs nothing.
func TestRenamedTest(t *testing.T) {
	dir := packageWith(t, "TestKV", "TestScenario", "TestOther")
	o := runScenario(t, "pass", "SCENARIO_DIR="+dir)
	if o.wants(t, "pinned failures are never tested; ", "TestKV is of a test that the package does not have", "2 runs, 0 failed"); !o.failed {
		t.Errorf("the pins of a renamed test are ignored:\n%s", o.text)
	}

	const both = "-test.run=^TestScenario$|^TestOther$" // TestOther is in the source only
	for _, c := range []struct {
		test  string
		flags []string
		want  string
	}{
		{"TestKV", nil, "nothing was replayed: s.json is a schedule file of TestKV, and this package has no TestKV; "},
		{"TestOther", []string{"-test.run=^TestScenario"}, "and -run '^TestScenario' leaves out TestOther; "},
		{"TestOther", []string{both, "-test.skip=Other"}, "and -skip Other leaves out TestOther; "},
		{"TestOther", []string{both}, ""},
	} {
		s := fault.Schedule{Test: c.test, Seed: 7, Duration: time.Second}
		if err := os.WriteFile(filepath.Join(dir, "s.json"), s.Encode(), 0o600); err != nil {
			t.Fatal(err)
		}
		o := runScenarioArgs(t, "pass", c.flags, "SCENARIO_DIR="+dir, "FAULTLINE_SCHEDULE=s.json")
		if o.wants(t, "s.json is a schedule file of "+c.test, c.want); o.failed != (c.want != "") {
			t.Errorf("a schedule of %s with %s: failed is %v:\n%s", c.test, c.flags, o.failed, o.text)
		}
	}
}

// The replay of a schedule of a subtest that has another name now fails when the function has
// ended, since any later subtest could be it. That of a subtest that is there does not.
func TestRenamedSubtest(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s.json")
	for _, c := range []struct{ scenario, test, want string }{
		{"pass-sub", "TestScenario/old", "nothing was replayed: " + path + " is a schedule file of TestScenario/old, which has not called faultline.Run; these tests have: TestScenario/other; "},
		{"pass-sub", "TestScenario", "nothing was replayed: "},
		{"pass-sub", "TestScenario/other", ""},
		{"two-subtests", "TestScenario/#00", ""},
		{"two-subtests", "TestScenario/second", ""},
		{"two-subtests", "TestScenario/third", "these tests have: TestScenario/#00, TestScenario/second; "},
	} {
		s := fault.Schedule{Test: c.test, Seed: 7, Duration: time.Second}
		if err := os.WriteFile(path, s.Encode(), 0o600); err != nil {
			t.Fatal(err)
		}
		o := runScenarioArgs(t, c.scenario, []string{"-test.run=^TestScenario$"}, "FAULTLINE_SCHEDULE="+path)
		if o.wants(t, c.want); o.failed != (c.want != "") {
			t.Errorf("%s with a schedule of %s: failed is %v:\n%s", c.scenario, c.test, o.failed, o.text)
		}
	}
}

// Pins of a subtest that has another name now fail the function when all subtests have run. If a subtest
// of the name was started and has skipped itself, there is a warning, also where go test shows no log.
func TestPinsOfRenamedSubtest(t *testing.T) {
	const failure, warning = "pinned failures are never tested, because", "WARNING: pinned failures were not tested"
	all := []string{"-test.run=^TestScenario$"}
	for _, c := range []struct {
		scenario, of string
		args         []string
		want         string
	}{
		{"pass-sub", "TestScenario/old", all, failure},
		{"pass-sub", "TestScenario", all, failure}, // it has Run in a subtest now
		{"pass-sub", "TestScenario/other", all, ""},
		{"two-subtests", "TestScenario/second", all, ""},
		{"two-subtests", "TestScenario/third", all, failure},
		{"two-subtests", "TestScenario/second", []string{"-test.run=^TestScenario$/^#00$"}, ""},
		{"two-subtests", "TestScenario/second", append(all, "-test.skip=^TestScenario$/^second$"), ""},
		{"two-subtests", "TestScenario/third", append(all, "-test.short"), ""},
		{"skipped-subtest", "TestScenario/second", all, warning},
		{"skipped-subtest", "TestScenario/second/deeper", all, warning},
		{"skipped-subtest", "TestScenario/third", all, failure},
	} {
		dir := packageWith(t, c.of, "TestKV")
		for _, verbose := range []string{"-test.v=true", "-test.v=false"} {
			o := runScenarioArgs(t, c.scenario, append(c.args[:len(c.args):len(c.args)], verbose), "SCENARIO_DIR="+dir)
			for _, text := range []string{failure, warning} {
				if n := strings.Count(o.text, text); o.failed != (c.want == failure) || n > 1 || n == 1 != (c.want == text) {
					t.Errorf("%s with pins of %s and %s %s: it says %d times %q, want %q, and failed is %v:\n%s", c.scenario, c.of, c.args, verbose, n, text, c.want, o.failed, o.text)
				}
			}
		}
	}
}

// packageWith makes the folder of a package that has these test functions, and a pin of one test.
func packageWith(t *testing.T, pinned string, functions ...string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	source := "package kv\n"
	for _, name := range functions {
		source += "func " + name + "(t *testing.T) {}\n"
	}
	pin := fault.Schedule{Seed: 7, Duration: time.Second}
	folder := filepath.Join(dir, artifact.PinDir(pinned))
	if err := errors.Join(os.MkdirAll(folder, 0o755), os.WriteFile(filepath.Join(folder, "lost.json"), pin.Encode(), 0o600),
		os.WriteFile(filepath.Join(dir, "kv_test.go"), []byte(source), 0o600)); err != nil {
		t.Fatal(err)
	}
	return dir
}
