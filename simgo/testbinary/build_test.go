package testbinary

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/release"
)

// buildTests is the environment variable that enables the tests that build binaries. The
// first run compiles the standard library twice, which takes minutes.
const buildTests = "END_TO_END"

// module is a module that a test has written, with a package that has tests.
type module struct {
	t     *testing.T
	dir   string // of the package
	cache string
	env   []string
}

// sources are those of a module. Its test passes only in a binary with the simulated
// runtime whose static data has names.
var sources = map[string]string{
	"go.mod": "module example.com/store\n\ngo 1.27.0\n",
	"store.go": `package store

var kinds = []*struct{ name string }{{"a"}, {"b"}}

func Kinds(deep bool) int {
	if deep {
		return len(kinds) * 10
	}
	return len(kinds)
}
`,
	"store_test.go": `package store_test

import (
	"debug/elf"
	"os"
	"strings"
	"testing"
	_ "unsafe" // for linkname

	"example.com/store"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

//go:linkname door runtime.simgoDoor
var door *struct{ version uint64 }

func TestStore(t *testing.T) {
	testbinary.Continue(t, door != nil)
	if door == nil {
		t.Fatal("no simulated runtime")
	}
	self, _ := os.Executable()
	f, err := elf.Open(self)
	if err != nil {
		t.Fatal(err)
	}
	symbols, err := f.Symbols()
	named := false
	for _, s := range symbols {
		named = named || strings.HasPrefix(s.Name, "example.com/store..stmp_")
	}
	if !named {
		t.Errorf("static data has no names (%v)", err)
	}
	t.Logf("kinds: %d, %s", store.Kinds(true), setting)
}
`,
	"setting_test.go": "package store_test\n\nvar setting = \"plain\"\n",
}

// newModule writes a module, with some files replaced or added, to a directory whose name
// has a space.
func newModule(t *testing.T, files map[string]string) *module {
	t.Helper()
	if os.Getenv(buildTests) == "" {
		t.Skip("builds binaries; set " + buildTests + "=1")
	}
	cache, err := sharedCache()
	if err != nil {
		t.Fatal(err)
	}
	m := &module{t: t, dir: filepath.Join(t.TempDir(), "a store"), cache: filepath.Join(cache, "kept here")}
	for _, set := range []map[string]string{sources, files} {
		for name, text := range set {
			if name == "go.mod" {
				text += requirements(t)
			}
			m.write(name, text)
		}
	}
	return m
}

// sharedCache is a directory for all tests of this process, so that the linker is built
// once.
var sharedCache = sync.OnceValues(func() (string, error) { return os.MkdirTemp("", "testbinary") })

func TestMain(m *testing.M) {
	status := m.Run()
	if isChild && flagValue("run") == "^TestScenarioLate$" {
		fmt.Println("a goroutine is left")
		status = 4
	}
	if os.Getenv(buildTests) != "" && os.Getenv(scenarioVariable) == "" {
		if dir, err := sharedCache(); err == nil {
			_ = os.RemoveAll(dir)
		}
	}
	os.Exit(status)
}

// requirements returns the lines of a go.mod that take this repository's modules from
// their directories.
func requirements(t *testing.T) string {
	t.Helper()
	mods, err := filepath.Glob("../../*/go.mod")
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, module := range []string{"simgo", "internal", "human", "kernel", "strictjson"} { // this package and those that it imports
		fmt.Fprintf(&b, "\nrequire github.com/hmdsefi/faultline/%s %s\n", module, release.Version)
	}
	for _, mod := range mods {
		dir, err := filepath.Abs(filepath.Dir(mod))
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "replace github.com/hmdsefi/faultline/%s => %q\n", filepath.Base(dir), dir)
	}
	return b.String()
}

