package faultline

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline/internal/gotest"
)

// packageWith makes the folder of a package with one pinned failure, and a test file with
// the test functions TestKV and TestÜ.
func packageWith(t *testing.T, pin string) gotest.Test {
	t.Helper()
	p := gotest.Test{Dir: t.TempDir(), Name: "TestKV"}
	schedule := fault.Schedule{Seed: 7, Duration: time.Second}
	text := schedule.Encode()
	if strings.Contains(pin, ".seed") {
		text = []byte("1\n2\n")
	}
	path := filepath.Join(p.Dir, "testdata", "faultline", pin)
	for name, data := range map[string][]byte{
		path:                               text,
		filepath.Join(p.Dir, "kv_test.go"): []byte("package kv\n\nfunc TestKV(t *testing.T) {}\n\nfunc TestÜ(t *testing.T) {}\n"),
	} {
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

// A list of seeds can have guided runs.
func TestPinnedRuns(t *testing.T) {
	p := packageWith(t, "TestKV/lost.seed")
	const run = "0x0000000000000001@1.5s+0x0000000000000002"
	if err := os.WriteFile(filepath.Join(p.Dir, "testdata", "faultline", "TestKV", "lost.seed"), []byte("# lost\n"+run+"\n1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	jobs, err := loadPins(p)
	if err != nil || len(jobs) != 2 || jobs[0].run.String() != run || jobs[0].name != "pin=lost,"+run || jobs[1].run.Guided() != "" {
		t.Errorf("the pins are %+v (%v)", jobs, err)
	}
}

// Every file below testdata/faultline is used or reported.
func TestNoPinIsLost(t *testing.T) {
	long := "TestKV/" + strings.Repeat("x", 200)
	for _, c := range []struct {
		pin    string
		jobs   int
		report string // part of what is reported
	}{
		{"TestKV/lost.json", 1, ""},
		{"TestKV/lost.JSON", 1, ""},
		{"TestKV/lost.seed", 2, ""},
		{"TestKV/lost.seeds", 2, ""},
		{"TestKV/lost.json.txt", 0, "lost.json.txt is not used as a pin, because of its name"},
		{"TestKV/lost", 0, "lost is not used as a pin"},
		{"TestKV/old/lost.json", 0, "old is not used as a pin"},
		{"TestKV/.old/lost.json", 0, ".old is not used as a pin"},
		{"TestKV/x.md/lost.json", 0, "x.md is not used as a pin"},
		{".old/lost.json", 0, ".old is of a test that"},
		{"x.md/lost.json", 0, "x.md is of a test that"},
		{"README.md", 0, ""},
		{"TestKV/README.md", 0, ""},
		{"TestKV/.DS_Store", 0, ""},
		{"lost.json", 0, "lost.json is in no test's folder"},
		{"TestStore/lost.json", 0, "TestStore is of a test that the package does not have"},
		{"TestKV2/lost.json", 0, "TestKV2 is of a test that"},
		{"testkv/lost.json", 0, "testkv is of a test that"},
		{filepath.Base(artifact.PinDir("TestKV/3 nodes")) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir(long)) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir("TestÜ")) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir("TestÜ/b")) + "/lost.json", 0, ""},
		{filepath.Base(artifact.PinDir("TestStore/b")) + "/lost.json", 0, "is of a test that"},
	} {
		t.Run(c.pin[:min(len(c.pin), 40)], func(t *testing.T) {
			p := packageWith(t, filepath.FromSlash(c.pin))
			jobs, err := loadPins(p)
			orphans, other := orphanPins(p)
			if other != nil {
				t.Fatal(other)
			}
			if err != nil {
				orphans = append(orphans, err.Error())
			}
			report := strings.Join(orphans, "\n")
			if len(jobs) != c.jobs || !strings.Contains(report, c.report) || c.report == "" && report != "" {
				t.Errorf("%d runs and the report %q, want %d and %q", len(jobs), report, c.jobs, c.report)
			}
		})
	}
}

// Pins of a test that has another name now fail the tests of the package, which are run
// all the same. So does the replay of a schedule of such a test, which runs nothing.
func TestRenamedTest(t *testing.T) {
	p := packageWith(t, "TestKV/lost.json")
	source := []byte("package kv\n\nfunc TestScenario(t *testing.T) {}\n\nfunc TestOther(t *testing.T) {}\n")
	if err := os.WriteFile(filepath.Join(p.Dir, "kv_test.go"), source, 0o600); err != nil {
		t.Fatal(err)
	}
	o := runScenario(t, "pass", "SCENARIO_DIR="+p.Dir)
	if o.wants(t, "pinned failures are never tested; ", "TestKV is of a test that the package does not have", "2 runs, 0 failed"); !o.failed {
		t.Errorf("the pins of a renamed test are ignored:\n%s", o.text)
	}

	const both = "-test.run=^TestScenario$|^TestOther$" // TestOther is in the source only
	for _, c := range []struct {
		test  string
		flags []string
		want  string
	}{
		{"TestKV", nil, "nothing was replayed: s.json is a schedule of TestKV, and this package has no TestKV; "},
		{"TestOther", []string{"-test.run=^TestScenario"}, "and -run '^TestScenario' leaves out TestOther; "},
		{"TestOther", []string{both, "-test.skip=Other"}, "and -skip Other leaves out TestOther; "},
		{"TestOther", []string{both}, ""},
	} {
		s := fault.Schedule{Test: c.test, Seed: 7, Duration: time.Second}
		if err := os.WriteFile(filepath.Join(p.Dir, "s.json"), s.Encode(), 0o600); err != nil {
			t.Fatal(err)
		}
		o := runScenarioArgs(t, "pass", c.flags, "SCENARIO_DIR="+p.Dir, "FAULTLINE_SCHEDULE=s.json")
		if o.wants(t, "s.json is a schedule of "+c.test, c.want); o.failed != (c.want != "") {
			t.Errorf("a schedule of %s with %s: failed is %v:\n%s", c.test, c.flags, o.failed, o.text)
		}
	}
}

// The replay of a schedule of a subtest that has another name now fails when the function has
// ended, since any later subtest could be it. That of a subtest that is there does not.
func TestRenamedSubtest(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s.json")
	for _, c := range []struct{ scenario, test, want string }{
		{"pass-sub", "TestScenario/old", "nothing was replayed: " + path + " is a schedule of TestScenario/old, which has not called faultline.Run; these tests have: TestScenario/other; "},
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
		p := packageWith(t, filepath.Join(filepath.Base(artifact.PinDir(c.of)), "lost.json"))
		for _, verbose := range []string{"-test.v=true", "-test.v=false"} {
			o := runScenarioArgs(t, c.scenario, append(c.args[:len(c.args):len(c.args)], verbose), "SCENARIO_DIR="+p.Dir)
			for _, text := range []string{failure, warning} {
				if n := strings.Count(o.text, text); o.failed != (c.want == failure) || n > 1 || n == 1 != (c.want == text) {
					t.Errorf("%s with pins of %s and %s %s: it says %d times %q, want %q, and failed is %v:\n%s", c.scenario, c.of, c.args, verbose, n, text, c.want, o.failed, o.text)
				}
			}
		}
	}
}
