package server

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// Image holds the files of a cluster that was shut down cleanly.
type Image struct {
	in       *Installation
	settings []string          // of its servers, as name=value
	files    map[string][]byte // by relative path; nil for a directory
}

// Version returns the version of the server that has written the files.
func (image *Image) Version() string { return image.in.Version }

func (in *Installation) readImage(dir string) (*Image, error) {
	image := &Image{in: in, files: map[string][]byte{}}
	return image, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if image.files[name] = nil; err == nil && !d.IsDir() {
			image.files[name], err = os.ReadFile(filepath.Join(dir, name))
		}
		return err
	})
}

// restoredAt is the modification time of restored files, which shows that nothing has written to them.
var restoredAt = time.Unix(1e9, 0)

// restore makes a directory equal to the image. The directory must be missing, or have been restored
// from this image before. Only the files that have changed since then are written.
func (image *Image) restore(dir string, owner *syscall.Credential) error {
	intact, err := image.removeChanged(dir)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(image.files)) { // directories before their files
		if intact[name] {
			continue
		}
		path, data := filepath.Join(dir, name), image.files[name]
		if data == nil {
			err = os.Mkdir(path, 0o700)
		} else {
			err = errors.Join(os.WriteFile(path, data, 0o600), os.Chtimes(path, restoredAt, restoredAt))
		}
		if err = errors.Join(err, chown(path, owner)); err != nil {
			return err
		}
	}
	return nil
}

// removeChanged removes everything from a directory that differs from the image, and returns the rest.
func (image *Image) removeChanged(dir string) (intact map[string]bool, err error) {
	intact = map[string]bool{}
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		} else if err != nil {
			return err
		}
		if _, wanted := image.files[name]; wanted {
			info, err := d.Info()
			if intact[name] = err == nil && (d.IsDir() || info.ModTime().Equal(restoredAt)); intact[name] {
				return nil
			}
		}
		return os.RemoveAll(filepath.Join(dir, name))
	})
	return intact, err
}
