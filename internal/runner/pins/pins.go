// Package pins reads the pinned failures of a test, compares failures with them, and finds pins
// that no test runs.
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
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/migrate"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/textfile"
	"github.com/hmdsefi/faultline/kernel"
)

// Pin is a pinned failure: a schedule, or a seed.
type Pin struct {
	Name     string // name of its subtest
	Run      artifact.Run
	Schedule *fault.Schedule // nil for a seed
	File     string          // path of the schedule
}

// Load returns the pinned failures of a test, in the order of the
// file names: each .json file is a schedule, and each .seed file a list of
// seeds as FAULTLINE_SEED_LIST takes it. Any other file is an error, since its
// failure would never be tested.
func Load(p gotest.Test) ([]Pin, error) {
	dir := filepath.Join(p.Dir, artifact.PinDir(p.Name))
	entries, err := os.ReadDir(dir) // sorted by name
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("faultline: pinned failures: %w", err)
	}
	var pins []Pin
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		name := "pin=" + strings.TrimSuffix(e.Name(), filepath.Ext(path))
		switch strings.ToLower(filepath.Ext(path)) {
		case ".json":
			s, err := LoadSchedule(path)
			if err != nil {
				return nil, fmt.Errorf("faultline: pinned failure: %w", err)
			}
			pins = append(pins, Pin{Name: name, Run: artifact.RunOf(s), Schedule: s, File: path})
		case ".seed", ".seeds":
			runs, err := env.ParseSeedList("@" + path)
			if err != nil {
				return nil, fmt.Errorf("faultline: pinned seeds in %s: %w", path, err)
			}
			for _, r := range runs {
				pins = append(pins, Pin{Name: name + "," + r.String(), Run: r})
			}
		default:
			if !isNote(path) {
				return nil, fmt.Errorf("faultline: %s is not used as a pin, because of its name; a schedule file ends in .json, a list of seeds in .seed, a note in .md, and folders are not searched", path)
			}
		}
	}
	return pins, nil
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

// LoadSchedule reads a schedule file.
func LoadSchedule(path string) (*fault.Schedule, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return nil, fmt.Errorf("%s is a directory; name the schedule.json in it, or set %sREPLAY to the directory", path, env.Prefix)
	case !info.Mode().IsRegular(): // a pipe could wait for ever, a device have no end
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	data, err := textfile.ReadBytes(path, fault.MaxSchedule)
	if err != nil {
		return nil, err
	}
	s, err := fault.ParseSchedule(data, path)
	if err != nil {
		return nil, err
	}
	if err := s.Validate(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if e := s.Expect; e != nil {
		e.Site = migrate.Site(e.Kind, e.Site)
	}
	return s, nil
}

// brief describes a failure in a few words, with # for the values in its message.
func brief(kind, check, site string) string {
	if check != kind {
		kind += fmt.Sprintf(" %q", check)
	}
	return kind + ": " + site
}

// Expects reports whether a schedule was recorded with a failure like f.
func Expects(e *fault.Expect, f *kernel.Failure) bool {
	return e != nil && finding.SameAfterEdits(finding.Key{Kind: e.Kind, Check: e.Check, Site: e.Site}, failure.KeyOf(f))
}

// Mismatch says how a failure differs from the failure e that the pin in a file expects. It returns
// "" if they are the same. similar says that the run was of a similar schedule, not of the pin.
func Mismatch(file string, e *fault.Expect, f *kernel.Failure, similar bool) string {
	if e == nil || Expects(e, f) {
		return ""
	}
	is := "this is not"
	if similar { // it was looked for in the same check
		is = "this may not be"
	}
	return fmt.Sprintf("%s the pinned failure; fix this one first to see whether that one is fixed\n  %s expects %s\n  this is %s",
		is, filepath.Base(file), brief(e.Kind, e.Check, e.Site), brief(f.Kind, f.Check, failure.Site(f)))
}

// FileFor returns the file for pinning the failure of a run, under the name that faultline pin gives
// it. It never returns the pin of another failure.
func FileFor(p gotest.Test, r artifact.Run, f *kernel.Failure) string {
	dir, name := filepath.Join(p.Dir, artifact.PinDir(p.Name)), artifact.PinName(f.Check, r.Last())
	entries, _ := os.ReadDir(dir) // if it cannot be read, copying a pin there fails and says why
	file := name + ".json"
	for n := 2; slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == file }); n++ {
		if s, err := LoadSchedule(filepath.Join(dir, file)); err == nil && Expects(s.Expect, f) && s.Expect.Site != "" {
			break
		}
		file = fmt.Sprintf("%s-%d.json", name, n)
	}
	return filepath.Join(dir, file)
}
