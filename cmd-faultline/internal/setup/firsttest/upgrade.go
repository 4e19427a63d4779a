package firsttest

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// RenewCopy upgrades every module of the repository that has used the copy of the library, once the user has
// removed that copy. Until then the go command cannot load those modules.
func (w *Writer) RenewCopy() error {
	if repo.Exists(filepath.Join(w.Root, CopyDir)) {
		return nil
	}
	var users []string
	for _, goMod := range repo.FilesBelow(w.Top, func(name string) bool { return path.Base(name) == "go.mod" }) {
		used, err := w.forgetCopy(goMod)
		if err != nil {
			return err
		}
		if used {
			users = append(users, filepath.Dir(goMod))
		}
	}
	for _, dir := range users { // only now, because a module inherits the requirements of the others
		if err := w.updateIn(dir); err != nil {
			return err
		}
		w.Note("updated %s", w.FromRoot(filepath.Join(dir, "go.mod")))
		if vendor := filepath.Join(dir, "vendor"); repo.Exists(filepath.Join(vendor, "modules.txt")) {
			w.Note("%s has the old library; run go mod vendor", w.FromRoot(vendor))
		}
	}
	return nil
}

// forgetCopy removes the replacements that lead from a go.mod file into the copy, and reports whether there were
// any. It also removes the requirements of our internal modules, because another version may have different ones.
func (w *Writer) forgetCopy(goMod string) (used bool, err error) {
	if text, _ := os.ReadFile(goMod); !strings.Contains(string(text), CopyDir) { // other modules need not be valid
		return false, nil
	}
	file, err := w.ReadModFile("mod", goMod)
	if err != nil {
		return false, err
	}
	edit := []string{"mod", "edit"}
	for _, r := range file.Replace {
		target := repo.Absolute(filepath.Dir(goMod), r.New.Path)
		if !filepath.IsLocal(repo.Relative(filepath.Join(w.Root, CopyDir), target)) {
			continue
		}
		used = true
		edit = append(edit, "-dropreplace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@"))
		if strings.HasPrefix(r.Old.Path, ModulePrefix+"internal/") {
			edit = append(edit, "-droprequire="+r.Old.Path)
		}
	}
	if !used {
		return false, nil
	}
	if err := w.Keep(goMod); err != nil {
		return false, err
	}
	_, err = w.Run(w.Root, "go", append(edit, goMod)...)
	return true, err
}

// updateIn does for the module in a directory what [Writer.Update] does for the test.
func (w *Writer) updateIn(dir string) error {
	testDir, services := w.TestDir, w.Services
	defer func() { w.TestDir, w.Services = testDir, services }()
	w.TestDir = dir
	return w.Update()
}

// Update points an existing test at another faultline. A test from an earlier release is in the application's module.
func (w *Writer) Update() error {
	dir := w.TestDir
	if _, err := os.Stat(filepath.Join(dir, "go.mod")); err != nil {
		dir, w.TestDir = w.Root, w.Root
	}
	if err := errors.Join(w.Keep(filepath.Join(dir, "go.mod")), w.Keep(filepath.Join(dir, "go.sum"))); err != nil {
		return err
	}
	before, err := w.ReadModFile("mod", filepath.Join(dir, "go.mod"))
	if err != nil {
		return err
	}
	for _, r := range before.Require { // so that they move to the same version
		if name, ok := strings.CutPrefix(r.Path, ModulePrefix+"services/"); ok && !strings.Contains(name, "/") {
			w.Services = append(w.Services, &deployment.Service{Package: name})
		}
	}
	if err := w.require(); err != nil {
		return err
	}
	if w.importsScenarios(dir) {
		if err := w.requireScenarios(); err != nil {
			return err
		}
	}
	after, err := w.ReadModFile("mod", filepath.Join(dir, "go.mod"))
	if after.Go != before.Go {
		w.Note("raised the go line of %s from %s to %s, which faultline needs; in a workspace, run go work use", w.FromRoot(filepath.Join(dir, "go.mod")), before.Go, after.Go)
	}
	return err
}

// importsScenarios reports whether the module in a directory imports package scenario.
func (w *Writer) importsScenarios(dir string) bool {
	const format = "{{.Imports}} {{.TestImports}} {{.XTestImports}}"
	imports, err := w.Run(dir, "go", "list", "-e", "-f", format, "./...")
	return err == nil && strings.Contains(imports, ModulePrefix+"scenario")
}
