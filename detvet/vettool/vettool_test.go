package vettool

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/detvet"
)

func TestMain(m *testing.M) {
	Serve() // go vet starts this binary
	os.Exit(m.Run())
}

// protocol has two hazards. It imports nothing, since go vet analyzes the imported packages too,
// again for each set of flags and each new version of this binary.
const protocol = `//faultline:sim

package p

func All(m map[string]int, send func(string)) {
	for k := range m {
		send(k)
	}
	go send("end")
}
`

// module makes a module with one file and goes there.
func module(t *testing.T, code string) (file string) {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("GOWORK", "off")
	t.Setenv("GOFLAGS", "")
	for name, text := range map[string]string{"go.mod": "module example.org/p\n\ngo 1.27\n", "p.go": code} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return "p.go"
}

func check(t *testing.T, c Config) (n int, out, errs string, err error) {
	t.Helper()
	var stdout, stderr strings.Builder
	c.Packages, c.Out, c.Err = []string{"./..."}, &stdout, &stderr
	n, err = Run(t.Context(), c)
	return n, stdout.String(), stderr.String(), err
}

// TestSpaceInPath: go vet can start a program whose path has a space.
func TestSpaceInPath(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(self)
	if err != nil {
		t.Fatal(err)
	}
	tool := filepath.Join(t.TempDir(), "a tool")
	if err := os.WriteFile(tool, program, 0o700); err != nil {
		t.Fatal(err)
	}
	module(t, "//faultline:sim\n\npackage p\n\nimport \"time\"\n\nvar start = time.Now()\n")
	out, err := exec.Command("go", "vet", "-vettool="+tool, "./...").CombinedOutput()
	if err == nil || !strings.Contains(string(out), "wall-clock: time.Now reads") {
		t.Errorf("%v:\n%s", err, out)
	}
}

func TestFormats(t *testing.T) {
	module(t, protocol)
	n, text, _, err := check(t, Config{})
	if n != 2 || err != nil || !strings.HasPrefix(text, "p.go:6:2: map-range: the order of this loop") || !strings.Contains(text, "\np.go:9:2: goroutine: the Go scheduler") {
		t.Errorf("got %d, %v:\n%s", n, err, text)
	}
	_, text, _, err = check(t, Config{Format: JSON, Settings: detvet.Settings{Rules: []string{"goroutine"}}})
	var found []Finding
	if err := json.Unmarshal([]byte(text), &found); err != nil {
		t.Fatal(err)
	}
	if err != nil || len(found) != 1 || found[0].Rule != "goroutine" || found[0].File != "p.go" || found[0].Line != 9 || found[0].Column != 2 {
		t.Errorf("got %v:\n%s", err, text)
	}
	_, text, _, err = check(t, Config{Format: SARIF})
	var log sarifLog
	if err := json.Unmarshal([]byte(text), &log); err != nil {
		t.Fatal(err)
	}
	if err != nil || log.Version != "2.1.0" || len(log.Runs) != 1 || len(log.Runs[0].Results) != 2 ||
		log.Runs[0].Results[1].Rule != "goroutine" || log.Runs[0].Results[1].Locations[0].Physical.Region.Line != 9 {
		t.Errorf("got %v:\n%s", err, text)
	}
}

func TestNothingFound(t *testing.T) {
	module(t, "package p\n")
	for format, want := range map[Format]string{Text: "", JSON: "[]\n"} {
		if n, text, _, err := check(t, Config{Format: format}); n != 0 || err != nil || text != want {
			t.Errorf("%s: got %d, %v, %q", format, n, err, text)
		}
	}
}

func TestFix(t *testing.T) {
	file := module(t, protocol)
	n, patch, _, err := check(t, Config{Diff: true})
	if n == 0 || err != nil || !strings.Contains(patch, "\n+\tfor _, k := range slices.Sorted(maps.Keys(m)) {") {
		t.Errorf("got %d, %v:\n%s", n, err, patch)
	}
	n, text, errs, err := check(t, Config{Fix: true})
	if n != 1 || err != nil || !strings.Contains(text, "goroutine") {
		t.Errorf("got %d, %v:\n%s%s", n, err, text, errs)
	}
	code, err := os.ReadFile(file)
	if err != nil || !strings.Contains(string(code), "\nimport \"maps\"\n") || !strings.Contains(string(code), "\nimport \"slices\"\n") {
		t.Errorf("%v:\n%s", err, code)
	}
	if n, patch, _, err := check(t, Config{Diff: true}); n != 0 || err != nil || patch != "" {
		t.Errorf("nothing is left to fix: got %d, %v, %q", n, err, patch)
	}
}

func TestBadInput(t *testing.T) {
	module(t, "package p\n\nvar x = y\n")
	if _, _, errs, err := check(t, Config{}); err == nil || !strings.Contains(errs, "undefined: y") {
		t.Errorf("a package that does not compile: %v, %q", err, errs)
	}
	if _, _, _, err := check(t, Config{Format: "xml"}); err == nil || !strings.Contains(err.Error(), `"xml"`) {
		t.Errorf("an unknown format: %v", err)
	}
	if _, _, _, err := check(t, Config{Settings: detvet.Settings{Rules: []string{"clock"}}}); err == nil || !strings.Contains(err.Error(), `"clock"`) {
		t.Errorf("an unknown rule: %v", err)
	}
}

func TestIsTool(t *testing.T) {
	for args, want := range map[string]bool{
		"": false, "-V=full": true, "-flags": true, "/tmp/vet.cfg": true, "-json /tmp/vet.cfg": true,
		"vet ./...": false, "show x.cfg": false, "-format=json ./...": false,
	} {
		if got := isTool(strings.Fields(args)); got != want {
			t.Errorf("%q: %v", args, got)
		}
	}
}

func TestShort(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	if got := short(filepath.Join(dir, "a", "b.go")); got != "a/b.go" {
		t.Errorf("a file below: %q", got)
	}
	if got := short(filepath.Join(filepath.Dir(dir), "b.go")); !filepath.IsAbs(filepath.FromSlash(got)) {
		t.Errorf("a file elsewhere: %q", got)
	}
}
