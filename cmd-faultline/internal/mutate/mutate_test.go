package mutate

import (
	"bytes"
	"errors"
	"go/token"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

func options(t *testing.T, fixture, test, only string) Options {
	t.Helper()
	if os.Getenv("END_TO_END") == "" || runtime.GOOS != "linux" {
		t.Skip("builds with the simulated runtime; END_TO_END=1 runs it on Linux")
	}
	dir, err := filepath.Abs(filepath.Join("testdata", fixture))
	if err != nil {
		t.Fatal(err)
	}
	return Options{Dir: dir, Package: ".", Run: "^" + test + "$", Only: regexp.MustCompile(only), Parallel: 2, Out: t.TempDir(), Log: io.Discard}
}

func judged(t *testing.T, o Options) *Report {
	t.Helper()
	r, err := Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// mutantOf returns the first mutant that replaces a text.
func mutantOf(t *testing.T, r *Report, text string) *Mutant {
	t.Helper()
	i := slices.IndexFunc(r.Mutants, func(m *Mutant) bool { return m.Text() == text })
	if i < 0 {
		t.Fatalf("no mutant replaces %s", text)
	}
	return r.Mutants[i]
}

func expect(t *testing.T, r *Report, results map[string]Result) {
	t.Helper()
	for text, want := range results {
		if m := mutantOf(t, r, text); m.Result != want {
			t.Errorf("%s is %s, want %s", text, m.Evidence(), want)
		}
	}
}

const (
	syncOfJournal = "_ = s.journal.Sync()"
	guardOfLoop   = "s.node.Disk() != nil"
)

func TestResults(t *testing.T) {
	o := options(t, "store", "TestFull", "")
	r := judged(t, o)
	expect(t, r, map[string]Result{
		syncOfJournal:                          Caught,
		guardOfLoop:                            Caught,
		`r.Op == "put" || r.Op == "increment"`: Unnoticed,
		"clear(s.values)":                      NotReached,
		"s.served++":                           NoEffect,
		"s.values[r.Key] = r.Value":            CaughtAtOnce,
	})
	if !mutantOf(t, r, guardOfLoop).IsOverrun {
		t.Error("the limit has not ended the mutant that spins")
	}
	for _, want := range []string{"store.go: server.reset\n", `TestFull  reachable "the store is reset"`} {
		if !strings.Contains(r.Summary(), want) {
			t.Errorf("the summary lacks %q:\n%s", want, r.Summary())
		}
	}

	t.Run("resume", func(t *testing.T) {
		var log strings.Builder
		o.Log = &log
		if again := judged(t, o); again.Summary() != r.Summary() || !strings.Contains(log.String(), "trying 0 of") {
			t.Errorf("the verdicts are not kept:\n%s\n%s", &log, again.Summary())
		}
	})
	t.Run("replay", func(t *testing.T) {
		m := mutantOf(t, r, syncOfJournal)
		t.Setenv("FAULTLINE_SEED", m.Run)
		t.Setenv("FAULTLINE_SHRINK", "off")
		t.Setenv("FAULTLINE_ARTIFACTS", "off")
		var out strings.Builder
		_, hasFailed := errors.AsType[*exec.ExitError](Test(t.Context(), o, m.ID, &out))
		if !hasFailed || !strings.Contains(out.String(), "1 run, 1 failed") || !strings.Contains(out.String(), "a confirmed write is lost") {
			t.Errorf("the replay does not fail with %s:\n%s", m.Failure, &out)
		}
		want := "FAULTLINE_SEED=" + m.Run + " faultline mutate --mutant=" + m.ID + " --run '^TestFull$' ."
		if !strings.Contains(out.String(), want) || strings.Contains(out.String(), "go test -count") || strings.Contains(out.String(), "--accept") {
			t.Errorf("the replay lacks the command %s, or has one without the mutant:\n%s", want, &out)
		}
	})
}

func TestWeakerTestsHaveLowerScores(t *testing.T) {
	const only = `server\.(write|apply|Start)`
	full := judged(t, options(t, "store", "TestFull", only))
	for _, test := range []string{"TestWithoutPromise", "TestWithoutFault", "TestWithoutCounter"} {
		if weak := judged(t, options(t, "store", test, only)); weak.Score() >= full.Score() {
			t.Errorf("%s, but %s", full.Headline(), weak.Headline())
		}
	}
}

// Both mutants leave each trace as it is, so they share a search. Only one of them fails it.
func TestGroupThatFailsIsSplit(t *testing.T) {
	r := judged(t, options(t, "store", "TestCountsRequests", `server\.measure`))
	expect(t, r, map[string]Result{"s.served++": Caught, "s.awaitDisk()": NoEffect})
}

func TestOnlySelectsLinesAndIDs(t *testing.T) {
	mutant := func(id string, line int) *Mutant {
		return &Mutant{ID: id, File: &File{Name: "a/raft.go"}, Start: token.Position{Line: line}, Function: &Function{Name: "Raft.vote"}}
	}
	for only, want := range map[string]string{
		`raft.go`:                "add1 bad2 cab3",
		`vote`:                   "add1 bad2 cab3",
		`raft.go:17`:             "add1",
		`raft.go:17|raft.go:176`: "add1 bad2",
		`a/raft.go:176|cab3`:     "bad2 cab3",
		`add|17`:                 "",
	} {
		var got []string
		for _, m := range matching([]*Mutant{mutant("add1", 17), mutant("bad2", 176), mutant("cab3", 9)}, regexp.MustCompile(only)) {
			got = append(got, m.ID)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("--only %s selects %v, want %s", only, got, want)
		}
	}
}

func TestKnownFailureCatchesNothing(t *testing.T) {
	r := judged(t, options(t, "store", "TestFlawed", `server\.(write|measure)`))
	expect(t, r, map[string]Result{syncOfJournal: Unnoticed, "s.served++": NoEffect})
	if len(r.Failures) != 1 || !strings.Contains(r.Failures[0], "no restart") || !r.IsRed {
		t.Errorf("the failures without a mutant are %q", r.Failures)
	}
}

func TestAcceptedFailureCatchesNothing(t *testing.T) {
	o := options(t, "store", "TestFull", `server\.write`)
	o.Dir = asModule(t, o.Dir)
	p, err := load(t.Context(), &o)
	if err != nil {
		t.Fatal(err)
	}
	suite := protocol.Suite{Reports: filepath.Join(t.TempDir(), "reports"), Accept: true}
	t.Run("accept", func(t *testing.T) { // as faultline test --accept would, with the mutant
		for _, setting := range suite.ForSweeps() {
			name, value, _ := strings.Cut(setting, "=")
			t.Setenv(name, value)
		}
		if err := Test(t.Context(), o, mutantOf(t, &Report{Mutants: p.mutants()}, syncOfJournal).ID, t.Output()); err != nil {
			t.Fatal(err)
		}
	})
	reports, _, err := protocol.ReadLines[protocol.Report](suite.Reports, 0)
	var file accepted.File
	for _, r := range reports {
		if r.Sweep == nil {
			continue
		}
		for _, signature := range r.Sweep.New {
			file.Entries = append(file.Entries, accepted.Entry{Package: p.test.ImportPath, Test: "TestFull", Class: finding.OfRun, Signature: signature})
		}
	}
	if err := errors.Join(err, accepted.Write(o.Dir, file)); err != nil {
		t.Fatal(err)
	}
	expect(t, judged(t, o), map[string]Result{syncOfJournal: Unnoticed})
}

func TestBugOfOriginalCatchesNothing(t *testing.T) {
	r := judged(t, options(t, "store", "TestRareBug", `server\.measure`))
	m := mutantOf(t, r, "s.served++")
	if m.Result == Caught || len(m.Bugs) != 1 || !strings.Contains(r.Summary(), "FAULTLINE_SCHEDULE="+m.Bugs[0].Schedule) {
		t.Errorf("the mutant is %s, and the report is:\n%s", m.Evidence(), r.Summary())
	}
}

// asModule copies a package into a module of its own, which joins a copy of our workspace. A command below our own
// import path would count as a part of the simulator.
func asModule(t *testing.T, pkg string) string {
	t.Helper()
	dir := t.TempDir()
	root := filepath.Join(pkg, "../../../../..")
	work, err := os.ReadFile(filepath.Join(root, "go.work"))
	if err != nil {
		t.Skip("not in the workspace")
	}
	work = append(bytes.ReplaceAll(work, []byte("./"), []byte(root+"/")), "use .\n"...)
	err = errors.Join(
		os.CopyFS(dir, os.DirFS(pkg)),
		os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module example.com/fixture\n\ngo 1.27.0\n"), 0o600),
		os.WriteFile(filepath.Join(dir, "go.work"), work, 0o600),
	)
	sums, _ := os.ReadFile(filepath.Join(root, "go.work.sum")) // a workspace may need none
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "go.work.sum"), sums, 0o600)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOWORK", filepath.Join(dir, "go.work"))
	return dir
}

