package pins

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
)

// Orphans describes what is beside the pins of a test and belongs to no test of the
// package: pins whose test is called otherwise now, or has none yet.
func Orphans(p gotest.Test) ([]string, error) {
	root := filepath.Join(p.Dir, filepath.Dir(artifact.PinDir(p.Name)))
	entries, err := os.ReadDir(root)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("faultline: pinned failures: %w", err)
	}
	functions := p.Functions()
	var orphans []string
	for _, e := range entries {
		path := filepath.Join(root, e.Name())
		info, err := os.Stat(path) // follows links, as reading the pins does
		switch {
		case isNote(path):
		case err != nil:
			orphans = append(orphans, err.Error())
		case !info.IsDir():
			orphans = append(orphans, path+" is in no test's folder")
		case functions == nil || slices.ContainsFunc(functions, func(f string) bool { return pinsFunction(e.Name(), f) }):
		case !isEmpty(path):
			orphans = append(orphans, path+" is of a test that the package does not have")
		}
	}
	return orphans, nil
}

// Unused returns the folders with pins of a test function, or of one of its subtests, that are of
// none of the tests.
func Unused(function gotest.Test, tests []string) []string {
	root := filepath.Join(function.Dir, filepath.Dir(artifact.PinDir(function.Name)))
	entries, err := os.ReadDir(root)
	if err != nil {
		return nil // Orphans has reported it
	}
	var unused []string
	for _, e := range entries {
		path := filepath.Join(root, e.Name())
		isOf := func(test string) bool { return e.Name() == filepath.Base(artifact.PinDir(test)) }
		own := isOf(function.Name) || strings.HasPrefix(e.Name(), subtestPrefix(function.Name))
		if own && !isNote(path) && !slices.ContainsFunc(tests, isOf) && !isEmpty(path) {
			unused = append(unused, path)
		}
	}
	return unused
}

// subtestPrefix returns how the names of the folders of a function's subtests begin: they have a +
// for the slash. The end of a long name is cut.
func subtestPrefix(function string) string {
	prefix, _, _ := strings.Cut(artifact.SafeName(function+"/"), "~")
	return prefix
}

// pinsFunction reports whether a folder has the pins of a test function, or of one of
// its subtests.
func pinsFunction(folder, function string) bool {
	if folder == filepath.Base(artifact.PinDir(function)) {
		return true
	}
	subtest := subtestPrefix(function)
	head, _, cut := strings.Cut(folder, "~~")
	return strings.HasPrefix(folder, subtest) || cut && strings.HasPrefix(subtest, head)
}

func isEmpty(dir string) bool {
	entries, err := os.ReadDir(dir)
	return err == nil && len(entries) == 0
}

// Has reports whether a test has a folder of pins.
func Has(p gotest.Test) bool {
	info, err := os.Stat(filepath.Join(p.Dir, artifact.PinDir(p.Name)))
	return err == nil && info.IsDir()
}