func (m *module) write(name, text string) {
	m.t.Helper()
	file := filepath.Join(m.dir, name)
	err := os.MkdirAll(filepath.Dir(file), 0o755)
	if err == nil {
		err = os.WriteFile(file, []byte(text), 0o644)
	}
	if err != nil {
		m.t.Fatal(err)
	}
}

// run runs a command in the module and returns its output and exit status.
func (m *module) run(name string, args ...string) (string, int) {
	m.t.Helper()
	cmd := exec.Command(name, args...)
	cmd.Dir = m.dir
	cmd.Env = append(os.Environ(), append([]string{"GOWORK=", "GOFLAGS=", CacheVariable + "=" + m.cache, "PWD=" + m.dir}, m.env...)...)
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		m.t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// expect runs go test -v with flags, which must print the texts and exit with the status.
func (m *module) expect(status int, flags string, want ...string) string {
	m.t.Helper()
	out, got := m.run("go", append([]string{"test", "-count=1", "-v"}, strings.Fields(flags)...)...)
	m.check(out, got, status, want...)
	return out
}

func (m *module) check(out string, got, status int, want ...string) {
	m.t.Helper()
	if got != status {
		m.t.Errorf("exit status %d, want %d:\n%s", got, status, out)
	}
	for _, text := range want {
		if !strings.Contains(out, text) {
			m.t.Errorf("the output does not contain %q:\n%s", text, out)
		}
	}
}

// binaries returns how many test binaries are in the cache.
func (m *module) binaries() int {
	files, _ := filepath.Glob(filepath.Join(m.cache, "faultline", "*.test"))
	return len(files)
}

func TestPlainGoTest(t *testing.T) {
	m := newModule(t, nil)
	m.cache = filepath.Join(t.TempDir(), "empty")
	m.expect(0, "", "--- PASS: TestStore", "kinds: 20, plain", "faultline: building this test with a simulated runtime")
	if out := m.expect(0, "", "kinds: 20, plain"); strings.Contains(out, "faultline: building") || m.binaries() != 1 {
		t.Errorf("nothing has changed, and there are %d binaries; output:\n%s", m.binaries(), out)
	}
	m.write("setting_test.go", "package store_test\n\nvar setting = \"edited\"\n")
	if out := m.expect(0, "", "kinds: 20, edited"); strings.Contains(out, "first build") || m.binaries() != 2 {
		t.Errorf("one file has changed, and there are %d binaries; output:\n%s", m.binaries(), out)
	}
	if left, _ := filepath.Glob(filepath.Join(m.cache, "faultline", "faultline-temp-*")); len(left) > 0 {
		t.Errorf("temporary directories are left: %v", left)
	}
}

func TestResultsAreCached(t *testing.T) {
	m := newModule(t, nil)
	// The go command keeps no result if the test has read a file that is less than two seconds old.
	old := time.Now().Add(-time.Minute)
	if err := filepath.WalkDir(m.dir, func(name string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Chtimes(name, old, old))
	}); err != nil {
		t.Fatal(err)
	}
	out, status := m.run("go", "test", "./...")
	m.check(out, status, 0, "ok  \texample.com/store\t")
	out, status = m.run("go", "test", "./...")
	m.check(out, status, 0, "(cached)")
}

func TestTwoProcesses(t *testing.T) {
	m := newModule(t, nil)
	m.cache = filepath.Join(t.TempDir(), "empty")
	outputs := make([]string, 2)
	var both sync.WaitGroup
	for i := range outputs {
		both.Go(func() { outputs[i] = m.expect(0, fmt.Sprintf("-tags=process%d", i), "kinds: 20, plain") })
	}
	both.Wait()
	if all := outputs[0] + outputs[1]; strings.Count(all, "The first build takes") != 1 || m.binaries() != 2 {
		t.Errorf("%d binaries; both compiled the standard library:\n%s", m.binaries(), all)
	}
}

