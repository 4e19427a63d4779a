package existing

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func acceptedText(t *testing.T, dir string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, accepted.FileName))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestAcceptedFailureHidesOnlyItself(t *testing.T) {
	dir := quickModule(t, "accepted")
	result, out := run(t, dir, "--accept", "-v")
	for test, verdict := range verdicts(result) {
		if (verdict == "failed") != (test == "TestIndistinct") {
			t.Errorf("with --accept, %s has the verdict %q", test, verdict)
		}
	}
	for _, text := range []string{"the test has printed:", "the count is wrong", "hides_test.go:67: [FAIL] Queue [It] holds 1 item"} {
		if !strings.Contains(out, text) {
			t.Errorf("the output lacks %q", text)
		}
	}
	if file := acceptedText(t, dir); t.Failed() || strings.Contains(file, "TestIndistinct") {
		t.Fatal(out, file)
	}

	edit(t, filepath.Join(dir, "bugs.go"), `"counting"`, `"another log line"`)
	edit(t, filepath.Join(dir, "hides_test.go"), "\twrong := true\n", "\twrong := true\n\t_ = wrong\n")
	if result, out = run(t, dir, "-run=TestHides"); result.Failed || len(result.Stale) > 0 {
		t.Fatalf("after harmless edits, accepted failures are red or stale (%v):\n%s", result.Stale, out)
	}

	edit(t, filepath.Join(dir, "bugs.go"), "secondBug = false", "secondBug = true")
	result, out = run(t, dir)
	for _, o := range result.Outcomes {
		if o.Status != protocol.Failed && o.Test != "TestHidesOtherRow/row" {
			t.Errorf("the entry of %s hides a new bug", o.Test)
		}
	}
	if t.Failed() {
		t.Log(out, acceptedText(t, dir))
	}
}

func TestEntriesOfVersion1(t *testing.T) {
	dir := quickModule(t, "accepted")
	writeFiles(t, dir, map[string]string{accepted.FileName: `# It is rare.
example.com/accepted TestHidesEverySchedule | order of goroutines | TestHidesEverySchedule | # it is wrong | ` +
		`func TestHidesEverySchedule(t *testing.T) { refute(t, rarely() || secondBug) }
example.com/accepted TestHidesCertainDeadlock | deadlock | deadlock | accepted.TestHidesCertainDeadlock | <-make(chan int)
example.com/accepted TestHidesSpec | fails alone | TestHidesSpec | the test called Fail or FailNow
`})
	result, out := run(t, dir, "-run=EverySchedule$|CertainDeadlock|Spec")
	want := map[string]string{"TestHidesSpec": "fails alone"}
	if got := classes(result); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v\n%s", got, want, out)
	}
}

func TestRenamedTestsAndSharedLeaks(t *testing.T) {
	dir := quickModule(t, "accepted")
	writeFiles(t, dir, map[string]string{"hides_test.go": `package accepted

import "testing"

func TestOldLeak(*testing.T) { startWorker() }

func TestOldTable(t *testing.T) {
	t.Run("old case", func(t *testing.T) {
		if rarely() {
			t.Error("an update is lost")
		}
	})
}

// more tests
`})
	source, file := filepath.Join(dir, "hides_test.go"), filepath.Join(dir, accepted.FileName)
	run(t, dir, "--accept")
	edit(t, file, "example.com/accepted TestOldTable", "# Known.\nexample.com/accepted TestOldTable")
	edit(t, source, "TestOld", "TestNew", "old case", "new case", "// more tests", "func TestSecondLeak(*testing.T) { startWorker() }")
	result, out := run(t, dir)
	if got, want := classes(result), map[string]string{"TestSecondLeak": "leak"}; !maps.Equal(got, want) || len(result.Stale) > 0 {
		t.Fatalf("got %v, want %v; stale: %v\n%s", got, want, result.Stale, out)
	}

	edit(t, file, "TestOldLeak", accepted.AllTests)
	if result, out = run(t, dir, "--accept"); len(classes(result)) > 0 {
		t.Fatalf("the leak is not accepted for all tests:\n%s", out)
	}
	text := acceptedText(t, dir)
	if !strings.Contains(text, "# Known.\nexample.com/accepted TestNewTable") || strings.Contains(text, "Old") || strings.Count(text, "\nexample.com") != 2 {
		t.Errorf("--accept has not brought the entries up to date:\n%s", text)
	}
}

