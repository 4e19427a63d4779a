package existing

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
)

// gateModule returns a copy of the module with a failure of each class.
func gateModule(t *testing.T) string {
	t.Helper()
	return quickModule(t, "gate")
}

// quickModule returns a copy of a module, whose tests get a small budget.
func quickModule(t *testing.T, name string) string {
	t.Helper()
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_BUDGET", "100ms")
	return copyOf(t, name)
}

// classes lists the classes of each test's new failures.
func classes(r *Result) map[string]string {
	all := map[string]string{}
	for _, o := range r.Outcomes {
		for _, f := range o.Findings {
			all[o.Test] = strings.TrimPrefix(all[o.Test]+", "+string(f.Class), ", ")
		}
	}
	return all
}

func TestClassesAndAccepting(t *testing.T) {
	dir := gateModule(t)
	const order = string(finding.Order)
	result, out := run(t, dir, "-skip=TestSub")
	want := map[string]string{
		"TestOrder": order, "TestDefaultOrder": order, "TestTiming": "timing", "TestChance": "chance", "TestAlone": "fails alone",
		"TestTwoLeaks": "leak, leak", "TestLeakHidesRace": "leak, " + order, "TestDeadlock": "deadlock",
		"TestHangsAfterAccepted": "fails alone", "TestNatively": string(finding.Native),
	}
	if got := classes(result); !maps.Equal(got, want) || !result.Failed {
		t.Fatalf("got %v, want %v\n%s", got, want, out)
	}
	simpleRace := regexp.MustCompile(`goroutine \d \(started at classes_test.go:15\) is preempted at counter.go:7 by goroutine \d \(started at classes_test.go:16\)\n +counter.go:7: func lossy`)
	if !simpleRace.MatchString(out) || !strings.Contains(out, "is held up; 128µs is enough") || strings.Contains(out, "0x0000000000000000") || strings.Contains(out, "FAULTLINE_PROGRAMS") {
		t.Errorf("the failures do not read simply:\n%s", out)
	}

	if result, out = run(t, dir, "-skip=TestSub", "--accept"); result.Failed || len(result.Written) != 1 {
		t.Fatalf("accepting fails, or writes nothing:\n%s", out)
	}

	// Lines move, and the closures of a test get other numbers.
	edit(t, filepath.Join(dir, "classes_test.go"), "func TestTwoLeaks(t *testing.T) {\n", "\nfunc TestTwoLeaks(t *testing.T) {\n\tt.Cleanup(func() {})\n", "// total calls", "\n\n// total calls")
	if result, out = run(t, dir, "-skip=TestSub"); result.Failed || len(result.Stale) > 0 {
		t.Fatalf("accepted failures are red, or stale (%v):\n%s", result.Stale, out)
	}

	// A new bug is red, also in tests with accepted failures. One failure is fixed.
	edit(t, filepath.Join(dir, "counter.go"), "{ exact(n) }", "{ lossy(n) }")
	edit(t, filepath.Join(dir, "classes_test.go"), "rand.IntN(4) == 0", "rand.IntN(4) == 4", "rand.IntN(4) == 5", "true")
	result, out = run(t, dir, "-skip=TestSub")
	want = map[string]string{
		"TestTiming": order, "TestAlone": order, "TestTwoLeaks": order,
		"TestDeadlock": "deadlock", "TestHangsAfterAccepted": "deadlock", "TestNatively": string(finding.Native),
	}
	if got := classes(result); !maps.Equal(got, want) || !result.Failed {
		t.Errorf("with a new bug: got %v, want %v\n%s", got, want, out)
	}
	if !slices.EqualFunc(result.Stale, []string{"TestChance", "TestNatively"}, func(e accepted.Entry, test string) bool { return e.Test == test }) {
		t.Errorf("the stale entries are %v, want those of TestChance and TestNatively", result.Stale)
	}
}

