package testbinary

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/simgo/overlay"
)

// A toolchain that the patches do not fit is replaced by one that they were tested with, and
// the user is told. A go command that has only the first one, and one that must not get
// another, lead to an error with what to do.
func TestUnfitToolchain(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the go command of this test is a shell script")
	}
	out, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	old := t.TempDir()
	if err := os.WriteFile(filepath.Join(old, "VERSION"), []byte("go1.99.1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	unfit := &overlay.UnfitError{Version: "go1.99.1"}
	for _, c := range []struct {
		name, settings, other string
		log, err              string
	}{
		{"another one can be had", "auto", strings.TrimSpace(string(out)), "does not support go1.99.1; building this test with " + unfit.Fitting(), ""},
		{"no other one", "auto", "", "does not support go1.99.1", unfit.Fitting() + " cannot be used instead"},
		{"GOTOOLCHAIN=local", "local", strings.TrimSpace(string(out)), "", `"go1.99.1" is not supported; use go1.`},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("GOTOOLCHAIN", "")
			t.Setenv(CacheVariable, t.TempDir())
			t.Setenv("PATH", fakeGo(t, old, c.other, c.settings)+":"+os.Getenv("PATH"))
			var log strings.Builder
			b, err := newBuilder(context.Background(), "", nil, &log)
			if err != nil {
				t.Fatal(err)
			}
			defer b.close()
			var file string
			err = b.withFittingToolchain(func() (err error) {
				file, err = b.updateOverlay()
				return err
			})
			if !strings.Contains(log.String(), c.log) || c.log == "" && log.Len() > 0 {
				t.Errorf("the user is told %q, want %q", log.String(), c.log)
			}
			if c.err != "" {
				if err == nil || !strings.Contains(err.Error(), c.err) {
					t.Errorf("got error %v, want %q", err, c.err)
				}
				return
			}
			linked, _ := os.Readlink(b.goroot) // a downloaded toolchain is used through a link
			if err != nil || b.goroot != c.other && linked != c.other {
				t.Fatalf("got the toolchain %s and error %v, want %s", b.goroot, err, c.other)
			}
			if _, err := os.Stat(file); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestAddedCodeThatDoesNotCompileIsUnfit(t *testing.T) {
	for text, want := range map[string]bool{
		"# runtime\n../cache/overlay-0123456789abcdef/runtime/sim_gc.go:7:2: undefined: work": true,
		"# cmd/link/internal/ld\n./guard.go:9:1: undefined: ldflag":                           true,
		"# example.com/store\n./store.go:3:1: undefined: x":                                   false,
	} {
		b := &builder{version: "go1.27.99", fixed: true}
		err := b.withFittingToolchain(func() error { return errors.New(text) })
		if _, unfit := errors.AsType[*overlay.UnfitError](err); unfit != want {
			t.Errorf("%q gives %v", text, err)
		}
	}
}

// fakeGo makes a go command, and returns its directory. It only answers what toolchain it uses:
// goroot, or the other one if GOTOOLCHAIN asks for a certain release.
func fakeGo(t *testing.T, goroot, other, settings string) string {
	t.Helper()
	answer := func(root, toolchain string) string {
		text, err := json.Marshal(map[string]string{"GOROOT": root, "GOVERSION": "go1.99.1", "GOTOOLCHAIN": toolchain})
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("echo '%s'", text)
	}
	get := answer(other, "auto")
	if other == "" {
		get = "echo 'go: no network' >&2; exit 1"
	}
	script := fmt.Sprintf("#!/bin/sh\ncase \"$GOTOOLCHAIN\" in go1.*) %s;; *) %s;; esac\n", get, answer(goroot, settings))
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	return dir
}
