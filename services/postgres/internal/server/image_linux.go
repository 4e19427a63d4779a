package server

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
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
		if path.Base(name) == catalogCache {
			return nil
		}
		if image.files[name] = nil; err == nil && !d.IsDir() {
			image.files[name], err = os.ReadFile(filepath.Join(dir, name))
		}
		return err
	})
}

// Shared returns the image in a directory that several processes share. The first of them calls prepare, and stores
// the result there. settings are as for [Installation.Prepare].
func (in *Installation) Shared(dir string, settings []string, prepare func() (*Image, error)) (*Image, error) {
	lock, err := os.Create(dir + ".lock")
	if err != nil {
		return nil, err
	}
	defer func() { _ = lock.Close() }()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return nil, err
	}
	if _, err := os.Stat(dir); err == nil {
		image, err := in.readImage(dir)
		image.settings = settings
		return image, err
	}
	image, err := prepare()
	if err != nil {
		return nil, err
	}
	if err := image.restore(dir+".new", nil); err != nil {
		return nil, err
	}
	return image, os.Rename(dir+".new", dir)
}

// catalogCache is a file that a server removes when it starts. The first session of each database writes it again. So
// no session has used a database, such as a template, whose directory is unchanged.
const catalogCache = "pg_internal.init"

func isDatabase(name string) bool { return path.Dir(name) == "base" && name != "base/pgsql_tmp" }

// restoredAt is the modification time of restored files, which shows that nothing has written to them.
var restoredAt = time.Unix(1e9, 0)

// restore makes a directory equal to the image. The directory must be missing, or have been restored
// from this image before. Only the files that have changed since then are written.
func (image *Image) restore(dir string, owner *syscall.Credential) error {
	intact, err := image.removeChanged(dir)
	if err != nil {
		return err
	}
	var databases []string
	for _, name := range slices.Sorted(maps.Keys(image.files)) { // directories before their files
		if isDatabase(name) {
			databases = append(databases, name)
		}
		if intact[name] || intact[path.Dir(name)+"/"] {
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
	for _, name := range databases {
		err = errors.Join(err, os.Chtimes(filepath.Join(dir, name), restoredAt, restoredAt))
	}
	return err
}

// removeChanged removes everything from a directory that differs from the image, and returns the rest. A name with
// a slash at its end stands for all files of a directory.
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
			if err == nil && isDatabase(name) && info.ModTime().Equal(restoredAt) {
				intact[name], intact[name+"/"] = true, true
				return fs.SkipDir
			}
			if intact[name] = err == nil && (d.IsDir() || info.ModTime().Equal(restoredAt)); intact[name] {
				return nil
			}
		}
		return os.RemoveAll(filepath.Join(dir, name))
	})
	return intact, err
}
