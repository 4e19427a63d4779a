package setup

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/firsttest"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/setuptest"
)

// contents returns the files in a directory. A directory has the text "/".
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		text := []byte("/")
		if err == nil && !d.IsDir() {
			text, err = os.ReadFile(filepath.Join(dir, name))
		}
		files[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// clone returns the files of a tiny faultline.
func clone() map[string]string {
	files := map[string]string{"LICENSE": "license", "faultline/a_test.go": "", "faultline/testdata/a": "", "faultline/nested/go.mod": ""}
	for _, name := range []string{"faultline", "fault", "check", "scenario", "harness-etcd"} {
		files[name+"/go.mod"] = "module " + firsttest.ModulePrefix + name + "\n\ngo 1.27.0\n"
		files[name+"/a.go"] = "package a\n"
	}
	files["faultline/go.mod"] += "\nrequire " + firsttest.ModulePrefix + "fault v0.1.0\n"
	return files
}

func TestInit(t *testing.T) {
	dir := setuptest.Shop(t)
	o := Options{Dir: filepath.Join(dir, "store"), From: setuptest.Tree(t, clone()), TestDir: "simtest", Say: func(string) {}}
	before := contents(t, dir)
	if err := Init(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	got := contents(t, dir)
	setuptest.WantAll(t, got["simtest/faultline_test.go"], `w.GoServer("app"`)
	setuptest.WantAll(t, got["simtest/go.mod"], "fault => ../third_party/faultline/fault ", "faultline/faultline v0.1.0", "example.com/shop/v2 => ..")
	setuptest.WantAll(t, got["simtest/go.mod"], "scenario => ../third_party/faultline/scenario", "faultline/scenario v0.1.0")
	if setuptest.MustRun(t, dir, "go", "mod", "tidy", "-C", "simtest", "-diff"); got["go.mod"] != before["go.mod"] {
		t.Errorf("go.mod has become %s", got["go.mod"])
	}
	for name, want := range map[string]bool{
		"LICENSE": true, ".gitattributes": true, "fault/a.go": true, "faultline/a_test.go": false, "faultline/testdata": false, "faultline/nested": false, "harness-etcd": false,
	} {
		if _, copied := got[firsttest.CopyDir+"/"+name]; copied != want {
			t.Errorf("%s was copied: %t", name, copied)
		}
	}

	for _, name := range []string{"simtest/faultline_test.go", firsttest.CopyDir + "/fault/a.go"} {
		got[name] += "// edited\n"
		if err := os.WriteFile(filepath.Join(dir, name), []byte(got[name]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := Init(t.Context(), o); err != nil || !maps.Equal(contents(t, dir), got) {
		t.Errorf("a second run has changed something: %v", err)
	}
	if o.Command = []string{".."}; Init(t.Context(), o) == nil {
		t.Error("a second run ignores its command line")
	}
}

func TestGitSeesAllThatInitWrites(t *testing.T) {
	library := clone()
	library["fault/dist/page.css"], library["fault/coverage.go"] = "", "package a\n"
	for _, rules := range []string{"coverage.*\ndist/\ngo.sum\n.*\n*.key\n", "third_party/\n*test", "*"} {
		dir := setuptest.Shop(t, ".gitignore", rules, "third_party/own.key", "")
		setuptest.MustRun(t, dir, "git", "init", "--quiet")
		o := Options{Dir: dir, From: setuptest.Tree(t, library), TestDir: "simtest", Say: func(string) {}}
		if err := Init(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		list := strings.Fields("ls-files --others --ignored --exclude-standard simtest third_party")
		if got := setuptest.MustRun(t, dir, "git", list...); strings.TrimSpace(got) != "third_party/own.key" {
			t.Errorf("with the rules %q, git must ignore only the user's key; it ignores:\n%s", rules, got)
		}
	}
}

// The go line must rise if the application's module has a test from an earlier release, or a test that imports faultline.
func TestRaisedGoLineIsNamed(t *testing.T) {
	for name, text := range map[string]string{
		"simtest/" + firsttest.TestFile: "package simtest\n",
		"store/store_test.go":           "package store\n\nimport _ \"" + firsttest.ModulePrefix + "faultline\"\n",
	} {
		said := ""
		o := Options{Dir: setuptest.Shop(t, name, text), From: setuptest.Tree(t, clone()), TestDir: "simtest", Say: func(line string) { said += line }}
		if err := Init(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		setuptest.WantAll(t, said, "raised the go line of go.mod from 1.21 to 1.27.0")
	}
}

func TestFailureChangesNothing(t *testing.T) {
	broken := clone()
	broken["fault/a.go"] += "\nimport _ \"example.invalid/absent\"\n" // go get fails after the copy
	for want, o := range map[string]Options{
		"example.invalid/absent": {From: setuptest.Tree(t, broken), TestDir: "simtest"},
		"or a working git URL":   {From: filepath.Join(t.TempDir(), "absent"), TestDir: "simtest"},
		"--from takes":           {From: "v0.0.99", TestDir: "simtest"},
		"has Go files already":   {From: "v0.1.0", TestDir: "store"},
		"no main package":        {From: "v0.1.0", TestDir: "simtest", Command: []string{"./store"}},
		"correct the file":       {From: "v0.1.0", TestDir: "simtest", Compose: "store/store.go"},
		"is not in the module":   {From: "v0.1.0", TestDir: "../simtest"},
	} {
		o.Dir, o.Say = setuptest.Shop(t), func(string) {}
		before := contents(t, o.Dir)
		if err := Init(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
		if after := contents(t, o.Dir); !maps.Equal(before, after) {
			t.Errorf("%s: the module has changed: %q", want, after)
		}
	}
}

func TestInterruptChangesNothing(t *testing.T) {
	for _, moment := range []string{"copied the library", "starting the application", "wrote simtest"} {
		ctx, cancel := context.WithCancel(t.Context())
		o := Options{Dir: setuptest.Shop(t, "main.go", setuptest.Program), From: setuptest.Tree(t, clone()), TestDir: "simtest", Say: func(line string) {
			if strings.HasPrefix(line, moment) {
				cancel()
			}
		}}
		before := contents(t, o.Dir)
		if err := Init(ctx, o); err == nil || !strings.Contains(err.Error(), "interrupted") {
			t.Errorf("after %q: got %v, want an interruption", moment, err)
		}
		if after := contents(t, o.Dir); !maps.Equal(before, after) {
			t.Errorf("after %q: the module has the files %q", moment, slices.Sorted(maps.Keys(after)))
		}
		cancel()
	}
}

func TestMissingSourceIsNamed(t *testing.T) {
	for want, text := range map[string]string{
		"example.com/shop/v2/generated":   `import _ "example.com/shop/v2/generated"`,
		"pattern dist: no matching files": "import \"embed\"\n\n//go:embed dist\nvar files embed.FS",
	} {
		o := Options{Dir: setuptest.Shop(t, "main.go", "package main\n\n"+text), From: "v0.1.0", TestDir: "simtest", Say: func(string) {}}
		if err := Init(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "generate code") {
			t.Errorf("got %v, want an error with %q and advice", err, want)
		}
	}
}

func TestPlaceholderForAnApplicationFails(t *testing.T) {
	o := Options{Dir: setuptest.Shop(t, "examples/chat/main.go", setuptest.Program), From: setuptest.Tree(t, clone()), TestDir: "simtest", Say: func(string) {}}
	if err := Init(t.Context(), o); !errors.Is(err, ErrTestFails) {
		t.Errorf("got %v, want %v", err, ErrTestFails)
	}
	setuptest.WantAll(t, contents(t, o.Dir)["simtest/"+firsttest.TestFile], `w.GoServer("app"`)
}