func TestCommandWithDependency(t *testing.T) {
	o := options(t, "echo", "TestEcho", `main.go|stringValue\.Set`)
	o.Dir, o.Targets = asModule(t, o.Dir), []string{".", "github.com/spf13/pflag"}
	r := judged(t, o)
	if len(r.Uncalled) != 1 || !strings.Contains(r.Uncalled[0], "a response is huge") {
		t.Errorf("the assertions that no run calls are %q", r.Uncalled)
	}
	expect(t, r, map[string]Result{
		"m.count()":                        NoEffect,
		`w.Header().Set("Server", "echo")`: Unnoticed,
		"*s = stringValue(val)":            CaughtAtOnce,
	})

	t.Run("hashes", func(t *testing.T) {
		p, err := load(t.Context(), &o)
		if err != nil {
			t.Fatal(err)
		}
		mutated, err := p.build(t.Context(), &o, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		plain := filepath.Join(t.TempDir(), "plain.test")
		if err := testbinary.Build(t.Context(), testbinary.Options{Dir: o.Dir, Output: plain}); err != nil {
			t.Fatal(err)
		}
		if got, want := hashesOf(t, mutated, o.Dir), hashesOf(t, plain, o.Dir); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("the runs have the hashes %v with switches, and %v without", got, want)
		}
	})
}

func hashesOf(t *testing.T, binary, dir string) (hashes []string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "results")
	cmd := exec.Command(binary)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "FAULTLINE_RESULTS="+file)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	results, _, err := protocol.ReadLines[protocol.Result](file, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range results {
		hashes = append(hashes, r.Hash)
	}
	return hashes
}
