//go:build unix

package faultline

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/simgo"
)

// TestFallback is no test of its own: others run it in a process that cannot run ordinary Go
// programs.
func TestFallback(t *testing.T) {
	if os.Getenv("FALLBACK") == "" {
		return
	}
	opt := Options{Seeds: 1, Duration: time.Second}
	t.Run("programs", func(t *testing.T) { Run(t, opt, func(w *World) { w.GoServers(1, tally) }) })
	t.Run("callbacks", func(t *testing.T) { Run(t, opt, func(w *World) { cluster(w, nil) }) })
}

// With a Go release that the simulated runtime does not support, or whose source code differs from
// what the patches expect, tests with programs are skipped and say what to do. Those without run.
func TestProgramsWithUnsupportedGo(t *testing.T) {
	if simgo.Available() || programs.WhyUnavailable(runtime.GOOS, runtime.GOARCH) != "" {
		t.Skip("needs a binary that would build another one")
	}
	for name, c := range map[string]struct{ version, want string }{
		"unknown release": {"go1.99.1", `overlay: Go version "go1.99.1" is not supported; use go1.`},
		"changed runtime": {runtime.Version(), "overlay: " + runtime.Version() + " differs from the release that the patches were written for; use go1."},
	} {
		t.Run(name, func(t *testing.T) {
			path := goCommandOf(t, changedToolchain(t, c.version), c.version)
			checkFallback(t, c.want, "for example with GOTOOLCHAIN=go1.", "PATH="+path, "FAULTLINE_CACHE="+t.TempDir())
		})
	}
}

// On a system without a simulated runtime they say where they run. CI tries linux/386, which works on
// any amd64 machine.
func TestProgramsElsewhere(t *testing.T) {
	if programs.WhyUnavailable(runtime.GOOS, runtime.GOARCH) == "" {
		t.Skip("needs a system where programs cannot run, such as GOARCH=386")
	}
	checkFallback(t, "ordinary Go programs are simulated on Linux only, on amd64 and arm64, and this is "+runtime.GOOS+"/"+runtime.GOARCH, "; run the test ", "FAULTLINE_LAUNCHER=off")
}

// checkFallback runs TestFallback with some settings. Its test with programs must be skipped with one
// message that begins with why and has the remedy, or fail with it if programs are required.
func checkFallback(t *testing.T, why, remedy string, settings ...string) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	fallback := func(more ...string) (string, error) {
		cmd := exec.Command(self, "-test.run=^TestFallback$", "-test.v")
		cmd.Env = slices.Concat(cleanEnv(), []string{"FALLBACK=1", "CI=", "FAULTLINE_ARTIFACTS=off"}, settings, more)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	out, err := fallback()
	if err != nil || !strings.Contains(out, remedy) {
		t.Errorf("the test ends with %v, want success and %q:\n%.3000s", err, remedy, out)
	}
	for _, part := range []string{
		"\nfaultline: TestFallback/programs is SKIPPED: " + why,
		"--- SKIP: TestFallback/programs ", "--- PASS: TestFallback/callbacks ",
		"Set FAULTLINE_PROGRAMS=required",
	} {
		if strings.Count(out, part) != 1 {
			t.Errorf("the output does not say once %q:\n%.3000s", part, out)
		}
	}
	if out, err = fallback("FAULTLINE_PROGRAMS=required"); err == nil || !strings.Contains(out, "--- FAIL: TestFallback/programs ") || strings.Count(out, why) != 1 {
		t.Errorf("with FAULTLINE_PROGRAMS=required it ends with %v:\n%.3000s", err, out)
	}
	for setting, fails := range map[string]bool{"": runtime.GOOS == "linux", "optional": false} {
		if out, err = fallback("CI=true", "FAULTLINE_PROGRAMS="+setting); (err != nil) != fails {
			t.Errorf("with CI=true and FAULTLINE_PROGRAMS=%s it ends with %v:\n%.3000s", setting, err, out)
		}
	}
}

// changedToolchain makes a copy of the Go toolchain with another version, and without the code of
// the scheduler. The rest are links.
func changedToolchain(t *testing.T, version string) string {
	t.Helper()
	out, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	from, to := strings.TrimSpace(string(out)), t.TempDir()
	link := func(dir, but string) {
		entries, err := os.ReadDir(filepath.Join(from, dir))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if name := filepath.Join(dir, e.Name()); name != filepath.FromSlash(but) {
				must(t, os.Symlink(filepath.Join(from, name), filepath.Join(to, name)))
			}
		}
	}
	must(t, os.MkdirAll(filepath.Join(to, "src", "runtime"), 0o755))
	link("src", "src/runtime")
	link("src/runtime", "src/runtime/proc.go")
	must(t, os.WriteFile(filepath.Join(to, "src", "runtime", "proc.go"), []byte("package runtime\n"), 0o644))
	must(t, os.WriteFile(filepath.Join(to, "VERSION"), []byte(version+"\n"), 0o644))
	return to
}

// goCommandOf makes a go command that only says which toolchain it uses, and that it must use no
// other one. It returns a PATH with it.
func goCommandOf(t *testing.T, goroot, version string) string {
	t.Helper()
	answer, err := json.Marshal(map[string]string{"GOROOT": goroot, "GOVERSION": version, "GOTOOLCHAIN": "local"})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	script := "#!/bin/sh\n[ \"$1\" = env ] || { echo \"go $1 is not expected\" >&2; exit 1; }\necho '" + string(answer) + "'\n"
	must(t, os.WriteFile(filepath.Join(dir, "go"), []byte(script), 0o755))
	return dir + string(filepath.ListSeparator) + os.Getenv("PATH")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
