package gotest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWantsSummary(t *testing.T) {
	const terminal, file = os.DevNull, "../cmdline" // a character device and a regular file
	for _, c := range []struct {
		command, stdout, stderr string
		want                    bool
	}{
		{"go test", terminal, terminal, true},
		{"/usr/bin/go test .", terminal, terminal, true},
		{"go test -coverpkg=./... ./kv ./work", terminal, terminal, true},
		{"go test ./...", terminal, terminal, false},
		{"go test work", terminal, terminal, false},
		{"go test all", terminal, terminal, false},
		{"go test", file, terminal, false},
		{"go test", terminal, file, false},
		{"go test", file, file, false},
		{"dlv test .", terminal, terminal, false},
	} {
		process := t.TempDir()
		err := errors.Join(
			os.WriteFile(filepath.Join(process, "cmdline"), []byte(strings.ReplaceAll(c.command+" ", " ", "\x00")), 0o600),
			os.Mkdir(filepath.Join(process, "fd"), 0o700),
			os.Symlink(c.stdout, filepath.Join(process, "fd", "1")),
			os.Symlink(c.stderr, filepath.Join(process, "fd", "2")),
		)
		if err != nil {
			t.Fatal(err)
		}
		if got := wantsSummary(process); got != c.want {
			t.Errorf("%s >%s 2>%s: got %t, want %t", c.command, c.stdout, c.stderr, got, c.want)
		}
	}
}
