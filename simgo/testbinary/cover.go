package testbinary

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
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

// warnIfUncounted tells the user of commands that go test -coverpkg leaves out of its profile. It reports
// only packages that are on its command line or imported, and no package imports a command.
func (b *builder) warnIfUncounted(commands []string) {
	dir := flagValue("gocoverdir")
	text, err := os.ReadFile(filepath.Join(dir, "metafiles.txt")) // go test writes it for -coverpkg
	var counted struct{ ImportPaths []string }
	if dir == "" || err != nil || json.Unmarshal(text, &counted) != nil {
		return
	}
	if missing := slices.DeleteFunc(slices.Clone(commands), func(c string) bool { return slices.Contains(counted.ImportPaths, c) }); len(missing) > 0 {
		b.say("the coverage leaves out %s; to count commands, name them as packages too: go test -coverpkg=./... ./...", strings.Join(missing, ", "))
	}
}

// writeCoverageMeta writes to dir which packages this binary covers. A test binary tells that only
// when it ends, so it runs once more, without tests.
func writeCoverageMeta(dir string) (hash string, err error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	cmd := exec.Command(self, "-test.run=^$", "-test.gocoverdir="+dir)
	cmd.Dir = startDir
	out, err := cmd.CombinedOutput()
	entries, _ := os.ReadDir(dir) // the binary has said what is wrong with it
	for _, e := range entries {
		if hash, ok := strings.CutPrefix(e.Name(), "covmeta."); ok {
			return hash, nil
		}
	}
	if err != nil {
		return "", fmt.Errorf("this test binary fails without tests: %w\n%s", err, out)
	}
	return noCoverage, nil
}

// noCoverage is the hash of a binary in which no package with functions is covered.
const noCoverage = "00000000000000000000000000000000"

// coverageHash returns the hash of the packages that this binary covers.
var coverageHash = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "faultline-cover-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	return writeCoverageMeta(dir)
})