func TestBuildFlags(t *testing.T) {
	m := newModule(t, map[string]string{
		"setting_test.go": "//go:build !deep\n\npackage store_test\n\nvar setting = \"plain\"\n",
		"deep_test.go":    "//go:build deep\n\npackage store_test\n\nvar setting = \"deep\" + linked\n\nvar linked string\n",
	})
	m.env = []string{"TMPDIR=" + t.TempDir()}
	m.expect(0, "-tags=deep -ldflags=-s", "kinds: 20, deep")
	out, status := m.run("go", "test", "-count=1", "-v", "-tags=deep,other", "-ldflags=-X 'example.com/store_test.linked= and linked'")
	m.check(out, status, 0, "kinds: 20, deep and linked")
}

func TestFlagsThatAreNotRecorded(t *testing.T) {
	m := newModule(t, map[string]string{"replaced.txt": "package store_test\n\nvar setting = \"replaced\"\n"})
	text, err := json.Marshal(map[string]any{"Replace": map[string]string{
		filepath.Join(m.dir, "setting_test.go"): filepath.Join(m.dir, "replaced.txt"),
	}})
	if err != nil {
		t.Fatal(err)
	}
	m.write("their overlay.json", string(text))
	out, status := m.run("go", "test", "-count=1", "-v", "-overlay", "their overlay.json")
	m.check(out, status, 0, "kinds: 20, replaced")

	if err := errors.Join(os.Rename(filepath.Join(m.dir, "go.mod"), filepath.Join(m.dir, "other.mod")),
		os.WriteFile(filepath.Join(m.dir, "go.mod"), []byte("module example.com/store\n"), 0o644)); err != nil {
		t.Fatal(err)
	}
	m.expect(0, "-modfile=other.mod store_test.go setting_test.go", "kinds: 20, plain")
}

func TestWorkspace(t *testing.T) {
	m := newModule(t, map[string]string{
		"go.work":       "go 1.27.0\n\nuse .\nuse ./other\n",
		"other/go.mod":  "module example.com/other\n\ngo 1.27.0\n",
		"other/name.go": "package other\n\nconst Name = \"from the workspace\"\n",
		"setting_test.go": `package store_test

import "example.com/other"

var setting = other.Name
`,
	})
	m.expect(0, "", "kinds: 20, from the workspace")
}

func TestVendoring(t *testing.T) {
	m := newModule(t, nil)
	out, status := m.run("go", "mod", "vendor")
	m.check(out, status, 0)
	m.expect(0, "", "kinds: 20, plain")
	m.expect(0, "-mod=mod", "kinds: 20, plain")
}

func TestCoverage(t *testing.T) {
	m := newModule(t, map[string]string{
		"unused/unused.go": "package unused\n\nfunc F() {}\n",
	})
	profile := filepath.Join(t.TempDir(), "cover.out")
	for flags, want := range map[string]string{
		"-cover": "coverage: 66.7% of statements",
		"-coverpkg=./... -coverprofile " + profile: "coverage: 66.7% of statements in ./...",
	} {
		out := m.expect(0, flags, want)
		if strings.Count(out, "coverage: ") != 1 {
			t.Errorf("%s: coverage is reported more than once:\n%s", flags, out)
		}
	}
	text, err := os.ReadFile(profile)
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{`store.go:7.3,8.1 1 1`, `store.go:9.2,9.19 1 0`} {
		if !regexp.MustCompile(line).Match(text) {
			t.Errorf("the profile does not contain %q:\n%s", line, text)
		}
	}
}

func TestRaceDetector(t *testing.T) {
	m := newModule(t, map[string]string{
		"race_test.go": `package store_test

import (
	"testing"

	"github.com/hmdsefi/faultline/simgo/testbinary"
)

func TestRace(t *testing.T) {
	testbinary.Continue(t, door != nil)
	n, done := 0, make(chan bool)
	go func() { n++; done <- true }()
	n++
	<-done
}
`,
	})
	m.expect(1, "-race", "--- PASS: TestStore", "WARNING: DATA RACE", "--- FAIL: TestRace")
}

