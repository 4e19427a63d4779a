package testbinary

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestPrune(t *testing.T) {
	dir := t.TempDir()
	file := func(name string, size int64, unused time.Duration) {
		t.Helper()
		path, used := filepath.Join(dir, name), time.Now().Add(-unused)
		if err := os.WriteFile(path, nil, 0o644); err != nil {
			t.Fatal(err)
		}
		if err := os.Truncate(path, size); err != nil { // takes no space
			t.Fatal(err)
		}
		if err := os.Chtimes(path, used, used); err != nil {
			t.Fatal(err)
		}
	}
	binary := func(digit string) string { return strings.Repeat(digit, 32) + ".test" }
	file(binary("1"), cacheSize, time.Minute)
	file(binary("2"), cacheSize, cacheGrace/2) // about to start
	file(binary("3"), 1, 2*cacheGrace)         // too much
	for _, name := range []string{binary("4"), "link-go1.26.8-0123456789ab", "runtime-0123456789abcdef.lock", "faultline-temp-17"} {
		file(name, 1, cacheAge+time.Hour)
	}
	others := []string{"build-2024", gorootPrefix + "go1.27.3", "link-list", "notes.txt", "old.test", "overlay-1", "postgres"}
	for _, name := range others {
		file(name, 1, 2*cacheAge)
	}
	prune(dir)
	var left []string
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		left = append(left, e.Name())
	}
	if want := append([]string{binary("1"), binary("2")}, others...); !slices.Equal(left, want) {
		t.Errorf("left are %q, want %q", left, want)
	}
}

func TestFilesInUseAreKept(t *testing.T) {
	name := filepath.Join(t.TempDir(), strings.Repeat("a", 32)+".test")
	if touch(name) {
		t.Error("a missing file is there")
	}
	if err := os.WriteFile(name, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	old := time.Now().Add(-2 * cacheAge)
	if err := os.Chtimes(name, old, old); err != nil {
		t.Fatal(err)
	}
	if !touch(name) {
		t.Error("the file is missing")
	}
	prune(filepath.Dir(name))
	if !touch(name) {
		t.Error("a file that was just used is removed")
	}
}

func TestToolchainInModuleCache(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs symbolic links")
	}
	goroot := filepath.Join(t.TempDir(), "golang.org", "toolchain@v0.0.1-go1.27.3.linux-amd64")
	if err := os.MkdirAll(filepath.Join(goroot, "bin"), 0o755); err != nil {
		t.Fatal(err)
	}
	cache := t.TempDir()
	for range 2 { // the second time, the link is there
		b := &builder{ctx: context.Background(), goroot: goroot, version: "go1.27.3", cache: cache, temp: t.TempDir()}
		if err := b.leaveModuleCache(); err != nil {
			t.Fatal(err)
		}
		to, err := os.Readlink(b.goroot)
		if err != nil || to != goroot || !strings.HasPrefix(b.command, cache) || !slices.Contains(b.env, "GOTOOLCHAIN=local") {
			t.Errorf("GOROOT %s leads to %q (%v), go command %s, environment %q", b.goroot, to, err, b.command, b.env)
		}
	}
}
