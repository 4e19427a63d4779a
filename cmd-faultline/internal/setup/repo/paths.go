package repo

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Absolute returns a path that is relative to dir as an absolute path.
func Absolute(dir, name string) string {
	if !filepath.IsAbs(name) {
		name, _ = filepath.Abs(filepath.Join(dir, name)) // the working directory exists
	}
	return filepath.Clean(name)
}

// Relative returns a path relative to dir, with slashes.
func Relative(dir, name string) string {
	if rel, err := filepath.Rel(dir, name); err == nil {
		name = rel
	}
	return filepath.ToSlash(name)
}

// Exists reports whether a file or directory exists.
func Exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// SampleOf returns the file that users are meant to copy to a missing file, such as .env.example, or "".
func SampleOf(name string) string {
	dir, base := filepath.Split(name)
	extension, visible := filepath.Ext(base), strings.TrimPrefix(base, ".")
	for _, word := range []string{"example", "sample", "dist", "template", "default"} {
		for _, separator := range []string{".", "-", "_"} {
			for _, sample := range []string{
				base + separator + word,
				strings.TrimSuffix(base, extension) + separator + word + extension,
				visible + separator + word,
				word + separator + visible,
			} {
				if sample = filepath.Join(dir, sample); Exists(sample) && !IsDir(sample) {
					return sample
				}
			}
		}
	}
	return ""
}

// foreignDirs hold other people's code, or the input of tests.
var foreignDirs = []string{"node_modules", "testdata", "third_party", "vendor"}

// FilesBelow returns the files whose paths from dir match, those with the shortest paths first. It skips hidden
// and foreign directories.
func FilesBelow(dir string, matches func(path string) bool) (files []string) {
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error { // what cannot be read has no such file
		switch {
		case err != nil:
		case d.IsDir() && name != dir && (d.Name()[0] == '.' || slices.Contains(foreignDirs, d.Name())):
			return fs.SkipDir
		case !d.IsDir() && matches(Relative(dir, name)):
			files = append(files, name)
		}
		return nil
	})
	slices.SortStableFunc(files, func(a, b string) int { return len(a) - len(b) })
	return files
}

// Below returns the rest of a path inside a directory, and whether the path is that directory or is inside it.
func Below(dir, name string) (rest string, ok bool) {
	if name == dir {
		return "", true
	}
	return strings.CutPrefix(name, strings.TrimSuffix(dir, "/")+"/")
}

// IsDir reports whether a path of the real machine is a directory.
func IsDir(host string) bool {
	info, err := os.Stat(host)
	return err == nil && info.IsDir()
}
