package sweep

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/queue"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// A bundle is a zip file with what another machine needs to run the tests of a package: the test
// binary, the one with the simulated runtime if there is one, and the files of the package.
const (
	bundledBinary = "binary.test"
	bundledCache  = "cache"      // FAULTLINE_CACHE of the worker, with the simulated binary
	bundledLinux  = "linux.test" // see Binary.linux
	bundledFiles  = "package"
	bundledDir    = "dir" // says where below bundledFiles the package is, if it has files beside it
)

// upload gives workers the bundle of a binary. Its name there is the hash of its content.
func (c *Campaign) upload(ctx context.Context, b *Binary) error {
	f, err := os.CreateTemp("", "faultline-sweep-")
	if err != nil {
		return err
	}
	defer func() { _, _ = f.Close(), os.Remove(f.Name()) }()
	if err := writeBundle(f, b, repositoryRoot(ctx, b.Dir)); err != nil {
		return fmt.Errorf("the tests of %s cannot be packed for workers: %w", b.Package, err)
	}
	if b.bundle, err = hashFile(f.Name()); err != nil {
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	return c.sender.Put(ctx, b.bundle, f)
}

func writeBundle(w io.Writer, b *Binary, root string) error {
	z := newZip(w)
	simulated, err := testbinary.CachedFile(b.File)
	if err != nil {
		return err
	}
	if err := addRealFile(z, bundledBinary, b.File, 0o755); err != nil {
		return err
	}
	if err := addRealFile(z, path.Join(bundledCache, inCache(simulated)), simulated, 0o755); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if b.linux != "" {
		if err := addRealFile(z, bundledLinux, b.linux, 0o755); err != nil {
			return err
		}
	}
	inputs, err := b.moreInputs(root)
	if err != nil {
		return err
	}
	dir := "."
	if len(inputs) > 0 {
		dir, _ = filepath.Rel(root, b.Dir) // both are absolute
		dir = filepath.ToSlash(dir)
		if err := errors.Join(addFile(z, bundledDir, strings.NewReader(dir), 0o644), addInputs(z, root, inputs)); err != nil {
			return err
		}
	}
	if err := addFiles(z, os.DirFS(b.Dir), path.Join(bundledFiles, dir), isTestdata); err != nil {
		return err
	}
	return z.Close()
}

// inCache returns the path of a cached binary relative to FAULTLINE_CACHE.
func inCache(file string) string {
	return path.Join(filepath.Base(filepath.Dir(file)), filepath.Base(file))
}

func addRealFile(z *zip.Writer, name, file string, mode fs.FileMode) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	return addFile(z, name, f, mode)
}

// download gets a bundle, and unpacks it in dir.
func download(j *queue.Job, name, dir string) (*Binary, error) {
	if !filepath.IsLocal(name) {
		return nil, fmt.Errorf("the job names the bundle %q, which is not a file name", name)
	}
	f, err := os.CreateTemp(dir, "bundle-")
	if err != nil {
		return nil, err
	}
	defer func() { _, _ = f.Close(), os.Remove(f.Name()) }()
	if err := j.File(name, f); err != nil {
		return nil, err
	}
	z, err := zip.OpenReader(f.Name())
	if err != nil {
		return nil, err
	}
	defer func() { _ = z.Close() }()
	files := filepath.Join(dir, name)
	if err := errors.Join(os.RemoveAll(files), os.CopyFS(files, z)); err != nil {
		return nil, err
	}
	b := &Binary{Dir: filepath.Join(files, bundledFiles), File: filepath.Join(files, bundledBinary), cache: filepath.Join(files, bundledCache)}
	if _, err := fs.Stat(z, bundledLinux); err == nil {
		b.linux = filepath.Join(files, bundledLinux)
	}
	if dir, err := fs.ReadFile(z, bundledDir); err == nil && filepath.IsLocal(string(dir)) {
		b.Dir = filepath.Join(b.Dir, string(dir))
	}
	return b, os.MkdirAll(b.Dir, 0o755)
}
