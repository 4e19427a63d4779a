package firsttest

import (
	"path/filepath"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// includeAll is the ignore file of the library's copy. It overrides all ignore files above it.
const includeAll = "# The library needs all of its files, whatever the repository ignores.\n!*\n"

// KeepInGit makes sure that git ignores no file of the test or of the library. Otherwise the test
// would build only for its author.
func (w *Writer) KeepInGit() error {
	copied := filepath.Join(w.Root, CopyDir)
	if file := filepath.Join(copied, repo.IgnoreFile); repo.Exists(copied) && !repo.Exists(file) {
		if err := w.Create(file, []byte(includeAll)); err != nil {
			return err
		}
	}
	for _, dir := range []string{copied, w.TestDir} {
		if err := w.Unignore(w.Root, dir); err != nil {
			return err
		}
	}
	if w.TestDir == w.Root { // the module's own files are the user's choice
		return nil
	}
	for _, name := range []string{TestFile, "go.mod", "go.sum", "go.work"} {
		if err := w.Unignore(w.TestDir, filepath.Join(w.TestDir, name)); err != nil {
			return err
		}
	}
	return nil
}