// edit replaces texts in a file.
func edit(t *testing.T, path string, oldAndNew ...string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for pair := range slices.Chunk(oldAndNew, 2) {
		if !strings.Contains(string(text), pair[0]) {
			t.Fatalf("%s does not have %q", path, pair[0])
		}
	}
	writeFiles(t, filepath.Dir(path), map[string]string{filepath.Base(path): strings.NewReplacer(oldAndNew...).Replace(string(text))})
}

func TestNoDelayAndMoreRounds(t *testing.T) {
	dir := gateModule(t)
	result, out := run(t, dir, "-run=TestTiming", "--max-delay=0", "--seeds=40", "-count=3")
	if result.Failed || result.Outcomes[0].Schedules.Random != 120 {
		t.Errorf("got %+v, want 120 seeds that pass\n%s", result.Outcomes, out)
	}
}

func TestSubtestsAreSearchedOneAtATime(t *testing.T) {
	dir := gateModule(t)
	result, out := run(t, dir, "-run=TestSub", "-skip=TestSubSteps", "--preemptions=2", "-json")
	const order = string(finding.Order)
	want := map[string]string{
		"TestSubTwoBugs/panics": "fails alone", "TestSubTwoBugs/group/racy": order,
		"TestSubNeedsSibling/passes_alone": order, "TestSubParallel": order, "TestSubOwnCode/fine": order,
	}
	if got := classes(result); !maps.Equal(got, want) {
		t.Fatalf("got %v, want %v\n%s", got, want, out)
	}
	for _, o := range result.Outcomes {
		hasOwnClaim := strings.Contains(o.Test, "/case_") || strings.HasSuffix(o.Test, "group/fine") || strings.HasSuffix(o.Test, "/fails_alone")
		if s := o.Schedules; hasOwnClaim && (s == nil || !s.Exhaustive && s.Preemptions < 2) {
			t.Errorf("%s has covered %v", o.Test, s)
		}
	}

	events := decodeEvents(t, out)
	if got, want := resultsIn(events), verdicts(result); len(got) != 23 || len(want) != 23 {
		t.Errorf("-json has the tests %q, and the summary has %q; want the 23 tests of the module", got, want)
	}
	if !slices.ContainsFunc(events, func(e event) bool { return e.Test == "TestSubTable/plain/nested" && e.Key == "owner" }) {
		t.Error("-json lacks the attribute of a subtest")
	}

	// Each replay command fails in the same way.
	replay := regexp.MustCompile(`replay: .* FAULTLINE_SEED=(\S+) (?:FAULTLINE_\S+ )*faultline test (.*)\n`)
	replayed := 0
	for _, e := range events {
		if m := replay.FindStringSubmatch(e.Output); m != nil {
			t.Setenv("FAULTLINE_SEED", m[1])
			again, out := run(t, dir, append(strings.Fields(strings.ReplaceAll(m[2], "'", "")), "--preemptions=2")...)
			if replayed++; classes(again)[e.Test] != want[e.Test] {
				t.Errorf("%s does not fail %s:\n%s", m[0], e.Test, out)
			}
		}
	}
	if replayed != len(want) {
		t.Errorf("%d failures have a replay command, want %d", replayed, len(want))
	}
}

// event is a line of go test -json.
type event struct{ Action, Package, Test, Output, Key string }

func decodeEvents(t *testing.T, out string) (events []event) {
	t.Helper()
	for line := range strings.Lines(out) {
		var e event
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatalf("%q is no JSON: %v", line, err)
		}
		events = append(events, e)
	}
	return events
}

// resultsIn returns the results of each test, by package and name. Two tests can have the same name.
func resultsIn(events []event) map[[2]string][]string {
	results := map[[2]string][]string{}
	for _, e := range events {
		if key := [2]string{e.Package, e.Test}; e.Test != "" && slices.Contains([]string{"pass", "fail", "skip"}, e.Action) {
			results[key] = append(results[key], e.Action)
			slices.Sort(results[key])
		}
	}
	return results
}

