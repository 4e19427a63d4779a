package testbinary

import (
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
