package sweep

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// A fix or a new bug can be in a configuration or a migration, and leave the test binary as it is. So such files are a part of the
// version too. Otherwise a sweep would keep a fixed finding, and would skip seeds that can fail now.

// version identifies all that decides the runs of a binary's tests.
func (b *Binary) version() string { return b.Code + b.testdata + b.inputs }

// hashTestdata returns a hash of the folder testdata of a package, or "" if there is none.
func hashTestdata(dir string) (string, error) {
	var names []string
	err := fs.WalkDir(os.DirFS(dir), "testdata", func(name string, _ fs.DirEntry, err error) error {
		names = append(names, name)
		return err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	return hashFiles(dir, names)
}

// hashInputs returns a hash of the files below root that the first seeds have read, or "" if there are none.
// Reports read source files, and Code has what matters of those and of the accepted entries.
func (b *Binary) hashInputs(root string) (string, error) {
	all, err := testbinary.InputFiles(b.inputsFile())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	var names []string
	for _, file := range all {
		name, _ := filepath.Rel(root, file) // both are absolute
		isCode := filepath.Ext(name) == ".go" || slices.Contains([]string{"go.mod", accepted.FileName}, filepath.Base(name))
		if filepath.IsLocal(name) && !isCode {
			names = append(names, name)
		}
	}
	return hashFiles(root, names)
}

// hashFiles returns a hash of the regular files among some names below a directory, or "" if there are none.
func hashFiles(dir string, names []string) (string, error) {
	var list []byte
	for _, name := range names {
		file := filepath.Join(dir, name)
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
			continue
		}
		sum, err := hashFile(file)
		if err != nil {
			return "", err
		}
		list = fmt.Appendf(list, "%q %s\n", name, sum)
	}
	if list == nil {
		return "", nil
	}
	return fmt.Sprintf("%x", sha256.Sum256(list)), nil
}