func TestCommandsAcceptAtTheSameTime(t *testing.T) {
	t.Setenv("FAULTLINE_CACHE", t.TempDir())
	dir, names := t.TempDir(), strings.Fields("a b c d e f g h")
	var commands sync.WaitGroup
	for _, name := range names {
		writeFiles(t, dir, map[string]string{name + "/doc.go": ""})
		p := &packageRun{outcomes: []protocol.Outcome{
			{Package: "m/" + name, Test: "TestA", Findings: []finding.Finding{{Class: finding.Leak, Signature: "leak"}}},
		}}
		p.Module.Dir = dir
		commands.Go(func() {
			if err := new(Result).updateAccepted(&Request{Accept: true}, "m", dir, []*packageRun{p}); err != nil {
				t.Error(err)
			}
		})
	}
	commands.Wait()
	if text := acceptedText(t, dir); strings.Count(text, "TestA") != len(names) {
		t.Errorf("entries are lost:\n%s", text)
	}
}

// Another budget keeps the entries that it has not met, but not an entry that is too broad.
func TestAcceptRewritesABroadEntry(t *testing.T) {
	const other, broad = `TestA | trigger: kill | outage "b"`, `TestA | trigger: kill | outage "a"`
	const exact = broad + ` | error "none"`
	entry := func(signature string) accepted.Entry {
		return accepted.Entry{Package: "m", Test: "TestA", Class: finding.OfRun, Signature: signature}
	}
	dir := t.TempDir()
	if err := accepted.Write(dir, accepted.File{Entries: []accepted.Entry{entry(broad), entry(other)}}); err != nil {
		t.Fatal(err)
	}
	p := &packageRun{
		listing: &protocol.Listing{All: []string{"TestA"}},
		sweeps:  []*protocol.SweepFailures{{Test: "TestA", New: []string{exact}, Replaced: []string{broad}, Complete: true}},
	}
	p.ImportPath, p.Module.Dir = "m", dir
	var result Result
	request := &Request{Accept: true, Settings: []string{"FAULTLINE_BUDGET=1s"}}
	if err := result.updateAccepted(request, "m", dir, []*packageRun{p}); err != nil {
		t.Fatal(err)
	}
	file, err := accepted.Read(dir)
	if want := []accepted.Entry{entry(exact), entry(other)}; err != nil || !slices.Equal(file.Entries, want) || len(result.Stale) > 0 {
		t.Errorf("the entries are %v, and %v are stale (%v); want %v", file.Entries, result.Stale, err, want)
	}
}

// A search of another size cannot tell that a bug is fixed. It keeps the entry, but not in silence.
func TestEntryThatHasCoveredNothing(t *testing.T) {
	const met, unmet = `TestA | trigger: kill | outage "a"`, `TestA | trigger: kill | outage "b"`
	entry := func(signature string) accepted.Entry {
		return accepted.Entry{Package: "m", Test: "TestA", Class: finding.OfRun, Signature: signature}
	}
	for _, c := range []struct {
		settings     string
		isComplete   bool
		stale, unmet int
	}{
		{"", true, 1, 0},
		{"FAULTLINE_BUDGET=10s", true, 0, 1},
		{"FAULTLINE_SEEDS=5", true, 0, 1},
		{"FAULTLINE_SITES=all", true, 0, 1},
		{"FAULTLINE_BUDGET=10s", false, 0, 0},
		{"FAULTLINE_BUDGET=10s FAULTLINE_SEED=1", true, 0, 0},
	} {
		dir := t.TempDir()
		if err := accepted.Write(dir, accepted.File{Entries: []accepted.Entry{entry(met), entry(unmet)}}); err != nil {
			t.Fatal(err)
		}
		p := &packageRun{
			listing: &protocol.Listing{All: []string{"TestA"}},
			sweeps:  []*protocol.SweepFailures{{Test: "TestA", Met: []string{met}, Complete: c.isComplete}},
		}
		p.ImportPath, p.Module.Dir = "m", dir
		var result Result
		request := &Request{Accept: true, Settings: strings.Fields("FAULTLINE_BUDGET= " + c.settings)}
		if err := result.updateAccepted(request, "m", dir, []*packageRun{p}); err != nil {
			t.Fatal(err)
		}
		isKept := strings.Contains(acceptedText(t, dir), unmet)
		if len(result.Stale) != c.stale || len(result.Unmet) != c.unmet || isKept != (c.stale == 0) {
			t.Errorf("%+v: %v are stale, and %v are unmet; the entry is kept: %v", c, result.Stale, result.Unmet, isKept)
		}
	}
}
