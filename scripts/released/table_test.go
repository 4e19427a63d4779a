package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// TestDocs demands that the pages have the tables as they are.
func TestDocs(t *testing.T) {
	w, err := workspace.Open(".")
	if err != nil {
		t.Fatal(err)
	}
	for name, table := range map[string]string{"docs/found-bugs.md": table(), "README.md": headlines()} {
		page, err := os.ReadFile(filepath.Join(w.Root, filepath.FromSlash(name)))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(page), table) {
			t.Errorf("%s has another table than\n%s\nPut in what GOWORK=off go run -C scripts ./released -docs prints.", name, table)
		}
	}
}
