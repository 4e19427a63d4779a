package existing

import (
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// The tests of this file give the command made-up reports, and start no process.

func parsed(t *testing.T, args string) *Request {
	t.Helper()
	r, err := Parse(strings.Fields(args))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// judged returns the result of a module whose only test is TestA, and the entries that its file has afterward.
func judged(t *testing.T, args string, o protocol.Outcome, entries ...accepted.Entry) (*Result, []accepted.Entry) {
	t.Helper()
	t.Setenv("FAULTLINE_CACHE", t.TempDir())
	p := testPackage{ImportPath: "m"}
	p.Module.Path, p.Module.Dir = "m", t.TempDir()
	var text strings.Builder
	for _, e := range entries {
		text.WriteString(e.String() + "\n")
	}
	writeFiles(t, p.Module.Dir, map[string]string{accepted.FileName: text.String()})

	o.Test = "TestA"
	packages, listing := []testPackage{p}, &protocol.Listing{All: []string{o.Test}, Selected: []string{o.Test}}
	runs := collect(packages, []protocol.Report{{Package: "m", Listing: listing}, {Package: "m", Outcome: &o}})
	result := &Result{Outcomes: runs[0].outcomes}
	if err := result.judge(parsed(t, args), packages, runs); err != nil {
		t.Fatal(err)
	}
	file, err := accepted.Read(p.Module.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return result, file.Entries
}

// The failure of the entry does not occur. That proves something only if the run has looked for it.
func TestWhenAnEntryIsStale(t *testing.T) {
	passed, setAside := protocol.Outcome{Status: protocol.Passed}, protocol.Outcome{NotSimulated: "it forks"}
	for _, c := range []struct {
		class   finding.Class
		args    string
		outcome protocol.Outcome
		want    bool
	}{
		{finding.Order, "", passed, true},
		{finding.Order, "--seeds=1", passed, false},
		{finding.Order, "-short", passed, false},
		{finding.Order, "-run=TestA/one", passed, false},
		{finding.Order, "--focus=TestA", passed, false},
		{finding.Order, "", protocol.Outcome{Status: protocol.Skipped}, false},
		{finding.Order, "", protocol.Outcome{Status: protocol.Failed, Cut: true}, false},
		{finding.Order, "", setAside, false},
		{finding.Native, "", setAside, true},
		{finding.Native, "--simulated-only", setAside, false},
		{finding.DataRace, "-race", passed, true},
		{finding.DataRace, "", passed, false},
		{finding.Leak, "", passed, true},
		{finding.Leak, "--leaks=warn", passed, false},
		{finding.Timing, "", passed, true},
		{finding.Timing, "--max-delay=0", passed, false},
	} {
		entry := accepted.Entry{Package: "m", Test: "TestA", Class: c.class, Signature: "wrong"}
		result, _ := judged(t, c.args, c.outcome, entry)
		if got := len(result.Stale) > 0; got != c.want {
			t.Errorf("%s with %q after %+v: stale is %v, want %v", c.class, c.args, c.outcome, got, c.want)
		}
	}
}

func TestWhatAcceptWrites(t *testing.T) {
	type entries = []accepted.Entry
	leak := finding.Finding{Class: finding.Leak, Signature: "leak"}
	entry := func(test string, class finding.Class) entries {
		return entries{{Package: "m", Test: test, Class: class, Signature: leak.Signature}}
	}
	metBy := func(e entries) protocol.Outcome {
		return protocol.Outcome{Accepted: []protocol.Excused{{Finding: leak, By: []finding.Excuse{e[0].Excuse()}}}}
	}
	own, renamed := entry("TestA", finding.Leak), entry("TestOld", finding.Leak)
	forAll, otherClass := entry(accepted.AllTests, finding.Leak), entry("TestA", finding.Deadlock)
	indistinct := leak
	indistinct.Indistinct = "nothing says which check has failed"

	for name, c := range map[string]struct {
		before  entries
		outcome protocol.Outcome
		want    entries
	}{
		"a new failure":          {nil, protocol.Outcome{Findings: []finding.Finding{leak}}, own},
		"an indistinct failure":  {nil, protocol.Outcome{Findings: []finding.Finding{indistinct}}, nil},
		"a known failure":        {own, metBy(own), own},
		"a fixed failure":        {own, protocol.Outcome{Status: protocol.Passed}, nil},
		"a renamed test":         {renamed, metBy(renamed), own},
		"a corrected class":      {otherClass, protocol.Outcome{Findings: []finding.Finding{leak}}, own},
		"an entry for all tests": {forAll, metBy(forAll), forAll},
	} {
		if _, got := judged(t, "--accept", c.outcome, c.before...); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
		if _, got := judged(t, "", c.outcome, c.before...); !slices.Equal(got, c.before) {
			t.Errorf("%s, without --accept: got %v, want %v", name, got, c.before)
		}
	}
}

func TestFocusMustHaveRun(t *testing.T) {
	for _, c := range []struct {
		focus  string
		status protocol.Status
		fails  bool
	}{
		{"TestA", protocol.Passed, false},
		{"TestA", protocol.Skipped, true},
		{"TestA/renamed", protocol.Passed, true},
		{"TestRenamed", protocol.Passed, true},
	} {
		if result, _ := judged(t, "--focus="+c.focus, protocol.Outcome{Status: c.status}); result.Failed != c.fails {
			t.Errorf("--focus=%s after TestA has %s: failed is %v, want %v", c.focus, c.status, result.Failed, c.fails)
		}
	}
}

func TestWhichRequestsAreCached(t *testing.T) {
	if testbinary.UsesLauncher() {
		t.Skip("a launcher turns the cache off")
	}
	for args, want := range map[string]bool{
		". -v -race -run=A":     true,
		"":                      false,
		". -count=1":            false,
		". --accept":            false,
		". -update":             false,
		". -coverprofile=c.out": false,
	} {
		if got := parsed(t, args).isCacheable(); got != want {
			t.Errorf("%q: got %v, want %v", args, got, want)
		}
	}
}
