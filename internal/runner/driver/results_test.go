package driver

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// A file counts once, however it is named.
func TestCoverageFiles(t *testing.T) {
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a.jsonl"), filepath.Join(dir, "b.jsonl")
	if err := errors.Join(os.WriteFile(a, nil, 0o600), os.WriteFile(b, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	spaced := filepath.Join(dir, "a b")
	if err := os.Link(a, spaced); err != nil {
		t.Fatal(err)
	}
	if got := coverageFiles(" " + spaced + ", ," + b + "," + dir + "/./b.jsonl," + a); len(got) != 2 || got[0] != spaced || got[1] != b {
		t.Errorf("the files are %q, want %q and %q", got, spaced, b)
	}
}
