package mutate

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// reportWith returns a report whose mutants have these results.
func reportWith(t *testing.T, results ...Result) *Report {
	t.Helper()
	source := "package shapes\n\nfunc f(s []string) {\n" + strings.Repeat("\t/*é😀*/ s[0] = \"<b>\x1b\"\n", len(results)) + "}\n"
	r := &Report{Mutants: walked(t, []byte(source)).mutants, Tests: []string{"TestStore"}, Runs: 7, options: Options{Package: "./store"}}
	for i, m := range r.Mutants {
		m.Result, m.Runs = results[i], 3
	}
	return r
}

func TestScore(t *testing.T) {
	for _, c := range []struct {
		results []Result
		want    string
	}{
		{[]Result{Caught, Caught, Unnoticed}, "Score 66%: 2 of 3 mutants caught by 7 runs of TestStore"},
		{[]Result{Caught, NotReached, NoEffect, CaughtAtOnce}, "Score 50%: 1 of 2 mutants"},
		{[]Result{NoEffect, CaughtAtOnce}, "No score: no mutant counts"},
		{[]Result{Caught, ""}, "No score yet: 1 mutant not tried"},
	} {
		if got := reportWith(t, c.results...).Headline(); !strings.HasPrefix(got, c.want) {
			t.Errorf("%q: got %q, want %q", c.results, got, c.want)
		}
	}
}

func TestSummaryHasLinesThatAreNotReached(t *testing.T) {
	r := reportWith(t, Caught, NotReached)
	missed := r.Mutants[1]
	missed.Function.IsReached, r.IsRed = true, true
	for _, want := range []string{missed.Function.Name + ": " + missed.Position() + "\n", "because the test fails without a mutant\n"} {
		if text := r.Summary(); !strings.Contains(text, want) {
			t.Errorf("the summary lacks %q:\n%s", want, text)
		}
	}
}

func TestSourceStaysText(t *testing.T) {
	r := reportWith(t, Unnoticed)
	page, err := r.page()
	if err != nil {
		t.Fatal(err)
	}
	if text := string(page); strings.Contains(text, `"<b>`) || strings.Contains(text, "\x1b") || !strings.Contains(text, `class="line unnoticed" data-line="4"`) {
		t.Errorf("the page does not mark the line as text:\n%s", text)
	}
	if text := r.Summary(); strings.Contains(text, "\x1b") || !strings.Contains(text, "shapes.go:4     3 runs  store left out: s[0] =") {
		t.Errorf("the summary does not list the line as text:\n%s", text)
	}
}

func TestJSON(t *testing.T) {
	r := reportWith(t, Caught, Caught, Unnoticed, NotReached, NoEffect, CaughtAtOnce, "")
	r.Mutants[0].Verdict = Verdict{Result: Caught, Test: "TestStore", Run: "0x7", Failure: "lost"}
	r.Mutants[1].IsOverrun = true
	var read jsonReport
	if err := json.Unmarshal(r.json(), &read); err != nil {
		t.Fatal(err)
	}
	mutants := read.Files["shapes.go"].Mutants
	var got []string
	for _, m := range mutants {
		got = append(got, m.Status)
	}
	if want := []string{"Killed", "Timeout", "Survived", "NoCoverage", "Ignored", "Ignored", "Pending"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got, want := mutants[0].Location.Start, (jsonPosition{Line: 4, Column: 10}); got != want {
		t.Errorf("the first mutant starts at %v, want %v", got, want)
	}
	if got, want := mutants[0].StatusReason, "FAULTLINE_SEED=0x7 faultline mutate --mutant "+r.Mutants[0].ID+" --run '^TestStore$' ./store"; !strings.HasSuffix(got, want) {
		t.Errorf("the reason is %q, and lacks %q", got, want)
	}
}

func TestJournalKeepsOnlyVerdictsOfItsKey(t *testing.T) {
	dir, m := t.TempDir(), reportWith(t, Unnoticed).Mutants[0]
	open := func(key string) *journal {
		j, err := openJournal(dir, key)
		if err != nil {
			t.Fatal(err)
		}
		return j
	}
	j := open("first")
	if err := os.WriteFile(j.file, []byte(`{"Key":"first","ID":"cut`), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := open("first").add(m); err != nil {
		t.Fatal(err)
	}
	if got := open("first").verdicts; len(got) != 1 || got[m.ID].Result != Unnoticed {
		t.Errorf("the same code gets the verdicts %v", got)
	}
	if got := open("edited").verdicts; len(got) != 0 {
		t.Errorf("other code gets the verdicts %v", got)
	}
}

func TestSince(t *testing.T) {
	dir := t.TempDir()
	git := func(args ...string) {
		cmd := exec.Command("git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
		cmd.Dir, cmd.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("git %v: %v\n%s", args, err, out)
		}
	}
	write := func(name string, statements ...string) *File {
		f := walked(t, []byte("package shapes\n\nfunc f(s []int) {\n"+strings.Join(statements, "\n")+"\n}\n"))
		f.path, f.pkg.Module = filepath.Join(dir, name), new(module)
		if err := os.WriteFile(f.path, f.Source, 0o600); err != nil {
			t.Fatal(err)
		}
		return f
	}
	git("init", "--initial-branch=main")
	write("old.go", "s[0] = 0", "s[1] = 1", "s[2] = 2", "s[3] = 3")
	git("add", ".")
	git("commit", "-m", "first")
	git("branch", "feature")
	write("old.go", "s[0] = 9", "s[1] = 1", "s[2] = 2", "s[3] = 3") // not the work of the branch
	git("commit", "-am", "second")
	git("switch", "feature")

	for f, want := range map[*File][]string{
		write("old.go", "s[0] = 0", "s[1] = 7", "s[2] = 2"): {"s[1] = 7"},
		write("new.go", "s[4] = 4"):                         {"s[4] = 4"},
	} {
		touched, err := touchedSince(t.Context(), f, "main")
		var got []string
		for _, m := range touched {
			got = append(got, m.Text())
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q and %v, want %q", filepath.Base(f.path), got, err, want)
		}
	}
}
