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

// catalogCache is a file that a server removes when it starts. The first session of each database writes it again. So
// no session has used a database, such as a template, whose directory is unchanged.
const catalogCache = "pg_internal.init"

// isUnusedDatabase reports whether a name is the directory of a database that has had no session in the image.
func (image *Image) isUnusedDatabase(name string) bool {
	return path.Dir(name) == "base" && name != "base/pgsql_tmp" && image.files[path.Join(name, catalogCache)] == nil
}

// isMapped reports whether the server writes to a file through its memory, which need not change the file's time.
func isMapped(name string) bool { return path.Dir(name) == "pg_dynshmem" }

// stamp returns the modification time of a restored file, which shows that nothing has written to it.
func (image *Image) stamp(name string) time.Time {
	if image.live[name] {
		return time.Unix(1.1e9, 0)
	}
	return time.Unix(1e9, 0)
}

// restore makes a directory equal to the image. The directory must be missing, or have been restored from this image or
// from one of its snapshots before. Only the files that have changed since then are written.
func (image *Image) restore(dir string, owner *syscall.Credential) error {
	changes, err := image.compare(dir)
	if err != nil {
		return err
	}
	for _, name := range changes.added {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	for _, name := range changes.stale {
		path, data := filepath.Join(dir, name), image.files[name]
		if data == nil {
			err = os.Mkdir(path, 0o700)
		} else {
			err = errors.Join(overwrite(path, data), image.setStamp(dir, name))
		}
		if err = errors.Join(err, chown(path, owner)); err != nil {
			return err
		}
	}
	for name := range image.files {
		if image.isUnusedDatabase(name) {
			err = errors.Join(err, image.setStamp(dir, name))
		}
	}
	return err
}

func (image *Image) setStamp(dir, name string) error {
	return os.Chtimes(filepath.Join(dir, name), image.stamp(name), image.stamp(name))
}

// overwrite is os.WriteFile, but the file keeps its pages. That is faster, and a server may have mapped them.
func overwrite(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Truncate(int64(len(data))), f.Close())
}

// changes are how a directory differs from an image. Directories come before their files.
type changes struct {
	added []string // the image lacks these names
	stale []string // these names of the image are changed or missing
}

func (image *Image) compare(dir string) (c changes, err error) {
	intact := make(map[string]bool, len(image.files)) // a name with a slash at its end stands for all files of a directory
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		} else if err != nil {
			return err
		}
		if _, wanted := image.files[name]; !wanted {
			c.added = append(c.added, name)
			return nil
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		isUnchanged := info.ModTime().Equal(image.stamp(name)) && !isMapped(name)
		if intact[name] = isUnchanged || d.IsDir(); isUnchanged && image.isUnusedDatabase(name) {
			intact[name+"/"] = true
			return fs.SkipDir
		}
		return nil
	})
	for name := range image.files {
		if !intact[name] && !intact[path.Dir(name)+"/"] {
			c.stale = append(c.stale, name)
		}
	}
	slices.Sort(c.stale)
	return c, err
}

// snapshotOf returns the files of a server that was started from the image, and that stands still.
func (image *Image) snapshotOf(dir string) (*Image, error) {
	changes, err := image.compare(dir)
	if err != nil {
		return nil, err
	}
	snapshot := &Image{files: maps.Clone(image.files), live: map[string]bool{}}
	for _, name := range slices.Concat(changes.added, changes.stale) {
		data, err := os.ReadFile(filepath.Join(dir, name))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			delete(snapshot.files, name)
		case errors.Is(err, syscall.EISDIR):
			snapshot.files[name] = nil
		default:
			snapshot.files[name], snapshot.live[name] = data, true
			if err := errors.Join(err, snapshot.setStamp(dir, name)); err != nil {
				return nil, err
			}
		}
	}
	return snapshot, nil
}
