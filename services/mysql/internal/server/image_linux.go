package server

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"
)

// image holds a data directory, by the names of its entries.
type image map[string]*entry

// entry is a directory or one version of a file. Images share the files that have not changed.
type entry struct {
	children image // nil for a file

	size   int64
	chunks []chunk // most of InnoDB's files are zeros, which are left out
	// stamp is a modification time that only this version has. A file with that time is intact.
	stamp time.Time
}

type chunk struct {
	offset int64
	data   []byte
}

const chunkSize = 16 << 10

// versions counts the versions of files.
var versions atomic.Int64

// matches reports whether the entry, which may be nil, can stand for what a directory has.
func (e *entry) matches(found fs.DirEntry) bool {
	if e == nil {
		return false
	}
	if found.IsDir() {
		return e.children != nil
	}
	info, err := found.Info()
	return err == nil && info.ModTime().Equal(e.stamp)
}

// readImage reads a directory. previous is the image that was last restored there, or nil.
func readImage(dir string, previous image) (image, error) {
	list, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	files := image{}
	for _, found := range list {
		path, e := filepath.Join(dir, found.Name()), previous[found.Name()]
		if found.IsDir() {
			old := cmp.Or(e, &entry{})
			e = &entry{}
			e.children, err = readImage(path, old.children)
		} else if !e.matches(found) {
			e, err = readFile(path)
		}
		if err != nil {
			return nil, err
		}
		files[found.Name()] = e
	}
	return files, nil
}

func readFile(path string) (*entry, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	e := &entry{stamp: schemaTime.Add(time.Duration(versions.Add(1)))}
	var buffer, zeros [chunkSize]byte
	for {
		n, err := f.Read(buffer[:])
		if errors.Is(err, io.EOF) {
			return e, nil
		} else if err != nil {
			return nil, err
		}
		if !bytes.Equal(buffer[:n], zeros[:n]) {
			e.chunks = append(e.chunks, chunk{e.size, bytes.Clone(buffer[:n])})
		}
		e.size += int64(n)
	}
}

// restore makes a directory equal to the image. It writes only the files that differ.
func (files image) restore(dir string) error {
	list, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = os.Mkdir(dir, 0o700)
	}
	if err != nil {
		return err
	}
	isIntact := make(map[string]bool, len(list))
	for _, found := range list {
		if files[found.Name()].matches(found) {
			isIntact[found.Name()] = true
		} else if err := os.RemoveAll(filepath.Join(dir, found.Name())); err != nil {
			return err
		}
	}
	for name, e := range files {
		if e.children != nil {
			err = e.children.restore(filepath.Join(dir, name))
		} else if !isIntact[name] {
			err = e.write(filepath.Join(dir, name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *entry) write(path string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	for _, c := range e.chunks {
		if _, err := f.WriteAt(c.data, c.offset); err != nil {
			return errors.Join(err, f.Close())
		}
	}
	if err := errors.Join(f.Truncate(e.size), f.Close()); err != nil {
		return err
	}
	return os.Chtimes(path, e.stamp, e.stamp)
}
