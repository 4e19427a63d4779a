package image

import (
	"bytes"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/hmdsefi/faultline/simdisk"
)

// Replace gives a volume the files of another image. A file that a program has changed is data, so it stays.
// Of several files with one name, the first counts.
func (files Files) Replace(v *simdisk.Volume, with Files) error {
	for _, f := range slices.Backward(files) { // a directory comes before its files
		if next := with.find(f.name); next != nil && next.mode == f.mode && bytes.Equal(next.data, f.data) {
			continue
		}
		if !f.isUntouched(v) {
			continue
		}
		if err := errors.Join(v.Remove(f.name), v.SyncDir(path.Dir(f.name))); err != nil {
			return err
		}
	}
	return with.Restore(v)
}

func (files Files) find(name string) *file {
	if i := slices.IndexFunc(files, func(f file) bool { return f.name == name }); i >= 0 {
		return &files[i]
	}
	return nil
}

// isUntouched reports whether a volume has the file as the image has it. A directory must be empty.
func (f *file) isUntouched(v *simdisk.Volume) bool {
	if f.mode.IsDir() {
		entries, err := fs.ReadDir(v.FS(), f.name)
		return err == nil && len(entries) == 0
	}
	data, err := fs.ReadFile(v.FS(), f.name)
	return err == nil && bytes.Equal(data, f.data)
}