// Random schedules also vary the siblings of a subtest, so a sibling can fail before the subtest begins.
func TestFailureOfAnEarlierStep(t *testing.T) {
	result, out := run(t, gateModule(t), "-run=TestSubSteps", "--focus=TestSubSteps/second", "--seeds=200")
	if !result.Failed || !strings.Contains(out, "(in TestSubSteps/first, which ran earlier)") {
		t.Errorf("the report does not name the step that has failed:\n%s", out)
	}
}

// A name that selects nothing must not hand the package back to go test, and must not pass.
func TestFocusOnNothing(t *testing.T) {
	dir := gateModule(t)
	for _, args := range []string{"--focus=TestRenamed", "--focus=TestSubSteps/renamed", "--focus=TestSubSteps/first -run=TestNatively"} {
		result, out := run(t, dir, append(strings.Fields(args), "-v", "--seeds=1")...)
		if !result.Failed || len(result.Missing) != 1 || !strings.Contains(result.Missing[0], "--focus names") {
			t.Errorf("%s: got %+v, want a failure that names the flag\n%s", args, result, out)
		}
		if strings.Contains(out, "TestNatively") {
			t.Errorf("%s has run other tests:\n%s", args, out)
		}
	}
}

// The vendor directory has a patch, and a module that no server has.
func TestVendorDirectory(t *testing.T) {
	needs(t, "END_TO_END")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"go.mod": "module example.com/app\n\ngo 1.23\n\nrequire (\n\texample.invalid/lib v1.2.3\n\texample.invalid/lib/old v1.0.0\n)\n",
		"vendor/modules.txt": "# example.invalid/lib v1.2.3\n## explicit; go 1.23\nexample.invalid/lib\n" +
			"# example.invalid/lib/old v1.0.0\n## explicit\nexample.invalid/lib/old\n",
		"vendor/example.invalid/lib/lib.go": "package lib\n\nfunc Sum() (n int) {\n\tfor i := range 4 {\n\t\tn += i\n\t}\n\treturn n\n}\n",
		"vendor/example.invalid/lib/old/old.go": "package old\n\nfunc SharesLoopVariable() bool {\n\tvar all []*int\n" +
			"\tfor i := 0; i < 2; i++ {\n\t\tall = append(all, &i)\n\t}\n\treturn all[0] == all[1]\n}\n",
		"app_test.go": "package app\n\nimport (\n\t\"testing\"\n\n\t\"example.invalid/lib\"\n\t\"example.invalid/lib/old\"\n)\n\n" +
			"func TestLib(t *testing.T) {\n\tif lib.Sum() != 6 || !old.SharesLoopVariable() {\n\t\tt.Fail()\n\t}\n}\n",
	})
	t.Setenv("GOPROXY", "off")
	if result, out := run(t, dir, "--seeds=1"); verdicts(result)["TestLib"] != "passed" {
		t.Fatal(out)
	}
}

func TestFlagsOfPackageTesting(t *testing.T) {
	needs(t, "END_TO_END")
	const source = `package flags

import ("flag"; "os"; "testing"; "time")

var size = flag.Int("size", 0, "")

func TestMain(m *testing.M) {
	if err := flag.Set(os.Getenv("FLAG"), "true"); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

func TestFlags(t *testing.T) {
	_ = flag.Lookup("test.timeout").Value.(flag.Getter).Get().(time.Duration)
	if flag.Lookup("test.v") == nil || *size != 3 || testing.Short() != (os.Getenv("FLAG") == "test.short") {
		t.Fail()
	}
}
`
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/flags\n\ngo 1.27.0\n", "flags_test.go": source})
	for name, isSetAside := range map[string]bool{"test.benchmem": false, "test.short": true} {
		t.Setenv("FLAG", name)
		result, out := run(t, dir, "--seeds=2", ".", "-size=3")
		if result.Failed || len(result.Outcomes) != 1 || result.Outcomes[0].RanNatively != isSetAside {
			t.Errorf("with %s: got %+v\n%s", name, result.Outcomes, out)
		}
	}
}

