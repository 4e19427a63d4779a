package classify

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
)

func TestSignatureSurvivesOnlyHarmlessEdits(t *testing.T) {
	// The statements of a test are separated by semicolons, and "!" marks the one that fails.
	findingOf := func(statements, message string, facts kernel.Facts) finding.Finding {
		source := "func TestPool(t *testing.T) {\n" + strings.ReplaceAll(statements, ";", "\n")
		before, after, _ := strings.Cut(source, "!")
		file := filepath.Join(t.TempDir(), "pool_test.go")
		if err := os.WriteFile(file, []byte(before+after), 0o600); err != nil {
			t.Fatal(err)
		}
		facts.Calls = []runtime.Frame{{File: file, Line: 1 + strings.Count(before, "\n")}}
		f := failedCheck(message)
		f.Facts = &facts
		return FindingOf(f, Verdict{Class: finding.Order})
	}
	const test, message = "open(); !check(a); reset(); check(a); check(b)", "got 3 items"
	entry := findingOf(test, message, kernel.Facts{}).Excuse()

	for name, c := range map[string]struct {
		test, message string
		facts         kernel.Facts
		want          bool
	}{
		"lines have moved": {test: ";; log();" + test, message: message, want: true},
		"another value":    {test: test, message: "got 4 items", want: true},
		"another message":  {test: test, message: "got 3 errors"},
		"an equal line":    {test: "open(); check(a); reset(); !check(a); check(b)", message: message},
		"another caller":   {test: "open(); check(a); reset(); check(a); !check(b)", message: message},
		"another error":    {test: test, message: message, facts: kernel.Facts{Reason: "no route"}},
		"another row":      {test: test, message: message, facts: kernel.Facts{Subtest: "TestPool/row"}},
	} {
		if got := finding.Covers(entry, findingOf(c.test, c.message, c.facts)); got != c.want {
			t.Errorf("%s: the entry covers it: got %v, want %v", name, got, c.want)
		}
	}
}
