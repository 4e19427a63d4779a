package overlay

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var (
	std       = flag.String("overlay.std", "", "run Go's own tests of these `packages`, separated by commas, with the overlay")
	stdRun    = flag.String("overlay.run", "", "of -overlay.std, run only the tests whose names match this `pattern`")
	stdSkip   = flag.String("overlay.skip", "", "of -overlay.std, leave out the tests whose names match this `pattern`")
	stdActive = flag.Bool("overlay.active", false, "run each test of -overlay.std in a simulation")
)

// TestStandardLibrary runs tests of the standard library on the patched one. CI chooses
// them.
func TestStandardLibrary(t *testing.T) {
	if *std == "" {
		t.Skip("needs -overlay.std")
	}
	root := goroot(t)
	src := filepath.Join(root, "src")
	r, err := releaseOf(root)
	if err != nil {
		t.Fatal(err)
	}
	files, err := patched(r, os.DirFS(src))
	if err != nil {
		t.Fatal(err)
	}
	if *stdActive {
		activate(t, files, src)
	}
	list, err := write(files, src, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	args := append([]string{"test", "-vet=off", "-short", "-timeout=10m", "-overlay=" + list, "-run=" + *stdRun, "-skip=" + *stdSkip}, strings.Split(*std, ",")...)
	cmd := exec.Command(filepath.Join(root, "bin", "go"), args...)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "GOWORK=off", "GOFLAGS=")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	} else {
		t.Logf("%s", out)
	}
}

// activate lets package testing run each test in a simulation, by the simulator of
// testdata/programs.
func activate(t *testing.T, files map[string]string, src string) {
	t.Helper()
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	edits, err := parseEdits("testing.patch", read("testdata/active/testing.patch"))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range edits {
		if files[e.file] == "" {
			files[e.file] = read(filepath.Join(src, e.file))
		}
		if files[e.file], err = e.apply(files[e.file]); err != nil {
			t.Fatal(err)
		}
	}
	files["testing/sim_run.go"] = read("testdata/active/run.go")
	for _, name := range []string{"simulate.go", "table.go"} {
		files["testing/sim_"+name] = strings.Replace(read("testdata/programs/"+name), "package main", "package testing", 1)
	}
}
