package firsttest

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/release"
)

// CopyDir is where a module keeps a faultline that is not released. Colleagues and CI then need
// nothing but the module itself.
const CopyDir = release.CopyDir

var isVersion = regexp.MustCompile(`^(latest|v\d+\.\d+\.\d+\S*)$`).MatchString

// require makes the test's module depend on faultline.
func (w *Writer) require() (err error) {
	version := w.from
	if !isVersion(w.from) {
		if version, err = w.replace(w.from); err != nil {
			return err
		}
	}
	w.version = version
	get := []string{"get", ModulePrefix + "faultline@" + version, ModulePrefix + "fault@" + version}
	for _, name := range w.Modules() {
		get = append(get, ModulePrefix+"services/"+name+"@"+version)
	}
	if _, err := w.Run(w.TestDir, "go", get...); err != nil {
		return fmt.Errorf("%w\n--from takes a version, the directory of a clone, or a git URL", err)
	}
	return nil
}

// requireScenarios adds the module scenario at the version of the other modules. go mod tidy would take the latest.
func (w *Writer) requireScenarios() error {
	_, err := w.Run(w.TestDir, "go", "get", ModulePrefix+"scenario@"+w.version)
	return err
}

// replace copies the library from a clone or a git URL, and points go.mod at the copy. It returns
// the version at which the modules require each other.
func (w *Writer) replace(from string) (version string, err error) {
	copied := filepath.Join(w.Root, CopyDir)
	_, err = os.Stat(copied)
	exists, clone := err == nil, copied
	if exists {
		from = copied
	} else {
		var remove func()
		if clone, remove, err = w.fetch(from); err != nil {
			return "", err
		}
		defer remove()
	}
	modules, version, err := w.library(clone)
	if err != nil {
		return "", fmt.Errorf("%s is no clone of faultline: %w", from, err)
	}
	edit := []string{"mod", "edit"}
	for _, name := range modules {
		edit = append(edit, "-replace="+ModulePrefix+name+"="+w.FromTest(filepath.Join(copied, name)))
	}
	if !exists {
		if err := w.copyLibrary(clone, copied, modules); err != nil {
			return "", err
		}
		w.hasCopied = true
	}
	if !w.hasCopied {
		w.Note("kept %s; to update it, remove it and run faultline init again", CopyDir)
	}
	_, err = w.Run(w.TestDir, "go", edit...)
	return version, err
}

// fetch returns the directory of a clone. It makes a temporary clone of a git URL.
func (w *Writer) fetch(from string) (dir string, remove func(), err error) {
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
		if _, err := w.Run(dir, "git", args...); err != nil {
			remove()
			return "", nil, fmt.Errorf("%q is not a version, a clone of faultline or a working git URL: %w", from, err)
		}
	}
	return dir, remove, nil
}

// library lists the modules of a clone that tests import, with the modules that these require.
func (w *Writer) library(clone string) (modules []string, version string, err error) {
	modules = []string{"faultline", "check"}
	if _, err := os.Stat(filepath.Join(clone, "scenario", "go.mod")); err == nil {
		modules = append(modules, "scenario")
	}
	services, _ := fs.Glob(os.DirFS(clone), "services/*/go.mod") // the pattern is valid
	for _, name := range services {
		modules = append(modules, strings.TrimSuffix(name, "/go.mod"))
	}
	for i := 0; i < len(modules); i++ {
		file, err := w.ReadModFile("mod", filepath.Join(clone, modules[i], "go.mod"))
		if err != nil {
			return nil, "", err
		}
		for _, r := range file.Require {
			if name, ours := strings.CutPrefix(r.Path, ModulePrefix); ours && !slices.Contains(modules, name) {
				modules, version = append(modules, name), r.Version
			}
		}
	}
	return modules, version, nil
}

// copyLibrary copies modules without their tests and without the modules nested in them.
func (w *Writer) copyLibrary(clone, to string, modules []string) error {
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
			return w.Create(filepath.Join(to, name), text)
		})
		if err != nil {
			return err
		}
	}
	w.Note("copied the library to %s; commit it, so that colleagues and CI have it", CopyDir)
	return w.Create(filepath.Join(to, ".gitattributes"), []byte("* -text\n")) // git must keep the line endings
}

// ModulePrefix begins the paths of faultline's modules.
const ModulePrefix = "github.com/hmdsefi/faultline/"
