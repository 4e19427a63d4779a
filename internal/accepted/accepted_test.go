package accepted

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

func TestFileIsSortedAndKeepsComments(t *testing.T) {
	dir := t.TempDir()
	leak := Entry{Package: "example.com/a", Test: "TestB", Class: finding.Leak, Signature: "leak | a.work | for range x || y {", Comment: "# on purpose\n"}
	timing := Entry{Package: "example.com/a", Test: "TestA", Class: finding.Timing, Signature: "user | TestA | late"}
	again := leak
	again.Comment = ""
	if err := Write(dir, File{Entries: []Entry{again, timing, leak}, Footer: "# the end\n"}); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, FileName)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	windows := "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")
	for _, saved := range []string{string(text), windows} {
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := Read(dir); err != nil || !slices.Equal(got.Entries, []Entry{timing, leak}) || got.Footer != "# the end\n" {
			t.Errorf("got %+v (%v) from\n%s", got, err, saved)
		}
	}
}

func TestWrongLinesAreNamed(t *testing.T) {
	for line, want := range map[string]string{
		"<<<<<<< HEAD":                      FileName + `:2: "<<<<<<< HEAD" is not of the form`,
		"example.com/a TestA | flaky | any": `"flaky" is no class`,
		"example.com/a * | timing | any":    "only a leak",
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, FileName), []byte("\n"+line), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
