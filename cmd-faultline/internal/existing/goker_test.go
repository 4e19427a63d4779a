package existing

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

// gokerTests is the test file for the kernels. With PLAIN_RUNS each kernel runs in a loop, with the usual
// leak check: more goroutines than before, even after a while.
const gokerTests = `package main

import ("os"; "runtime"; "strconv"; "testing"; "time")

func kernel(t *testing.T, name string) {
	runs, err := strconv.Atoi(os.Getenv("PLAIN_RUNS"))
	if err != nil {
		cmds[name]()
	}
	before := runtime.NumGoroutine()
	for range runs {
		cmds[name]()
		for wait := time.Millisecond; runtime.NumGoroutine() > before; wait *= 2 {
			if wait > time.Second {
				t.Fatal("leak")
			}
			time.Sleep(wait)
		}
	}
}
`

// gokerModule makes a module of the GoKer kernels in the Go installation, and returns its directory and
// the names of its tests. The only change is that the kernels get a goroutine profile that does nothing.
func gokerModule(t *testing.T) (dir string, tests []string) {
	t.Helper()
	root, err := goJSON[struct{ GOROOT string }](t.Context(), "env", "-json", "GOROOT")
	if err != nil {
		t.Fatal(err)
	}
	sources, _ := filepath.Glob(filepath.Join(root[0].GOROOT, "src/runtime/testdata/testgoroutineleakprofile/goker/*.go"))
	files := map[string]string{
		"go.mod":         "module example.com/goker\n\ngo 1.27.0\n",
		"pprof/pprof.go": "package pprof\n\ntype Profile struct{}\n\nfunc Lookup(string) Profile { return Profile{} }\n\nfunc (Profile) WriteTo(any, int) {}\n",
		"goker_test.go":  gokerTests,
	}
	for _, source := range sources {
		text, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Base(source)] = string(bytes.ReplaceAll(text, []byte(`"runtime/pprof"`), []byte(`"example.com/goker/pprof"`)))
		if m := regexp.MustCompile(`register\("(\w+)"`).FindSubmatch(text); m != nil {
			tests = append(tests, "Test"+string(m[1]))
			files["goker_test.go"] += fmt.Sprintf("\nfunc Test%s(t *testing.T) { kernel(t, %[1]q) }\n", m[1])
		}
	}
	dir = t.TempDir()
	writeFiles(t, dir, files)
	return dir, tests
}

// TestGoKer counts the blocking bugs of GoKer that faultline test reports as a deadlock or a leak.
func TestGoKer(t *testing.T) {
	needs(t, "THOROUGH")
	dir, tests := gokerModule(t)
	t.Setenv("FAULTLINE_SHRINK", "off")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	missed := map[string]bool{}
	for _, test := range tests {
		missed[test] = true
	}
	// A search goes on after a leak, and some kernels need seconds for each seed. So only those that
	// one seed has missed get all of the seeds.
	for _, seeds := range []string{"--seeds=1", "--seeds=20"} {
		pattern := "^(" + strings.Join(slices.Sorted(maps.Keys(missed)), "|") + ")$"
		// One kernel takes many minutes. It counts as missed.
		result, _ := run(t, dir, seeds, "-run="+pattern, "-skip=Kubernetes58107")
		for _, o := range result.Outcomes {
			if slices.ContainsFunc(o.Findings, isBlocking) {
				delete(missed, o.Test)
			}
		}
		for test, verdict := range verdicts(result) {
			if missed[test] && verdict != "passed" {
				t.Logf("%s is %s for another reason with %s", test, verdict, seeds)
			}
		}
	}
	found := len(tests) - len(missed)
	t.Logf("%d of %d within 20 seeds; missed: %v", found, len(tests), slices.Sorted(maps.Keys(missed)))
	if found < 60 {
		t.Error("want at least 60")
	}
}

func isBlocking(f finding.Finding) bool {
	return f.Class == finding.Deadlock || f.Class == finding.Leak
}

// TestGoKerPlainLoop counts the same for a loop with a leak check, on the real scheduler.
func TestGoKerPlainLoop(t *testing.T) {
	needs(t, "THOROUGH")
	dir, tests := gokerModule(t)
	t.Chdir(dir)
	t.Setenv("GOWORK", "off")
	t.Setenv("PLAIN_RUNS", "200")
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-o", "goker.test").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	missed := slices.DeleteFunc(slices.Clone(tests), func(test string) bool {
		return exec.Command("./goker.test", "-test.run=^"+test+"$", "-test.timeout=5m").Run() != nil
	})
	t.Logf("%d of %d within 200 runs; missed: %v", len(tests)-len(missed), len(tests), missed)
	if len(missed) == len(tests) {
		t.Error("the leak check finds nothing")
	}
}
