package setup

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/firsttest"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/setuptest"
)

// cloneWith returns a tiny faultline that needs an internal module.
func cloneWith(t *testing.T, internal string) string {
	t.Helper()
	files := clone()
	files[internal+"/go.mod"] = "module " + firsttest.ModulePrefix + internal + "\n\ngo 1.27.0\n"
	files[internal+"/a.go"] = "package a\n"
	files["faultline/go.mod"] += "require " + firsttest.ModulePrefix + internal + " v0.1.0\n"
	files["faultline/a.go"] += "import _ \"" + firsttest.ModulePrefix + internal + "\"\n"
	return setuptest.Tree(t, files)
}

func TestUpgradeToOtherModules(t *testing.T) {
	for _, testDir := range []string{"simtest", "another"} {
		dir := setuptest.Shop(t, "store/store_test.go", "package store\n\nimport _ \""+firsttest.ModulePrefix+"faultline\"\n")
		o := Options{Dir: dir, From: cloneWith(t, "internal/old"), TestDir: "simtest", Say: func(string) {}}
		if err := Init(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		if err := os.RemoveAll(filepath.Join(dir, firsttest.CopyDir)); err != nil {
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
			setuptest.MustRun(t, dir, "go", "list", "-C", module, "-test", "-deps", "./...")
			setuptest.WantNone(t, contents(t, filepath.Join(dir, module))["go.mod"], "internal/old")
		}
	}
}
