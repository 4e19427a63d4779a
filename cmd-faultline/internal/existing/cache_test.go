package existing

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
)

const cachedTests = `package cached

import (
	"os"
	"testing"

	"example.com/cached/dep"
)

func TestSimulated(t *testing.T) {
	t.Log(dep.Value(), os.Getenv("SIMULATED_INPUT"))
	os.ReadFile("testdata/read.txt")
	os.ReadDir("testdata/listed")
	os.Stat("testdata/missing.txt")
	os.Stat("../beside.txt")
}

func Example() {
	os.ReadFile("testdata/native.txt")
	os.Getenv("NATIVE_INPUT")
	os.Chdir("testdata")
	os.OpenInRoot("root", "below/file.txt")
	// Output:
}
`

// isCached reports whether faultline test would reuse the result of the first package. It runs no test.
func isCached(t *testing.T, args ...string) bool {
	t.Helper()
	cache := cacheOf(t, args...)
	return cache.load(cache.binary.packages[0]) != nil
}

func cacheOf(t *testing.T, args ...string) *resultCache {
	t.Helper()
	r, err := Parse(args)
	if err != nil {
		t.Fatal(err)
	}
	b, err := Prepare(t.Context(), r, t.TempDir(), "(devel)")
	if err != nil {
		t.Fatal(err)
	}
	return openCache(t.Context(), r, b, nil)
}

// changeFile gives a file another content until the test ends. Its modification time stays the same.
func changeFile(t *testing.T, path, text string) {
	t.Helper()
	created := path
	for _, err := os.Stat(filepath.Dir(created)); err != nil; _, err = os.Stat(filepath.Dir(created)) {
		created = filepath.Dir(created)
	}
	info, err := os.Stat(path)
	if err != nil {
		writeFiles(t, ".", map[string]string{path: text})
		t.Cleanup(func() { _ = os.RemoveAll(created) })
		return
	}
	write := func(text string) {
		writeFiles(t, ".", map[string]string{path: text})
		_ = os.Chtimes(path, info.ModTime(), info.ModTime())
	}
	before, _ := os.ReadFile(path)
	write(text)
	t.Cleanup(func() { write(string(before)) })
}

func TestEachInputEndsACachedResult(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_BUDGET", "10ms")
	const dependency = "package dep\n\n//go:noinline\nfunc Value() int { return 1 }\n"
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"go.mod":                       "module example.com/cached\n\ngo 1.27.0\n",
		"cached_test.go":               cachedTests,
		"dep/dep.go":                   dependency,
		"dep/dep_test.go":              "package dep\n\nimport \"testing\"\n\nfunc TestFails(t *testing.T) { t.Fail() }\n",
		"testdata/read.txt":            "old",
		"testdata/native.txt":          "old",
		"testdata/listed/a.txt":        "old",
		"testdata/root/below/file.txt": "old",
	})
	first, _ := run(t, dir, "./...")
	second, out := run(t, dir, "./...")
	if !strings.Contains(out, "ok  \texample.com/cached\t(cached)") || !second.Failed || len(second.Outcomes) != len(first.Outcomes) {
		t.Fatalf("the second run must reuse the pass, and repeat the failure:\n%s", out)
	}

	cache := cacheOf(t, ".")
	wantsRun := func(name string, change func(t *testing.T)) {
		t.Run(name, func(t *testing.T) {
			if cache.load(cache.binary.packages[0]) == nil {
				t.Fatal("the result is gone before the change")
			}
			if change(t); cache.load(cache.binary.packages[0]) != nil {
				t.Error("the result is stale")
			}
		})
	}
	for _, path := range []string{
		"testdata/read.txt", "testdata/native.txt", "testdata/listed/a.txt", "testdata/listed/b.txt",
		"testdata/root/below/file.txt", "testdata/missing.txt", "../beside.txt",
		"testdata/faultline/TestSimulated/pin.json", accepted.FileName,
	} {
		wantsRun(path, func(t *testing.T) { changeFile(t, path, "new") })
	}
	for _, name := range []string{"SIMULATED_INPUT", "NATIVE_INPUT"} {
		wantsRun(name, func(t *testing.T) { t.Setenv(name, "new") })
	}

	for name, change := range map[string]func(t *testing.T){
		"dependency": func(t *testing.T) { changeFile(t, "dep/dep.go", strings.Replace(dependency, "1", "2", 1)) },
		"test": func(t *testing.T) {
			changeFile(t, "cached_test.go", strings.Replace(cachedTests, "t.Log", "t.Error", 1))
		},
		"godebug": func(t *testing.T) {
			changeFile(t, "go.mod", "module example.com/cached\n\ngo 1.27.0\n\ngodebug panicnil=1\n")
		},
		"setting": func(t *testing.T) { t.Setenv("FAULTLINE_BASE_SEED", "7") },
	} {
		t.Run(name, func(t *testing.T) {
			if change(t); isCached(t, ".") {
				t.Error("the result is stale")
			}
		})
	}
	for _, args := range []string{". --max-delay=1s", ". --leaks=warn", ". -short"} {
		if isCached(t, strings.Fields(args)...) {
			t.Errorf("the result is reused for the arguments %q", args)
		}
	}
	t.Setenv("UNRELATED", "new")
	if changeFile(t, "README.md", "new"); !isCached(t, ".", "--since=HEAD") {
		t.Error("an unrelated change ends the result")
	}
}
