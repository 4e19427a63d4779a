package setup

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// copyDir is where a module keeps a faultline that is not released. Colleagues and CI then need
// nothing but the module itself.
const copyDir = "third_party/faultline"

var isVersion = regexp.MustCompile(`^(latest|v\d+\.\d+\.\d+\S*)$`).MatchString

// modFile is a go.mod or go.work file as the go command prints it.
type modFile struct {
	Module  struct{ Path string }
	Go      string
	Require []version
	Replace []struct{ Old, New version }
	Use     []struct{ DiskPath string }
}

type version struct{ Path, Version string }

// readModFile reads a go.mod or go.work file. kind is "mod" or "work".
func (m *module) readModFile(kind, name string) (file modFile, err error) {
	text, err := m.run(m.root, "go", kind, "edit", "-json", name)
	if err != nil {
		return file, err
	}
	return file, json.Unmarshal([]byte(text), &file)
}

// createTestModule gives the test a go.mod of its own, so that the application's go.mod stays as it is. The
// test sees the application, its workspace and its replacements as the application's own build does,
// but not its vendor directory.
func (m *module) createTestModule(from string) error {
	app, err := m.readModFile("mod", filepath.Join(m.root, "go.mod"))
	if err != nil {
		return err
	}
	text := fmt.Sprintf("module %q\n\ngo 1.26.0\n", path.Join(app.Module.Path, m.fromRoot(m.testDir)))
	if err := m.create(filepath.Join(m.testDir, "go.mod"), []byte(text)); err != nil {
		return err
	}
	sums, _ := os.ReadFile(filepath.Join(m.root, "go.sum")) // a module without dependencies has none
	if err := m.keep(filepath.Join(m.testDir, "go.sum")); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(m.testDir, "go.sum"), sums, 0o644); err != nil {
		return err
	}
	modules, workEdits, err := m.workspace()
	if err != nil {
		return err
	}
	var edits, local []string // a later edit wins
	for _, dir := range modules {
		file, err := m.readModFile("mod", filepath.Join(dir, "go.mod"))
		if err != nil {
			return err
		}
		edits, local = append(edits, m.replacements(dir, file)...), append(local, "-replace="+file.Module.Path+"="+m.fromTest(dir))
	}
	if _, err := m.run(m.testDir, "go", slices.Concat([]string{"mod", "edit"}, edits, workEdits, local)...); err != nil {
		return err
	}
	return m.require(from)
}

// workspace returns the directories of the modules that are built with the application, and the
// replacements of its go.work. The test's module is not in that workspace, so it gets a go.work of its own.
func (m *module) workspace() (modules, edits []string, err error) {
	name, err := m.run(m.root, "go", "env", "GOWORK")
	if err != nil || name == "" || name == "off" {
		return []string{m.root}, nil, err
	}
	work, err := m.readModFile("work", name)
	if err != nil {
		return nil, nil, err
	}
	for _, use := range work.Use {
		modules = append(modules, absolute(filepath.Dir(name), use.DiskPath))
	}
	m.inWorkspace = true
	return modules, m.replacements(filepath.Dir(name), work), nil
}

// replacements returns the flags of go mod edit that copy the replacements of a file in dir to the test.
func (m *module) replacements(dir string, file modFile) (flags []string) {
	for _, r := range file.Replace {
		to := r.New.Path + "@" + r.New.Version
		if r.New.Version == "" {
			to = m.fromTest(absolute(dir, r.New.Path))
		}
		flags = append(flags, "-replace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@")+"="+to)
	}
	return flags
}

// tidy makes the commands tools of the test's module, which keeps their dependencies, and tidies it.
func (m *module) tidy(flags ...string) error {
	edit := []string{"mod", "edit", "-fmt"}
	for _, p := range m.mains {
		flag := "-droptool="
		if slices.ContainsFunc(m.Commands, func(c *command) bool { return c.main == p }) {
			flag = "-tool="
		}
		edit = append(edit, flag+p.ImportPath)
	}
	for _, args := range [][]string{edit, append([]string{"mod", "tidy"}, flags...)} {
		if _, err := m.run(m.testDir, "go", args...); err != nil {
			return err
		}
	}
	if !m.inWorkspace {
		return nil
	}
	m.inWorkspace = false // once is enough
	goLine, err := m.run(m.testDir, "go", "list", "-m", "-f", "{{.GoVersion}}")
	if err != nil {
		return err
	}
	return m.create(filepath.Join(m.testDir, "go.work"), []byte("// This file keeps the test out of the surrounding workspace.\ngo "+goLine+"\n\nuse .\n"))
}

// noteUpgrades names the dependencies that the test builds in a newer version than production does.
func (m *module) noteUpgrades() error {
	app, err := m.readModFile("mod", filepath.Join(m.root, "go.mod"))
	test, testErr := m.readModFile("mod", filepath.Join(m.testDir, "go.mod"))
	for _, own := range app.Require {
		if i := slices.IndexFunc(test.Require, func(v version) bool { return v.Path == own.Path && v != own }); i >= 0 {
			m.note("the test builds with %s %s, and your go.mod has %s", own.Path, test.Require[i].Version, own.Version)
		}
	}
	return errors.Join(err, testErr)
}

