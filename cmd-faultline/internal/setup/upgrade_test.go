package setup

import (
	"maps"
	"os"
	"path/filepath"
	"testing"
)

// cloneWith returns a tiny faultline that needs an internal module.
func cloneWith(t *testing.T, internal string) string {
	t.Helper()
	files := clone()
	files[internal+"/go.mod"] = "module " + repository + internal + "\n\ngo 1.26.0\n"
	files[internal+"/a.go"] = "package a\n"
	files["faultline/go.mod"] += "require " + repository + internal + " v0.1.0\n"
	files["faultline/a.go"] += "import _ \"" + repository + internal + "\"\n"
	return tree(t, files)
}

func TestUpgradeToOtherModules(t *testing.T) {
	for _, testDir := range []string{"simtest", "another"} {
		dir := shop(t, "store/store_test.go", "package store\n\nimport _ \""+repository+"faultline\"\n")
		o := Options{Dir: dir, From: cloneWith(t, "internal/old"), TestDir: "simtest", Say: func(string) {}}
		if err := Init(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(filepath.Join(dir, copyDir)); err != nil {
			t.Fatal(err)
		}

		before := contents(t, dir)
		o.From, o.TestDir = t.TempDir(), testDir
		if err := Init(t.Context(), o); err == nil || !maps.Equal(before, contents(t, dir)) {
			t.Errorf("an upgrade without a library has changed the module: %v", err)
		}

		o.From = cloneWith(t, "internal/new")
		if err := Init(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		for _, module := range []string{".", "simtest", testDir} {
			mustRun(t, dir, "go", "list", "-C", module, "-test", "-deps", "./...")
			wantNone(t, contents(t, filepath.Join(dir, module))["go.mod"], "internal/old")
		}
	}
}
