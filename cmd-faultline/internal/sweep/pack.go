package sweep

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/hmdsefi/faultline/artifact"
)

// pack writes the files of a directory, and of those below it, to a zip file. The same files
// give the same bytes.
func pack(w io.Writer, dir fs.FS, prefix string) error {
	z := newZip(w)
	if err := addFiles(z, dir, prefix, func(string) bool { return true }); err != nil {
		return err
	}
	return z.Close()
}

// newZip returns a writer that compresses quickly.
func newZip(w io.Writer) *zip.Writer {
	z := zip.NewWriter(w)
	z.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) { return flate.NewWriter(w, flate.BestSpeed) })
	return z
}

// addFiles adds the files of a directory, below prefix. enter says which directories to add.
func addFiles(z *zip.Writer, dir fs.FS, prefix string, enter func(name string) bool) error {
	return fs.WalkDir(dir, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && !enter(name):
			return fs.SkipDir
		case !d.Type().IsRegular():
			return nil
		}
		f, err := dir.Open(name)
		if err != nil {
			return err
		}
		defer func() { _ = f.Close() }()
		return addFile(z, path.Join(prefix, name), f, 0o644)
	})
}

func addFile(z *zip.Writer, name string, r io.Reader, mode fs.FileMode) error {
	header := &zip.FileHeader{Name: name, Method: zip.Deflate}
	header.SetMode(mode)
	w, err := z.CreateHeader(header)
	if err != nil {
		return err
	}
	_, err = io.Copy(w, r)
	return err
}

// unpackArtifact writes a packed artifact to dir, which is below ours.Artifacts. It replaces the files of an
// older artifact there and leaves other files alone. The paths of the machine that made it are replaced.
func unpackArtifact(packed []byte, dir string, theirs, ours paths) error {
	z, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(ours.Artifacts, 0o755); err != nil {
		return err
	}
	root, err := os.OpenRoot(ours.Artifacts) // no link leads out of it
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	rel, err := filepath.Rel(ours.Artifacts, dir)
	if err == nil {
		err = root.MkdirAll(rel, 0o755)
	}
	if err != nil {
		return err
	}
	if old, err := artifact.Read(dir); err == nil {
		for _, f := range old.Report.Files {
			_ = root.Remove(filepath.Join(rel, f.Name)) // the new report does not list what is left
		}
	}
	for _, f := range z.File {
		text, err := fs.ReadFile(z, f.Name)
		if err != nil {
			return err
		}
		text = bytes.ReplaceAll(text, []byte(theirs.Artifacts), []byte(ours.Artifacts))
		text = bytes.ReplaceAll(text, []byte(theirs.Tests), []byte(ours.Tests))
		if err := root.WriteFile(filepath.Join(rel, path.Base(f.Name)), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}
