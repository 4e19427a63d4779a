package gotest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/testpattern"
)

func TestFunctions(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a[b]*")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	p := Test{Dir: dir, Name: "TestA/sub"}
	if got := p.Functions(); got != nil {
		t.Errorf("without sources: %q", got)
	}
	for name, text := range map[string]string{
		"a_test.go": "package a\n\nfunc TestA(t *testing.T) {}\n\nfunc TestÜ_2(t *testing.T) {}\n\nfunc helper() {}\n",
		"b_test.go": "//go:build integration\n\npackage a\n\nfunc FuzzB(f *testing.F) {}\n\nfunc (s suite) TestMethod() {}\n",
		"a.go":      "package a\n\nfunc TestNone() {}\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := p.Functions(), []string{"TestA", "TestÜ_2", "FuzzB"}; !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
	p.Name = "TestElsewhere"
	if got := p.Functions(); got != nil {
		t.Errorf("sources without the running test: %q", got)
	}
}

func TestSelects(t *testing.T) {
	for _, c := range []struct {
		pattern   string
		run, skip bool // TestKV
	}{
		{"TestKV", true, true},
		{"^TestKV$", true, true},
		{"^Test$", false, false},
		{"KV/sub", true, false},
		{"TestA|TestKV/x", true, false},
		{"TestA/KV|TestB", false, false},
		{"Test(A|KV)", true, true},
		{`Test[/|]|\|`, false, false},
		{".", true, true},
		{"(", false, false},
	} {
		if got := testpattern.Runs("TestKV", c.pattern, ""); got != c.run {
			t.Errorf("-run %s selects TestKV: %v", c.pattern, got)
		}
		if got := !testpattern.Runs("TestKV", "", c.pattern); got != c.skip {
			t.Errorf("-skip %s leaves out TestKV: %v", c.pattern, got)
		}
	}
}

func TestSelectedSubtests(t *testing.T) {
	for pattern, want := range map[string][]string{
		"":                               nil,
		"TestKV/a":                       nil,
		"TestKV/a/b/c":                   {"b"},
		`^TestKV$/^\Qa\E$/^x$|TestKV//y`: {"^x$", "y"},
		"TestB/a/b|TestKV/b/b":           nil,
	} {
		if got := (Test{Name: "TestKV/a"}).selectedBy(pattern); !slices.Equal(got, want) {
			t.Errorf("-run %s selects by %q, want %q", pattern, got, want)
		}
	}
}

func TestNamedSubtests(t *testing.T) {
	for pattern, want := range map[string]string{
		`TestX/failovers/seed=0x1:a.1`:          "failovers/seed=0x1:a.1",
		`^TestX$/^more_failovers#01$/^a\.1$`:    "more_failovers#01/a.1",
		`^\QTestX\E$/^\Qa.1\E$|TestX/b|TestY/c`: "a.1 b",
		`TestX`:                                 "",
		`TestX/a|TestX`:                         "",
		`TestX/a.*`:                             "",
		`TestX/(a|b)`:                           "",
		`TestX/a+b`:                             "",
	} {
		if got := strings.Join(Test{Name: "TestX"}.namedBy(pattern), " "); got != want {
			t.Errorf("%s names %q, want %q", pattern, got, want)
		}
	}
}
