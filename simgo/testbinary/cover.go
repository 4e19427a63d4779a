package testbinary

import (
	"os"
	"path/filepath"
	"runtime/coverage"
	"strings"
	"testing"
)

// adoptCoverage makes this process report the coverage of its children. A test reports only the
// files whose names contain its own hash. A child has another hash if its commands have run.
func adoptCoverage() error {
	dir, err := coverageDir()
	if err != nil || testing.CoverMode() == "" {
		return err
	}
	own, err := coverageHash()
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		kind, rest, _ := strings.Cut(e.Name(), ".")
		if (kind == "covmeta" || kind == "covcounters") && !strings.HasPrefix(rest, own) {
			if err := os.Rename(filepath.Join(dir, e.Name()), filepath.Join(dir, kind+"."+own+"-"+rest)); err != nil && !os.IsNotExist(err) {
				return err
			}
		}
	}
	return err
}

// coverageHash returns the hash of the packages that this binary covers.
func coverageHash() (string, error) {
	dir, err := os.MkdirTemp("", "faultline-cover-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	_ = coverage.WriteMetaDir(dir) // fails if no package with functions is covered
	entries, err := os.ReadDir(dir)
	if len(entries) == 0 {
		return strings.Repeat("0", 32), err
	}
	return strings.TrimPrefix(entries[0].Name(), "covmeta."), nil
}
