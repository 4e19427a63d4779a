package faultline

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/faultline/internal/env"
	"github.com/hmdsefi/faultline/faultline/internal/gotest"
)

// loadPins makes jobs of the pinned failures of a test, in the order of the
// file names: each .json file is a schedule, and each .seed file a list of
// seeds as FAULTLINE_SEED_LIST takes it. Any other file is an error, since its
// failure would never be tested.
func loadPins(p gotest.Test) ([]job, error) {
	dir := filepath.Join(p.Dir, artifact.PinDir(p.Name))
	entries, err := os.ReadDir(dir) // sorted by name
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("faultline: pinned failures: %w", err)
	}
	var jobs []job
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		name := "pin=" + strings.TrimSuffix(e.Name(), filepath.Ext(path))
		switch strings.ToLower(filepath.Ext(path)) {
		case ".json":
			s, err := loadSchedule(path)
			if err != nil {
				return nil, fmt.Errorf("faultline: pinned failure: %w", err)
			}
			jobs = append(jobs, job{name: name, run: artifact.RunOf(s), replay: s, source: path, pinned: true, expect: s.Expect})
		case ".seed", ".seeds":
			runs, err := env.ParseSeedList("@" + path)
			if err != nil {
				return nil, fmt.Errorf("faultline: pinned seeds in %s: %w", path, err)
			}
			for _, r := range runs {
				jobs = append(jobs, job{name: name + "," + r.String(), run: r, pinned: true})
			}
		default:
			if !isNote(path) {
				return nil, fmt.Errorf("faultline: %s is not used as a pin, because of its name; a schedule ends in .json, a list of seeds in .seed, a note in .md, and folders are not searched", path)
			}
		}
	}
	return jobs, nil
}

// isNote reports whether a file among the pins is not meant to be one: a text for
// people, or a hidden file of an editor or a file manager. A folder is never a note, since it can hold pins.
func isNote(path string) bool {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return false
	}
	name := filepath.Base(path)
	return strings.HasPrefix(name, ".") || strings.EqualFold(filepath.Ext(name), ".md")
}

// orphanPins describes what is beside the pins of a test and belongs to no test of the
// package: pins whose test is called otherwise now, or has none yet.
func orphanPins(p gotest.Test) ([]string, error) {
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

// unusedPins returns the folders with pins of a test function, or of one of its subtests, that are of
// none of the tests.
func unusedPins(function gotest.Test, tests []string) []string {
	root := filepath.Join(function.Dir, filepath.Dir(artifact.PinDir(function.Name)))
	entries, err := os.ReadDir(root)
	if err != nil {
		return nil // orphanPins has reported it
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
