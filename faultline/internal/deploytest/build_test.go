//go:build linux

package deploytest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// app is a copy of testdata/app in a git repository. Its tags v1 and v2 and its working tree
// differ in a number, which changes layouts, methods, data and a dependency.
type app struct {
	*testing.T
	dir string
}

func newApp(t *testing.T) app {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("builds another module in many ways; END_TO_END=1 runs it")
	}
	return copyApp(t)
}

func copyApp(t *testing.T) app {
	a := app{t, t.TempDir()}
	a.must("git", "init")
	for i, tag := range []string{"v1", "v2", "v3"} {
		a.release([]string{"1001", "1042", "1093"}[i])
		a.write("sim/testdata/"+tag, a.must("go", "run", "./cmd/app", "-print"))
		if tag != "v3" {
			a.must("git", "read-tree", "--empty") // git would overlook files of the same size and second
			a.must("git", "add", ".")
			a.must("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", tag)
			a.must("git", "tag", tag)
		}
	}
	modules, err := exec.Command("go", "list", "-m", "-f", "-replace={{.Path}}={{.Dir}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	a.must(append([]string{"go", "mod", "edit"}, strings.Split(strings.TrimSpace(string(modules)), "\n")...)...)
	a.must("go", "mod", "tidy")
	a.write("go.mod", a.must("cat", "go.mod")) // tests read it, so it must look old too
	return a
}

func (a app) release(number string) {
	source := os.DirFS("testdata/app")
	err := fs.WalkDir(source, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(source, name)
		a.write(strings.Replace(name, "go.mod.txt", "go.mod", 1), strings.ReplaceAll(string(text), "1001", number))
		return err
	})
	if err != nil {
		a.Fatal(err)
	}
}

// write writes a file that looks old: go test caches nothing about files that are brand new.
func (a app) write(name, text string) {
	name = filepath.Join(a.dir, name)
	old := time.Now().Add(-time.Hour)
	for _, err := range []error{os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o644), os.Chtimes(name, old, old)} {
		if err != nil {
			a.Fatal(err)
		}
	}
}

func (a app) command(args ...string) *exec.Cmd {
	cmd := exec.Command("env", args...)
	cmd.Dir = a.dir
	cmd.Env = append(cmd.Environ(), "GOWORK=off", "FAULTLINE_PROGRAMS=required", "FAULTLINE_ARTIFACTS=off")
	return cmd
}

// must runs a command, which may begin with variables, and returns its output.
func (a app) must(args ...string) string {
	a.Helper()
	out, err := a.command(args...).CombinedOutput()
	if err != nil {
		a.Fatalf("%q: %v\n%s", args, err, out)
	}
	return string(out)
}

// prints demands that the output of a command matches a pattern.
func (a app) prints(pattern string, args ...string) {
	a.Helper()
	if out, _ := a.command(args...).CombinedOutput(); !regexp.MustCompile(pattern).Match(out) {
		a.Errorf("%q does not print %q:\n%s", args, pattern, out)
	}
}

// buildTool builds the command faultline and returns its path.
func (a app) buildTool() string {
	a.Helper()
	tool := filepath.Join(a.TempDir(), "faultline")
	if out, err := exec.Command("go", "build", "-o", tool, "github.com/hmdsefi/faultline/cmd-faultline/faultline").CombinedOutput(); err != nil {
		a.Fatalf("%v\n%s", err, out)
	}
	return tool
}

// The tests that use the app are too slow for every change, which only compiles it.
func TestAppCompiles(t *testing.T) {
	newApp(t).must("go", "list", "-export", "-test", "./...")
}

const setVersion = "-ldflags=-X main.version=1.2.3 -X app/model.Label=1.2.3"

// Three releases in one binary behave as their own binaries do, however they are built.
func TestReleasesShareNothingThatDiffers(t *testing.T) {
	for _, flags := range [][]string{{setVersion}, {"-trimpath", setVersion}, {"-race"}} {
		t.Run(strings.Fields(flags[0])[0], func(t *testing.T) {
			a := newApp(t)
			a.must(append([]string{"go", "test", "./sim"}, flags...)...)
			if status := a.must("git", "status", "--porcelain"); regexp.MustCompile(`\?\? (?:[^gs]|sim/[^t])`).MatchString(status) {
				t.Errorf("the test has left files:\n%s", status)
			}
		})
	}
}

func TestVendoredModule(t *testing.T) {
	a := newApp(t)
	a.must("go", "mod", "vendor")
	a.must("go", "test", "./sim")
}

func TestNoStaleResults(t *testing.T) {
	a := newApp(t)
	test := []string{"go", "test", "./plain"}
	a.must(test...)
	a.prints(`\(cached\)`, test...)
	a.prints("the variable is bad", append([]string{"APP_BUG=1"}, test...)...)

	a.must("go", "test", "./sim")
	for _, bug := range []string{"first bug", "second bug"} { // the second is linked without the go command
		a.write("dep/bug.go", "package dep\n\nfunc init() { panic(\""+bug+"\") }\n") // only the command imports it
		a.prints(bug, "go", "test", "./sim")
	}

	a.write("config/motd", "edited")
	a.prints("the file is bad", test...)
}

func TestCoverageOfCommands(t *testing.T) {
	a := newApp(t)
	a.must("go", "test", "-coverpkg=./...", "-coverprofile=cover.out", "./...")
	a.prints(`(?s)describe\s+100.0%.*String\s+100.0%.*Last\s+100.0%`, "go", "tool", "cover", "-func=cover.out")
}

// faultline warm and faultline sweep build binaries that contain the commands.
func TestBinariesForOtherMachines(t *testing.T) {
	a := newApp(t)
	tool := a.buildTool()
	warmed := []string{"-C", "sim", "PATH=/nowhere", "../sim.test"}
	a.must(tool, "warm", "-o", "sim.test", "./sim")
	a.must(warmed...)

	sweep := []string{tool, "sweep", "--seeds=3", "--processes=1", "./sim"}
	a.must(sweep...)

	a.write("dep/bug.go", "package dep\n\nfunc init() { panic(\"planted\") }\n")
	a.must(tool, "warm", "-o", "sim.test", "./sim")
	a.prints("planted", warmed...)
	a.prints("panic: example.com.dep.init", sweep...) // the seeds of the first sweep do not count for other code
}
