// Package previous describes the releases from which a test upgrades. The build finds them in git and links their
// commands into the test binary, so a run needs no git.
package previous

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// ChoicePrefix begins the choice with which a schedule starts on an old release. The commit follows it.
const ChoicePrefix = "setup/upgrade from "

// Release is a commit of the test's repository.
type Release struct {
	Revision  string // as the test spells it, such as "latest"
	Name      string // its tag, or the beginning of its commit
	Commit    string
	Problem   string   // why it cannot be used; then the other fields may be empty
	Notes     []string // how its build differs from the build that was released
	IsCurrent bool     // the working tree has the same service

	TestDir string
	Root    string            // of the working tree
	Tree    string            // the directory in the cache that has the files of the commit
	Renamed map[string]string // the old paths of files, by their new paths; both start at the root

	// Commands has the names under which its main packages are linked, by the names that the test uses. A name
	// is empty if the release lacks that package. Packages of other repositories have no entry.
	Commands map[string]string
}

// linked is a list of releases as JSON. The linker sets it.
var linked string //faultline:allow package-var it is only read

// ErrNotLinked is the error for a release that was not known when this binary was built.
var ErrNotLinked = errors.New("that release is not in this binary")

// Find returns the release with a revision or a commit.
func Find(revision string) (*Release, error) {
	var all []*Release
	if err := json.Unmarshal([]byte(linked), &all); err != nil {
		return nil, ErrNotLinked
	}
	i := slices.IndexFunc(all, func(r *Release) bool { return r.Is(revision) })
	switch {
	case i < 0:
		return nil, ErrNotLinked
	case all[i].Problem != "":
		return nil, errors.New(all[i].Problem)
	}
	return all[i], nil
}

// HasFile reports whether a source file of this binary belongs to one of its old releases.
func HasFile(path string) bool {
	var all []*Release
	_ = json.Unmarshal([]byte(linked), &all) // most binaries have none
	return slices.ContainsFunc(all, func(r *Release) bool { return r.Tree != "" && strings.HasPrefix(path, r.Tree+"/") })
}

// Is reports whether the release has a revision or a commit.
func (r *Release) Is(revision string) bool {
	return revision == r.Revision || revision != "" && revision == r.Commit
}

// Within returns the path from the root to a file that the test names. ok is false outside the repository.
func (r *Release) Within(path string) (_ string, ok bool) {
	if !filepath.IsAbs(path) {
		path = filepath.Join(r.TestDir, path)
	}
	path, err := filepath.Rel(r.Root, path)
	return path, err == nil && filepath.IsLocal(path)
}

// Locate returns where the release has a file or a directory that the test names, or "" if it lacks that.
//
//faultline:allow environment a commit has the same files in every run
func (r *Release) Locate(path string) (string, error) {
	path, ok := r.Within(path)
	if !ok {
		return "", nil
	}
	if _, err := os.Stat(r.Tree); err != nil {
		return "", fmt.Errorf("the files of %s are missing: %w; run the test where it was built", r.Name, err)
	}
	if _, err := os.Stat(filepath.Join(r.Tree, path)); err == nil {
		return filepath.Join(r.Tree, path), nil
	}
	if old, ok := r.Renamed[path]; ok {
		return filepath.Join(r.Tree, old), nil
	}
	for _, file := range slices.Sorted(maps.Keys(r.Renamed)) {
		below, isBelow := strings.CutPrefix(file, path+"/")
		if dir, keepsName := strings.CutSuffix(r.Renamed[file], "/"+below); isBelow && keepsName {
			return filepath.Join(r.Tree, dir), nil
		}
	}
	return "", nil
}
