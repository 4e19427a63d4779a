package setup

import (
	"go/format"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir, all := t.TempDir(), fstest.MapFS{}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, all); err != nil {
		t.Fatal(err)
	}
	return dir
}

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
	for _, name := range []string{"faultline", "fault", "check", "harness-etcd"} {
		files[name+"/go.mod"] = "module " + repository + name + "\n\ngo 1.26.0\n"
		files[name+"/a.go"] = "package a\n"
	}
	files["faultline/go.mod"] += "\nrequire " + repository + "fault v0.1.0\n"
	return files
}

func shop(t *testing.T) string {
	t.Setenv("GOWORK", "off")
	t.Setenv("GOPROXY", "off")
	return tree(t, map[string]string{
		"go.mod":              "module example.com/shop/v2\n\ngo 1.26.0\n",
		"main.go":             "package main\n",
		"cmd/client/main.go":  "package main\n",
		"cmd/web_api/main.go": "package main\n\nconst peer, own = \"db:5432\", \":9090\"\n",
		"store/store.go":      "package store\n",
	})
}

func TestInit(t *testing.T) {
	dir := shop(t)
	o := Options{Dir: filepath.Join(dir, "store"), From: tree(t, clone()), TestDir: "simtest", Say: func(string) {}}
	if err := Init(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	got := contents(t, dir)
	test := got["simtest/faultline_test.go"]
	for _, want := range []string{`"shop", "..")`, `"client-2", "../cmd/client")`, `"web-api", "../cmd/web_api")`, `"http://web-api:9090/"`} {
		if !strings.Contains(test, want) {
			t.Errorf("the test lacks %s:\n%s", want, test)
		}
	}
	if formatted, err := format.Source([]byte(test)); err != nil || string(formatted) != test {
		t.Errorf("the test is not formatted: %v", err)
	}
	for _, want := range []string{"fault => ./third_party/faultline/fault\n", "faultline/faultline v0.1.0"} {
		if !strings.Contains(got["go.mod"], want) {
			t.Errorf("go.mod lacks %q:\n%s", want, got["go.mod"])
		}
	}
	for name, want := range map[string]bool{
		"LICENSE": true, "fault/a.go": true, "faultline/a_test.go": false, "faultline/testdata": false, "faultline/nested": false, "harness-etcd": false,
	} {
		if _, copied := got[copyDir+"/"+name]; copied != want {
			t.Errorf("%s was copied: %t", name, copied)
		}
	}

	for _, name := range []string{"simtest/faultline_test.go", copyDir + "/fault/a.go"} {
		got[name] += "// edited\n"
		if err := os.WriteFile(filepath.Join(dir, name), []byte(got[name]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := Init(t.Context(), o); err != nil || !maps.Equal(contents(t, dir), got) {
		t.Errorf("a second run has changed something: %v", err)
	}
}

func TestFailureChangesNothing(t *testing.T) {
	broken := clone()
	broken["fault/a.go"] += "\nimport _ \"example.invalid/absent\"\n" // go get fails after the copy
	for want, o := range map[string]Options{
		"example.invalid/absent": {From: tree(t, broken), TestDir: "simtest"},
		"no git URL that works":  {From: filepath.Join(t.TempDir(), "absent"), TestDir: "simtest"},
		"--from takes":           {From: "v0.0.99", TestDir: "simtest"},
		"has Go files already":   {From: "v0.1.0", TestDir: "store"},
		"is not in the module":   {From: "v0.1.0", TestDir: "../simtest"},
	} {
		o.Dir, o.Say = shop(t), func(string) {}
		before := contents(t, o.Dir)
		if err := Init(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
		if after := contents(t, o.Dir); !maps.Equal(before, after) {
			t.Errorf("%s: the module has changed: %q", want, after)
		}
	}
}
