package server

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/hmdsefi/faultline/internal/filelock"
)

// Image holds the files of a cluster that was shut down cleanly, or those of a server that can be rewound.
type Image struct {
	in       *Installation
	settings []string          // of its servers, as name=value
	files    map[string][]byte // by relative path; nil for a directory

	// live has the names that a running server has changed, if the image is a snapshot of that server.
	live map[string]bool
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
	unlock, err := filelock.Lock(dir+".lock", nil)
	if err != nil {
		return nil, err
	}
	defer unlock()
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