// A preempted holder makes a thousand goroutines spin. That is slow, but no failure.
func TestSpinLockIsNoHang(t *testing.T) {
	needs(t, "THOROUGH")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/spin\n\ngo 1.27.0\n", "spin_test.go": `package spin

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestSpin(*testing.T) {
	var locked atomic.Bool
	var wg sync.WaitGroup
	for range 1000 {
		wg.Go(func() {
			for range 100 {
				time.Sleep(time.Millisecond)
				for !locked.CompareAndSwap(false, true) {
					runtime.Gosched()
				}
				locked.Store(false)
			}
		})
	}
	wg.Wait()
}
`})
	result, out := run(t, dir, "--seeds=4", "-timeout=5m")
	if len(result.Outcomes) != 1 {
		t.Fatal(out)
	}
	if o := result.Outcomes[0]; result.Failed || len(o.Warnings) == 0 || o.Schedules != nil && o.Schedules.Random == 4 {
		t.Errorf("got %+v, want a pass that does not count the schedules which were given up\n%s", o, out)
	}
}

// A test has the same runs whatever the other tests of its package do.
func TestKeepsToItsShare(t *testing.T) {
	dir := quickModule(t, "accepted")
	source := `package accepted

import ("sync"; "sync/atomic"; "testing")

func TestLarge(*testing.T) {
	var n atomic.Int32
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() { n.Add(n.Load()) })
	}
	wg.Wait()
}
`
	for i := range 59 { // 60 tests share 30 budgets
		source += fmt.Sprintf("\nfunc TestSmall%d(*testing.T) {}\n", i)
	}
	writeFiles(t, dir, map[string]string{"hides_test.go": source})
	seeds := func(args ...string) int {
		result, out := run(t, dir, args...)
		if len(result.Outcomes) == 0 {
			t.Fatal(out)
		}
		s := result.Outcomes[0].Schedules
		if result.Failed || s == nil || s.Exhaustive {
			t.Fatalf("TestLarge must pass without being covered:\n%s", out)
		}
		if s.Stopped {
			t.Skip("this machine is too slow to use up the budget")
		}
		return s.Random
	}
	if shared, alone := seeds("--budget=100ms"), seeds("--budget=50ms", "-run=TestLarge"); shared != alone {
		t.Errorf("%d seeds have run among other tests, and %d with only the same share", shared, alone)
	}
}

// The host name stands for a difference that nobody knows. The parent's own race must still be found.
func TestUnknownGapIsSetAside(t *testing.T) {
	dir := quickModule(t, "accepted")
	writeFiles(t, dir, map[string]string{"hides_test.go": `package accepted

import ("os"; "testing"; "time")

func differs(t *testing.T) {
	if host, _ := os.Hostname(); host != os.Getenv("REAL_HOST") {
		t.Error("the machine is unusual")
	}
}

func TestGap(t *testing.T) { differs(t) }

func TestParent(t *testing.T) {
	t.Run("gap", differs)
	if rarely() {
		t.Error("a race")
	}
}

func TestWrong(t *testing.T) { t.Error("a bug") }

func TestPanicsLater(t *testing.T) {
	go func() {
		time.Sleep(20 * time.Millisecond)
		panic("a bug")
	}()
}
`})
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("REAL_HOST", host)
	result, out := run(t, dir)
	want := map[string]string{"TestParent": string(finding.Order), "TestWrong": "fails alone", "TestPanicsLater": "fails alone"}
	if got := classes(result); !maps.Equal(got, want) || !strings.Contains(result.Outcomes[0].NotSimulated, "simulation differs") {
		t.Errorf("got %v, want %v\n%s", got, want, out)
	}
	if result, out := run(t, dir, "--simulated-only", "-run=TestGap"); !result.Failed {
		t.Errorf("a failure that nothing has checked must count:\n%s", out)
	}
}
