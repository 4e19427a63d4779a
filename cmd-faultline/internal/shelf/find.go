package shelf

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/textfile"
)

// maxDepth is how far below the root artifacts are looked for. faultline puts
// them 3 deep; a download of a CI run may wrap that.
const maxDepth = 6

// Entry is a directory with a report.json.
type Entry struct {
	Path   string           // of the directory, below the root
	Time   time.Time        // when report.json was written
	Report *artifact.Report // nil if it cannot be read
	Err    error            // why not
}

// Find returns what is below a root, newest first, those of one time by path.
// What killed writers have left is put right, see [artifact.Recover].
func Find(root *os.Root) ([]Entry, error) {
	var found []Entry
	err := walk(root, func(dir string) bool {
		e, ok := look(root, dir)
		if ok {
			found = append(found, e)
		} else {
			_ = artifact.Recover(root, dir, time.Now()) // what it cannot put right is not shown
		}
		return ok
	})
	slices.SortStableFunc(found, func(a, b Entry) int {
		return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.Path, b.Path))
	})
	return found, err
}

// walk visits the directories below a root, but none below a directory in which visit has found something.
func walk(root *os.Root, visit func(dir string) (isFound bool)) error {
	return fs.WalkDir(root.FS(), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil && path == ".":
			return err
		case err != nil:
			return nil // what cannot be listed has nothing to show
		case !d.IsDir():
			return nil
		case path != "." && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir // being written, or not ours
		case strings.Count(path, "/") >= maxDepth, visit(filepath.FromSlash(path)):
			return fs.SkipDir
		}
		return nil
	})
}

// FindFiles returns the paths of the regular files with a name below a root.
func FindFiles(root *os.Root, name string) (paths []string) {
	_ = fs.WalkDir(root.FS(), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // what cannot be listed has nothing to show
		case d.IsDir() && strings.Count(path, "/") >= maxDepth:
			return fs.SkipDir
		case d.Type().IsRegular() && d.Name() == name:
			paths = append(paths, filepath.FromSlash(path))
		}
		return nil
	})
	return paths
}

// look reads the report of a directory, if it has one.
func look(root *os.Root, dir string) (Entry, bool) {
	e := Entry{Path: dir}
	name := filepath.Join(dir, artifact.ReportFile)
	info, err := root.Lstat(name)
	if err != nil || !info.Mode().IsRegular() {
		return e, false
	}
	e.Time = info.ModTime()
	data, err := read(root, name, artifact.MaxReport)
	if err == nil {
		e.Report, err = artifact.ParseReport(data, filepath.Join(root.Name(), name))
	}
	e.Err = err
	return e, true
}

func read(root *os.Root, name string, limit int64) ([]byte, error) {
	f, err := root.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return textfile.ReadOpen(f, filepath.Join(root.Name(), name), limit)
}
