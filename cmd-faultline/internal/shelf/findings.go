package shelf

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/textfile"
)

// TestDirs returns the directories below a root that have the findings of a test, newest first.
func TestDirs(root *os.Root) (dirs []string, err error) {
	written := map[string]time.Time{}
	err = walk(root, func(dir string) (isFound bool) {
		info, err := root.Lstat(filepath.Join(dir, artifact.FindingsFile))
		if isFound = err == nil && info.Mode().IsRegular(); isFound {
			dirs, written[dir] = append(dirs, dir), info.ModTime()
		}
		return isFound
	})
	slices.SortStableFunc(dirs, func(a, b string) int { return written[b].Compare(written[a]) })
	return dirs, err
}

// ReadFindings reads the findings in the directory of a test.
func ReadFindings(root *os.Root, dir string) (*artifact.Findings, error) {
	name := filepath.Join(dir, artifact.FindingsFile)
	data, err := read(root, name, textfile.MaxData)
	if err != nil {
		return nil, err
	}
	return artifact.ParseFindings(data, filepath.Join(root.Name(), name))
}

// testFiles describe a whole test, and stand beside its artifacts.
var testFiles = []string{artifact.IndexFile, artifact.FindingsFile, recheck.FileName}

// removeFindings empties the directory of a test that has no artifact left. It leaves a directory
// alone that holds anything else, or whose findings are not ours.
func removeFindings(root *os.Root, dir string) {
	list, _ := fs.ReadDir(root.FS(), filepath.ToSlash(dir)) // without a list nothing is removed
	if slices.ContainsFunc(list, func(f fs.DirEntry) bool { return !slices.Contains(testFiles, f.Name()) }) {
		return
	}
	if _, err := ReadFindings(root, dir); err == nil {
		for _, f := range list {
			_ = root.Remove(filepath.Join(dir, f.Name())) // the directory then stays
		}
	}
}
