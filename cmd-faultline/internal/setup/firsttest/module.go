package firsttest

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// CreateModule gives the test a go.mod of its own, so that the application's go.mod stays as it is. The
// test sees the application, its workspace and its replacements as the application's own build does,
// but not its vendor directory.
func (w *Writer) CreateModule() error {
	app, err := w.ReadModFile("mod", filepath.Join(w.Root, "go.mod"))
	if err != nil {
		return err
	}
	text := fmt.Sprintf("module %q\n\ngo 1.27.0\n", path.Join(app.Module.Path, w.FromRoot(w.TestDir)))
	if err := w.Create(filepath.Join(w.TestDir, "go.mod"), []byte(text)); err != nil {
		return err
	}
	sums, _ := os.ReadFile(filepath.Join(w.Root, "go.sum")) // a module without dependencies has none
	if err := w.Keep(filepath.Join(w.TestDir, "go.sum")); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(w.TestDir, "go.sum"), sums, 0o644); err != nil {
		return err
	}
	modules, workEdits, err := w.workspace()
	if err != nil {
		return err
	}
	var edits, local []string // a later edit wins
	for _, dir := range modules {
		file, err := w.ReadModFile("mod", filepath.Join(dir, "go.mod"))
		if err != nil {
			return err
		}
		edits, local = append(edits, w.replacements(dir, file)...), append(local, "-replace="+file.Module.Path+"="+w.FromTest(dir))
	}
	if _, err := w.Run(w.TestDir, "go", slices.Concat([]string{"mod", "edit"}, edits, workEdits, local)...); err != nil {
		return err
	}
	return w.require()
}

// workspace returns the directories of the modules that are built with the application, and the
// replacements of its go.work. The test's module is not in that workspace, so it gets a go.work of its own.
func (w *Writer) workspace() (modules, edits []string, err error) {
	name, err := w.Run(w.Root, "go", "env", "GOWORK")
	if err != nil || name == "" || name == "off" {
		return []string{w.Root}, nil, err
	}
	work, err := w.ReadModFile("work", name)
	if err != nil {
		return nil, nil, err
	}
	for _, use := range work.Use {
		modules = append(modules, repo.Absolute(filepath.Dir(name), use.DiskPath))
	}
	w.inWorkspace = true
	return modules, w.replacements(filepath.Dir(name), work), nil
}

// replacements returns the flags of go mod edit that copy the replacements of a file in dir to the test.
func (w *Writer) replacements(dir string, file repo.ModFile) (flags []string) {
	for _, r := range file.Replace {
		to := r.New.Path + "@" + r.New.Version
		if r.New.Version == "" {
			to = w.FromTest(repo.Absolute(dir, r.New.Path))
		}
		flags = append(flags, "-replace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@")+"="+to)
	}
	return flags
}

// Tidy makes the commands tools of the test's module, which keeps their dependencies, and tidies it.
func (w *Writer) Tidy(flags ...string) error {
	edit := []string{"mod", "edit", "-fmt"}
	for _, p := range w.Mains {
		flag := "-droptool="
		if slices.ContainsFunc(w.Commands, func(c *deployment.Command) bool { return c.Main == p }) {
			flag = "-tool="
		}
		edit = append(edit, flag+p.ImportPath)
	}
	for _, args := range [][]string{edit, append([]string{"mod", "tidy"}, flags...)} {
		if _, err := w.Run(w.TestDir, "go", args...); err != nil {
			return err
		}
	}
	if !w.inWorkspace {
		return nil
	}
	w.inWorkspace = false // once is enough
	goLine, err := w.Run(w.TestDir, "go", "list", "-m", "-f", "{{.GoVersion}}")
	if err != nil {
		return err
	}
	return w.Create(filepath.Join(w.TestDir, "go.work"), []byte("// This file keeps the test out of the surrounding workspace.\ngo "+goLine+"\n\nuse .\n"))
}

// noteUpgrades names the dependencies that the test builds in a newer version than production does.
func (w *Writer) noteUpgrades() error {
	app, err := w.ReadModFile("mod", filepath.Join(w.Root, "go.mod"))
	test, testErr := w.ReadModFile("mod", filepath.Join(w.TestDir, "go.mod"))
	for _, own := range app.Require {
		if i := slices.IndexFunc(test.Require, func(v repo.Version) bool { return v.Path == own.Path && v != own }); i >= 0 {
			w.Note("the test builds with %s %s, and your go.mod has %s", own.Path, test.Require[i].Version, own.Version)
		}
	}
	return errors.Join(err, testErr)
}

// requireInApplication makes the application's module depend on faultline too, if its own tests import
// faultline and its go.mod lacks it.
func (w *Writer) requireInApplication() error {
	imports, err := w.Run(w.Root, "go", "list", "-e", "-f", "{{.TestImports}} {{.XTestImports}}", "./...")
	if err != nil || !strings.Contains(imports, ModulePrefix) {
		return err
	}
	if text, err := os.ReadFile(filepath.Join(w.Root, "go.mod")); err != nil || strings.Contains(string(text), ModulePrefix) {
		return err
	}
	w.Note("added faultline to go.mod, because tests of this module import it")
	return w.updateIn(w.Root)
}
