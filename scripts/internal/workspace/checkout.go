package workspace

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"os/exec"
)

// Checkout writes the files of an earlier commit below dir, and opens their workspace.
func (w *Workspace) Checkout(commit, dir string) (*Workspace, error) {
	if err := exec.Command("git", "-C", w.Root, "cat-file", "-e", commit+"^{commit}").Run(); err != nil {
		return nil, fmt.Errorf("commit %s is not in this clone: run `git fetch --unshallow` if the clone is shallow", commit)
	}
	cmd := exec.Command("git", "-C", w.Root, "archive", "--format=zip", "-0", commit)
	cmd.Stderr = os.Stderr
	data, err := cmd.Output()
	if err != nil {
		return nil, err
	}
	files, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	if err := os.CopyFS(dir, files); err != nil {
		return nil, err
	}
	return Open(dir)
}
