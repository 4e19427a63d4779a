package testbinary

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// A slow build must not end in a timeout that nobody has announced.
func TestDeadlineNote(t *testing.T) {
	for _, c := range []struct {
		after, limit time.Duration
		noted        bool
	}{
		{20 * time.Second, 10 * time.Minute, false},
		{140 * time.Second, 10 * time.Minute, true},
		{time.Hour, 0, false},
	} {
		note := deadlineNote(c.after, c.limit)
		if noted := strings.Contains(note, "faultline warm"); noted != c.noted || noted && !strings.Contains(note, c.limit.String()) {
			t.Errorf("after %v of %v it says %q", c.after, c.limit, note)
		}
	}
}

func TestCurrentStep(t *testing.T) {
	for tools, want := range map[string]string{
		"":                                     "loading packages",
		"cgo sqlite\ncompile a\nasm a\n":       "compiling the C code of sqlite",
		"cgo b\ncgo b\ncompile a\ncompile b\n": "compiling package 2, b",
		"compile a\nlink a.test\n":             "linking",
	} {
		if got := currentStep(tools); got != want {
			t.Errorf("after %q: got %q, want %q", tools, got, want)
		}
	}
}

func TestRemainingPackages(t *testing.T) {
	dir := t.TempDir()
	unique := fmt.Sprintf("\nconst Dir = %q\n", dir) // so that no cache has these packages
	for name, text := range map[string]string{
		"go.mod":  "module left\n",
		"a/a.go":  "package a" + unique,
		"b/b.go":  "package b" + unique,
		"left.go": "package left\nimport (_ \"left/a\"; _ \"left/b\")\n",
	} {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	c := &compilation{dir: dir, env: append(os.Environ(), "GOWORK=off", exportArchives), args: []string{"go", "list", "-export", "-deps", "."}}
	for _, step := range []struct{ want, next string }{{"left in this step: 3", "./a"}, {"left in this step: 2", "."}} {
		if got := c.remaining(t.Context()); !strings.Contains(got, step.want) {
			t.Errorf("before %s is built: got %q, want %q", step.next, got, step.want)
		}
		build := exec.Command("go", "build", step.next)
		build.Dir, build.Env = dir, c.env
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
}

// go test passes on settings that faultline init leaves to their defaults. That must not announce another first build.
func TestRuntimeIDFollowsTheSettings(t *testing.T) {
	id := func(env ...string) string {
		b := &builder{ctx: t.Context(), env: env}
		if err := b.findToolchain(); err != nil {
			t.Fatal(err)
		}
		return b.runtimeID(nil)
	}
	if id("GOWORK=off") != id("GOARCH="+runtime.GOARCH) {
		t.Error("equal settings have two IDs")
	}
	if id("GOARCH=amd64") == id("GOARCH=arm64") {
		t.Error("two architectures have one ID")
	}
}
