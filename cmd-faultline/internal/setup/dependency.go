package setup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// copyDir is where a module keeps a faultline that is not released. Colleagues and CI then need
// nothing but the module itself.
const copyDir = "third_party/faultline"

var isVersion = regexp.MustCompile(`^(latest|v\d+\.\d+\.\d+\S*)$`).MatchString

// require makes the module depend on faultline.
func (m *module) require(from string) error {
	version := from
	if !isVersion(from) {
		var err error
		if version, err = m.replace(from); err != nil {
			return err
		}
	}
	if _, err := run(m.ctx, m.root, "go", "get", repository+"faultline@"+version, repository+"fault@"+version); err != nil {
		return fmt.Errorf("%w\n--from takes a version, the directory of a clone, or a git URL", err)
	}
	// The test imports both modules, but go get marks them as indirect.
	direct, err := run(m.ctx, m.root, "go", "list", "-mod=mod", "-m", "-f", "-droprequire={{.Path}} -require={{.Path}}@{{.Version}}", repository+"faultline", repository+"fault")
	if err == nil {
		_, err = run(m.ctx, m.root, "go", append([]string{"mod", "edit"}, strings.Fields(direct)...)...)
	}
	if err != nil {
		return err
	}
	m.note("go.mod requires %sfaultline %s", repository, version)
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
		edit = append(edit, "-replace="+repository+name+"=./"+copyDir+"/"+name)
	}
	if exists {
		m.note("kept %s; to update it, remove it and run faultline init again", copyDir)
	} else if err := m.copyLibrary(clone, copied, modules); err != nil {
		return "", err
	}
	_, err = run(m.ctx, m.root, "go", edit...)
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
		if _, err := run(m.ctx, dir, "git", args...); err != nil {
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
		text, err := run(m.ctx, m.root, "go", "mod", "edit", "-json", filepath.Join(clone, modules[i], "go.mod"))
		if err != nil {
			return nil, "", err
		}
		var file struct {
			Require []struct{ Path, Version string }
		}
		if err := json.Unmarshal([]byte(text), &file); err != nil {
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
	return nil
}
