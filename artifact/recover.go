package artifact

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// unfinished matches what writers keep aside, beside the artifact of a run: the
// directory that is written, and with ".old" the artifact that it replaces.
var unfinished = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^\.(0x[0-9a-f]{16}(?:-.+)?)\.tmp[0-9]+(\.old)?$`)
})

// abandoned is the age from which on a directory that is being written is taken
// for one whose writer was killed.
const abandoned = time.Hour

// Recover cleans up after a killed [Writer] in a test's directory below root. It restores an
// artifact whose replacement was interrupted. It removes replaced artifacts, and partial artifacts
// that are an hour older than now; the zero time keeps all partial artifacts. It leaves other
// files, and the files of live writers, alone. [Create] calls it, and so does [Read] for a missing
// artifact. Code that lists artifacts may call it too.
func Recover(root *os.Root, dir string, now time.Time) error {
	list, err := fs.ReadDir(root.FS(), filepath.ToSlash(dir))
	if err != nil {
		return err
	}
	var failed error
	for _, e := range list {
		m := unfinished().FindStringSubmatch(e.Name())
		if m == nil || !e.IsDir() {
			continue
		}
		path, place := filepath.Join(dir, e.Name()), filepath.Join(dir, m[1])
		switch {
		case m[2] != "":
			failed = errors.Join(failed, restore(root, path, place))
		case !now.IsZero() && !touched(root, path, now.Add(-abandoned)):
			failed = errors.Join(failed, root.RemoveAll(path))
		}
	}
	return failed
}

// restore puts a replaced artifact back if nothing is at its place, and removes
// it otherwise.
func restore(root *os.Root, old, place string) error {
	switch _, err := root.Lstat(place); {
	case err == nil:
		return discard(root, old, place)
	case !errors.Is(err, fs.ErrNotExist):
		return err
	case !intact(root, old): // it was replaced, and being removed
		return root.RemoveAll(old)
	}
	err := root.Rename(old, place)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // its writer or another one was quicker
	}
	return err
}

// addedLater are the files that commands add to an artifact without listing them in its report.
var addedLater = []string{TextFile, MinimalFile, ShrinkFile, DecidedFile, TimelineFile, PageFile, CausesFile, SpaceFile, PlotsFile, PerfettoFile}

// discard removes a replaced artifact. It first moves the user's files to the new artifact at place.
func discard(root *os.Root, old, place string) error {
	ours, _ := listed(root, old)
	list, _ := fs.ReadDir(root.FS(), filepath.ToSlash(old)) // another process may have removed it
	for _, e := range list {
		name := e.Name()
		if slices.Contains(ours, name) || slices.Contains(addedLater, strings.Replace(name, ".full.", ".", 1)) {
			continue
		}
		if _, err := root.Lstat(filepath.Join(place, name)); err == nil { // the new artifact has written it
			continue
		}
		if err := root.Rename(filepath.Join(old, name), filepath.Join(place, name)); err != nil {
			return err
		}
	}
	return root.RemoveAll(old)
}

// listed returns the files that the report in a directory lists. It reports false without a report.
func listed(root *os.Root, dir string) (names []string, ok bool) {
	var r struct {
		Format string
		Files  []struct{ Name string }
	}
	data, err := readFile(root, filepath.Join(dir, ReportFile), MaxReport)
	if err != nil || json.Unmarshal(data, &r) != nil || r.Format != reportFormat {
		return nil, false
	}
	for _, f := range r.Files {
		names = append(names, f.Name)
	}
	return names, true
}

// intact reports whether a directory has a report and all that it lists.
func intact(root *os.Root, dir string) bool {
	names, ok := listed(root, dir)
	return ok && !slices.ContainsFunc(names, func(name string) bool {
		_, err := root.Lstat(filepath.Join(dir, name))
		return err != nil
	})
}

// touched reports whether a directory or a file in it has changed since then.
func touched(root *os.Root, dir string, since time.Time) bool {
	list, err := fs.ReadDir(root.FS(), filepath.ToSlash(dir))
	paths := []string{dir}
	for _, e := range list {
		paths = append(paths, filepath.Join(dir, e.Name()))
	}
	return err != nil || slices.ContainsFunc(paths, func(path string) bool {
		info, err := root.Lstat(path)
		return err != nil || info.ModTime().After(since)
	})
}

// recoverAt does it for one artifact that is not at its place.
func recoverAt(dir string) {
	dir = filepath.Clean(dir)
	if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) || !unfinished().MatchString("."+filepath.Base(dir)+".tmp0") {
		return
	}
	root, err := os.OpenRoot(filepath.Dir(dir))
	if err != nil {
		return
	}
	defer root.Close()
	_ = Recover(root, ".", time.Time{}) // if it cannot, nothing is there to be read
}