func TestCompiledBinary(t *testing.T) {
	m := newModule(t, nil)
	binary := filepath.Join(t.TempDir(), "store.test")
	out, status := m.run("go", "test", "-c", "-o", binary)
	m.check(out, status, 0)
	out, status = m.run(binary, "-test.v")
	m.check(out, status, 0, "kinds: 20, plain")

	m.write("setting_test.go", "package store_test\n\nvar setting = \"edited\"\n")
	m.cache = filepath.Join(t.TempDir(), "empty")
	out, status = m.run(binary, "-test.v")
	m.check(out, status, 1, "setting_test.go has changed since this test was built; run go test again")
}

func TestBuildAhead(t *testing.T) {
	m := newModule(t, nil)
	t.Setenv(CacheVariable, m.cache)
	t.Setenv("GOWORK", "")
	t.Setenv("GOFLAGS", "")
	binary := filepath.Join(t.TempDir(), "ahead.test")
	var log strings.Builder
	if err := Build(context.Background(), Options{Dir: m.dir, Output: binary, Log: &log}); err != nil {
		t.Fatal(err)
	}
	m.env = []string{"PATH=", "SIMGO_CHILD="}
	out, status := m.run(binary, "-test.v")
	m.check(out, status, 0, "kinds: 20, plain")
	if err := Build(context.Background(), Options{Dir: m.dir, Packages: []string{"./..."}, Flags: []string{"-tags=deep"}}); err != nil {
		t.Error(err)
	}
}

func TestErrorsNameTheRemedy(t *testing.T) {
	m := newModule(t, nil)
	binary := filepath.Join(t.TempDir(), "store.test")
	out, status := m.run("go", "test", "-c", "-o", binary)
	m.check(out, status, 0)
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	empty := filepath.Join(t.TempDir(), "empty")
	for _, c := range []struct {
		name string
		env  []string
		want []string
	}{
		{"no go command", []string{"PATH=", CacheVariable + "=" + empty}, []string{"there is no go command in PATH", "faultline warm -o FILE PACKAGE"}},
		{"read-only cache of binaries", []string{CacheVariable + "=" + file}, []string{file, "set FAULTLINE_CACHE to a directory that can be written to"}},
		{"read-only build cache", []string{"GOCACHE=" + file, CacheVariable + "=" + empty}, []string{file, "set GOCACHE to a directory that can be written to"}},
		{"no cache directory", []string{"HOME=", "XDG_CACHE_HOME=", "GOCACHE=" + empty, "GOPATH=" + empty, CacheVariable + "="}, []string{"set FAULTLINE_CACHE to one"}},
	} {
		m.env = c.env
		out, status := m.run(binary)
		if lines := strings.Count(out, "\n"); lines > 8 {
			t.Errorf("%s: the message has %d lines", c.name, lines)
		}
		t.Log(out)
		m.check(out, status, 1, c.want...)
	}
	m.env = []string{CacheVariable + "=" + empty}
	m.write("store.go", "package store\n\nfunc Kinds(deep bool) int { return \"two\" }\n")
	out, status = m.run(binary)
	m.check(out, status, 1, "cannot build the test with the simulated runtime", "store.go:3:")
}

// The launched binary is built without cgo, so it has a file that the first binary has not.
func TestLaunchedBinaryFollowsItsOwnFiles(t *testing.T) {
	m := newModule(t, nil)
	m.env = []string{"FAULTLINE_LAUNCHER=env", "CGO_ENABLED=1"}
	for _, text := range []string{"first", "second"} {
		m.write("launched_test.go", "//go:build !cgo\n\npackage store_test\n\nfunc init() { setting = \""+text+"\" }\n")
		out, status := m.run("go", "test", "-v")
		m.check(out, status, 0, "kinds: 20, "+text)
	}
}
