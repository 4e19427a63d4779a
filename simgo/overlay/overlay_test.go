package overlay

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// goroot returns the toolchain that runs the test. CI runs it with each supported one.
func goroot(t *testing.T) string {
	t.Helper()
	out, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

func TestPatchesFitToolchain(t *testing.T) {
	dir := t.TempDir()
	file, err := Write(goroot(t), dir)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var list struct{ Replace map[string]string }
	if err := json.Unmarshal(text, &list); err != nil {
		t.Fatal(err)
	}
	for name, contains := range map[string]string{
		"runtime/proc.go":     "simRunqput(",     // from a patch for all releases
		"runtime/sim_door.go": "var simgoDoor",   // a new file
		"net/sim_net.go":      "package net",     // a new file of another package
		"runtime/mgcmark.go":  "simVars.mark(",   // two edits of one file
		"sync/pool.go":        "return p.simGet", // one of package sync
	} {
		patched, err := os.ReadFile(list.Replace[filepath.Join(goroot(t), "src", name)])
		if err != nil {
			t.Error(err)
		} else if !strings.Contains(string(patched), contains) {
			t.Errorf("%s does not contain %q", name, contains)
		}
	}
}

func TestWriteKeepsEqualFiles(t *testing.T) {
	dir := t.TempDir()
	file, err := Write(goroot(t), dir)
	if err != nil {
		t.Fatal(err)
	}
	before, err := os.Stat(file)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Write(goroot(t), dir); err != nil {
		t.Fatal(err)
	}
	if after, err := os.Stat(file); err != nil || !os.SameFile(before, after) {
		t.Errorf("the second Write replaced an equal file (%v)", err)
	}
}

// TestBuildCacheKnowsTheToolchain demands other texts for the same release in another folder,
// whose path the compiler writes into what it builds.
func TestBuildCacheKnowsTheToolchain(t *testing.T) {
	link := filepath.Join(t.TempDir(), "go")
	if err := os.Symlink(goroot(t), link); err != nil {
		t.Skip(err)
	}
	texts := map[string]bool{}
	for _, root := range []string{goroot(t), link} {
		dir := t.TempDir()
		if _, err := Write(root, dir); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(filepath.Join(dir, "runtime", "sim_code.go"))
		if err != nil {
			t.Fatal(err)
		}
		texts[string(text)] = true
	}
	if len(texts) != 2 {
		t.Error("the build cache cannot tell the two folders apart")
	}
}

func TestWriteErrors(t *testing.T) {
	noVersion := t.TempDir()
	old := toolchain(t, "go1.26.8", nil)
	changed := toolchain(t, "go1.27.99", map[string]string{"runtime/debug.go": "package runtime\n"})
	occupied := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(occupied, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, goroot, dir string
		want              []string
	}{
		{"no toolchain", noVersion, t.TempDir(), []string{noVersion, "VERSION", "go env GOROOT"}},
		{"unsupported version", old, t.TempDir(), []string{`"go1.26.8" is not supported`, "go1.27", "GOTOOLCHAIN", "scheduler.patch:", "linker.patch:"}},
		{"changed file", changed, t.TempDir(), []string{"go1.27.99", "process.patch:", "runtime/debug.go", "0 times, not once", "func NumCPU() int {"}},
		{"directory cannot be written", goroot(t), filepath.Join(occupied, "overlay"), []string{occupied, "choose a directory"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := Write(c.goroot, c.dir)
			if err == nil {
				t.Fatal("Write succeeded")
			}
			for _, want := range c.want {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("the error does not say %q:\n%v", want, err)
				}
			}
			if left, _ := os.ReadDir(c.dir); len(left) > 0 {
				t.Errorf("Write failed and left %v", left)
			}
		})
	}
}

// toolchain makes the start of a Go installation.
func toolchain(t *testing.T, version string, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	if err := os.WriteFile(filepath.Join(root, "VERSION"), []byte(version+"\ntime 2026-01-01T00:00:00Z\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		name = filepath.Join(root, "src", name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestParseEdits(t *testing.T) {
	edits, err := parseEdits("x.patch", `# Why.
@@ runtime/a.go
 func f() {
+	added()

 	context()
-	removed()

# Another one.
@@ runtime/a.go every
-old(
+new(
`)
	if err != nil {
		t.Fatal(err)
	}
	text := "func f() {\n\n\tcontext()\n\tremoved()\n}\n\nfunc g() { old(old(1)) }\n"
	for _, e := range edits {
		if text, err = e.apply(text); err != nil {
			t.Fatal(err)
		}
	}
	if want := "func f() {\n\tadded()\n\n\tcontext()\n}\n\nfunc g() { new(new(1)) }\n"; text != want {
		t.Errorf("got\n%s\nwant\n%s", text, want)
	}
}

func TestParseEditsErrors(t *testing.T) {
	for text, want := range map[string]string{
		"func f() {\n":                  `x.patch:1: "func f() {" is neither`,
		"@@ a.go since 1.28\n-a\n+b\n":  `x.patch:1: "a.go since 1.28" has an invalid release`,
		"@@ a.go\n+new\n":               "x.patch:1: the edit has no anchor",
		"@@ a.go\n same\n":              "x.patch:1: the edit has no anchor or changes nothing",
		"@@ a.go\n-a\n+b\nfunc f() {\n": `x.patch:4: "func f() {" is neither`,
	} {
		if _, err := parseEdits("x.patch", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got error %v, want %q", text, err, want)
		}
	}
}

func TestEditNeedsItsAnchorOnce(t *testing.T) {
	e := edit{file: "a.go", old: "\tf()\n", new: "\tg()\n"}
	for _, text := range []string{"", "\tf()\n\tf()\n", "\t\tf()\n"} {
		if got, err := e.apply(text); err == nil {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestEditsForSomeReleases(t *testing.T) {
	for header, want := range map[string]string{
		"a.go":                                  "go1.26.8 go1.27.0 go1.28rc1",
		"a.go before go1.27":                    "go1.26.8",
		"a.go since go1.28":                     "go1.28rc1",
		"a.go every since go1.27 before go1.28": "go1.27.0",
	} {
		e, err := parseHeader(header, "x.patch:1")
		if err != nil {
			t.Fatal(err)
		}
		var releases []string
		for _, release := range []string{"go1.26.8", "go1.27.0", "go1.28rc1"} {
			if e.isFor(release) {
				releases = append(releases, release)
			}
		}
		if got := strings.Join(releases, " "); got != want || e.file != "a.go" {
			t.Errorf("%q edits %s of %s, want a.go of %s", header, e.file, got, want)
		}
	}
}