// requireInApplication makes the application's module depend on faultline too, if its own tests import
// faultline and its go.mod lacks it.
func (m *module) requireInApplication(from string) error {
	imports, err := m.run(m.root, "go", "list", "-e", "-f", "{{.TestImports}} {{.XTestImports}}", "./...")
	if err != nil || !strings.Contains(imports, repository) {
		return err
	}
	if text, err := os.ReadFile(filepath.Join(m.root, "go.mod")); err != nil || strings.Contains(string(text), repository) {
		return err
	}
	m.note("added faultline to go.mod, because tests of this module import it")
	return m.updateIn(m.root, from)
}

// require makes the test's module depend on faultline.
func (m *module) require(from string) (err error) {
	version := from
	if !isVersion(from) {
		if version, err = m.replace(from); err != nil {
			return err
		}
	}
	get := []string{"get", repository + "faultline@" + version, repository + "fault@" + version}
	for _, name := range m.Modules() {
		get = append(get, repository+"services/"+name+"@"+version)
	}
	if _, err := m.run(m.testDir, "go", get...); err != nil {
		return fmt.Errorf("%w\n--from takes a version, the directory of a clone, or a git URL", err)
	}
	return nil
}

// replace copies the library from a clone or a git URL, and points go.mod at the copy. It returns
// the version at which the modules require each other.
func (m *module) replace(from string) (version string, err error) {
	copied := filepath.Join(m.root, copyDir)
	_, err = os.Stat(copied)
	exists, clone := err == nil, copied
	if exists {
		from = copied
	} else {
		var remove func()
		if clone, remove, err = m.fetch(from); err != nil {
			return "", err
		}
		defer remove()
	}
	modules, version, err := m.library(clone)
	if err != nil {
		return "", fmt.Errorf("%s is no clone of faultline: %w", from, err)
	}
	edit := []string{"mod", "edit"}
	for _, name := range modules {
		edit = append(edit, "-replace="+repository+name+"="+m.fromTest(filepath.Join(copied, name)))
	}
	if !exists {
		if err := m.copyLibrary(clone, copied, modules); err != nil {
			return "", err
		}
		m.hasCopied = true
	}
	if !m.hasCopied {
		m.note("kept %s; to update it, remove it and run faultline init again", copyDir)
	}
	_, err = m.run(m.testDir, "go", edit...)
	return version, err
}

// fetch returns the directory of a clone. It makes a temporary clone of a git URL.
func (m *module) fetch(from string) (dir string, remove func(), err error) {
	if _, err := os.Stat(filepath.Join(from, "faultline", "go.mod")); err == nil {
		dir, err = filepath.Abs(from)
		return dir, func() {}, err
	}
	if dir, err = os.MkdirTemp("", "faultline-init-"); err != nil {
		return "", nil, err
	}
	remove = func() { _ = os.RemoveAll(dir) }
	url, revision, _ := strings.Cut(from, "#")
	if info, err := os.Stat(url); err == nil && info.IsDir() {
		url, _ = filepath.Abs(url) // the working directory exists
	}
	for _, args := range [][]string{{"init", "--quiet"}, {"fetch", "--quiet", "--depth=1", "--", url, cmp.Or(revision, "HEAD")}, {"checkout", "--quiet", "FETCH_HEAD"}} {
		if _, err := m.run(dir, "git", args...); err != nil {
			remove()
			return "", nil, fmt.Errorf("%q is no version, no clone of faultline and no git URL that works: %w", from, err)
		}
	}
	return dir, remove, nil
}

// library lists the modules of a clone that tests import, with the modules that these require.
func (m *module) library(clone string) (modules []string, version string, err error) {
	modules = []string{"faultline", "check"}
	services, _ := fs.Glob(os.DirFS(clone), "services/*/go.mod") // the pattern is valid
	for _, name := range services {
		modules = append(modules, strings.TrimSuffix(name, "/go.mod"))
	}
	for i := 0; i < len(modules); i++ {
		file, err := m.readModFile("mod", filepath.Join(clone, modules[i], "go.mod"))
		if err != nil {
			return nil, "", err
		}
		for _, r := range file.Require {
			if name, ours := strings.CutPrefix(r.Path, repository); ours && !slices.Contains(modules, name) {
				modules, version = append(modules, name), r.Version
			}
		}
	}
	return modules, version, nil
}

// copyLibrary copies modules without their tests and without the modules nested in them.
func (m *module) copyLibrary(clone, to string, modules []string) error {
	for _, root := range append([]string{"LICENSE"}, modules...) {
		err := fs.WalkDir(os.DirFS(clone), root, func(name string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			if d.IsDir() && name != root {
				if _, err := os.Stat(filepath.Join(clone, name, "go.mod")); err == nil || d.Name() == "testdata" || d.Name()[0] == '.' {
					return fs.SkipDir
				}
			}
			if !d.Type().IsRegular() || strings.HasSuffix(name, "_test.go") {
				return nil
			}
			text, err := os.ReadFile(filepath.Join(clone, name))
			if err != nil {
				return err
			}
			return m.create(filepath.Join(to, name), text)
		})
		if err != nil {
			return err
		}
	}
	m.note("copied the library to %s; commit it, so that colleagues and CI have it", copyDir)
	return m.create(filepath.Join(to, ".gitattributes"), []byte("* -text\n")) // git must keep the line endings
}
