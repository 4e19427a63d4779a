package testbinary

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestNewerSyntaxIsNotSkipped(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "new.go"), []byte("package p\n\nenum Color {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	same, newer := &builder{version: runtime.Version()}, &builder{version: "go1.99.1"}
	if err := same.checkSyntax(dir); err != nil {
		t.Errorf("the compiler of the same release must judge the file, got %v", err)
	}
	if err := newer.checkSyntax(dir); err == nil || !strings.Contains(err.Error(), "new.go:3") {
		t.Errorf("got %v, want an error at new.go:3", err)
	}
}
