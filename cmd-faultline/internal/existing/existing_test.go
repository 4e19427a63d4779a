package existing

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestParse(t *testing.T) {
	r, err := Parse(strings.Fields("-v ./a -tags x --seeds 7 -run A/b|C -race ./b --leaks=warn -count 2 -dsn local -short -update -json=true -args ./c"))
	if err != nil {
		t.Fatal(err)
	}
	for what, lists := range map[string][2][]string{
		"packages":    {r.Packages, {"./a", "./b"}},
		"flags":       {r.Flags, {"-v", "-tags=x", "-run=A/b|C", "-race", "-short", "-json=true"}},
		"build flags": {r.build(), {"-tags=x", "-race"}},
		"arguments":   {r.Args, {"-args", "-dsn", "local", "-update", "./c"}},
		"settings":    {r.Settings, {"FAULTLINE_SEEDS=7"}},
	} {
		if !slices.Equal(lists[0], lists[1]) {
			t.Errorf("%s: got %q, want %q", what, lists[0], lists[1])
		}
	}
	if !r.WarnOnLeaks || !r.JSON || r.Count != 2 {
		t.Errorf("got %+v", r)
	}
}

func TestRefusedArguments(t *testing.T) {
	for args, want := range map[string]string{
		"-seeds=0":             "positive",
		"-count=0":             "positive",
		"-budget=2":            "duration",
		"--max-delay=-1s":      "0 or a duration",
		"-preemptions=-1":      "0 or a positive",
		"-leaks=no":            "fail or warn",
		"-run":                 "needs a value",
		"--preemption":         "use --preemptions",
		"--finding=2":          "add it to the command",
		"--accept --finding=0": "positive",
		"-bench=.":             "with go test",
		"-cpu 1":               "go test -cpu",
		"existing_test.go":     "takes only packages",
		"-update ./pool":       "name the packages before it",
		". -args -test.run=^A": "write it as -run",
	} {
		if _, err := Parse(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", args, err, want)
		}
	}
}

// The safety net catches a test that a fault of faultline has kept from running.
func TestEveryTestNeedsOneOutcome(t *testing.T) {
	packages := []testPackage{{ImportPath: "a", TestGoFiles: []string{"a_test.go"}}, {ImportPath: "b", XTestGoFiles: []string{"b_test.go"}}, {ImportPath: "c"}}
	all := []string{"TestSame", "TestOther", "TestSame", "TestLeftOut"}
	reports := []protocol.Report{{Package: "a", Listing: &protocol.Listing{All: all, Selected: all[:3]}}}
	for _, test := range []string{"TestSame", "TestSame/sub", "TestOther"} {
		reports = append(reports, protocol.Report{Package: "a", Outcome: &protocol.Outcome{Test: test, Status: protocol.Passed}})
	}
	var result Result
	result.checkComplete(&Request{}, collect(packages, reports))
	want := []string{"a TestSame has no outcome", "the tests of b have run without the simulation, or not at all"}
	if !result.Failed || !slices.Equal(result.Missing, want) {
		t.Errorf("got %+v, want a failure with %q", result, want)
	}
}

func TestStoredGoFlags(t *testing.T) {
	stored := filepath.Join(t.TempDir(), "env")
	if err := os.WriteFile(stored, []byte("GOFLAGS=-mod=mod '-tags=a b' -run=A/b -timeout=1h\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOENV", stored)
	t.Setenv("GOFLAGS", "")
	got, err := WithGoFlags(t.Context(), []string{"./a"})
	if want := []string{"-mod=mod", "-tags=a b", "-run=A/b", "-timeout=1h", "./a"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q (%v), want %q", got, err, want)
	}
}

// needs skips a test unless an environment variable asks for it.
func needs(t *testing.T, variable string) {
	t.Helper()
	if os.Getenv(variable) == "" || runtime.GOOS != "linux" {
		t.Skipf("builds with the simulated runtime; %s=1 runs it on Linux", variable)
	}
}

// copyOf returns a copy of a module in testdata.
func copyOf(t *testing.T, module string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", module))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// writeFiles writes files below a directory.
func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// run runs faultline test in a module and returns the result and the output.
func run(t *testing.T, dir string, args ...string) (*Result, string) {
	t.Helper()
	t.Chdir(dir)
	t.Setenv("GOWORK", "off")
	args, err := WithGoFlags(t.Context(), args)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Parse(args)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	result, err := Run(t.Context(), r, Options{Version: "(devel)", Stdout: &out, Stderr: &out})
	if err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	return result, out.String()
}

// verdictOf says in a word how a test has ended.
func verdictOf(o protocol.Outcome) string {
	switch {
	case o.Status == protocol.Failed:
		return "failed"
	case o.NotSimulated != "":
		return "not simulated"
	}
	return string(o.Status)
}

// verdicts returns those words by test.
func verdicts(r *Result) map[string]string {
	all := map[string]string{}
	for _, o := range r.Outcomes {
		all[o.Test] = verdictOf(o)
	}
	return all
}

// The module has an old Go version, a TestMain and a main package, and does not know faultline.
func TestModule(t *testing.T) {
	needs(t, "END_TO_END")
	dir := copyOf(t, "stock")
	t.Setenv("FAULTLINE_ARTIFACTS", t.TempDir())
	result, out := run(t, dir, "--seeds=300", "-skip=TestSubtests/broken", "./...", "-args", "-shelf=7")
	want := map[string]string{
		"TestFreshState": "passed", "TestSubtests": "passed", "TestSubtests/fine": "passed", "TestOldLoopVariables": "passed", "TestTestdata": "passed", "TestSkip": "skipped",
		"TestChildProcess": "not simulated", "TestAllocations": "not simulated", "TestLastItem": "failed", "TestClockMoves": "passed",
	}
	if got := verdicts(result); !maps.Equal(got, want) || !result.Failed {
		t.Fatalf("got %v, want %v\n%s", got, want, out)
	}
	for _, text := range []string{"sold 2 of 1", "goroutine ", "at main.go:", "faultline test -skip=TestSubtests/broken -run '^TestLastItem$' . -args -shelf=7"} {
		if !strings.Contains(out, text) {
			t.Errorf("the output does not have %q:\n%s", text, out)
		}
	}

	// The shrunk schedule is a pin.
	shrunk, _ := filepath.Glob(filepath.Join(os.Getenv("FAULTLINE_ARTIFACTS"), "*", "*", "*", "schedule.min.json"))
	pins := filepath.Join(dir, "testdata", "faultline", "TestLastItem")
	if err := os.MkdirAll(pins, 0o755); err != nil || len(shrunk) != 1 {
		t.Fatal(err, shrunk)
	}
	if err := os.Rename(shrunk[0], filepath.Join(pins, "twice.json")); err != nil {
		t.Fatal(err)
	}
	if _, out := run(t, dir, "--seeds=1", "-run=TestLastItem"); !strings.Contains(out, "--- FAIL: TestLastItem/pin=twice") {
		t.Errorf("the pin does not fail:\n%s", out)
	}
}
