package existing

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// acceptedFile is the file of accepted failures of one module.
type acceptedFile struct {
	module  string // its path
	entries []accepted.Entry
}

// readAccepted reads the files of the packages' modules, by the directory of the module.
func readAccepted(packages []testPackage) (map[string]*acceptedFile, error) {
	files := map[string]*acceptedFile{}
	for _, p := range packages {
		if dir := p.Module.Dir; dir != "" && files[dir] == nil {
			entries, err := accepted.Read(dir)
			if err != nil {
				return nil, err
			}
			files[dir] = &acceptedFile{p.Module.Path, entries}
		}
	}
	return files, nil
}

// updateAccepted finds the entries that no longer occur. With --accept it removes them, and adds the new failures.
func (r *Result) updateAccepted(request *Request, files map[string]*acceptedFile, runs []*packageRun) error {
	for _, dir := range slices.Sorted(maps.Keys(files)) {
		file := files[dir]
		var entries []accepted.Entry
		for _, e := range file.entries {
			if request.isStale(e, runs) || packageIsGone(e.Package, file.module, dir) {
				r.Stale = append(r.Stale, e)
			} else {
				entries = append(entries, e)
			}
		}
		kept := len(entries)
		for _, p := range runs {
			if p.Module.Dir == dir {
				entries = append(entries, p.newEntries()...)
			}
		}
		if !request.Accept || kept == len(file.entries) && kept == len(entries) {
			continue
		}
		if err := accepted.Write(dir, entries); err != nil {
			return err
		}
		r.Written = append(r.Written, filepath.Join(dir, accepted.FileName))
	}
	return nil
}

// newEntries returns the entries for the new failures of a package.
func (p *packageRun) newEntries() (entries []accepted.Entry) {
	for _, o := range p.outcomes {
		for _, f := range o.Findings {
			entries = append(entries, accepted.Entry{Package: o.Package, Test: testpattern.Top(o.Test), Class: f.Class, Signature: f.Signature})
		}
	}
	return entries
}

// isStale reports whether the failure of an entry has not come up, although the run has looked for it as usual.
func (r *Request) isStale(e accepted.Entry, runs []*packageRun) bool {
	i := slices.IndexFunc(runs, func(p *packageRun) bool { return p.ImportPath == e.Package && p.listing != nil })
	if i < 0 {
		return false
	}
	if !slices.Contains(runs[i].listing.All, e.Test) {
		return runs[i].hasAllTests()
	}
	searched := false
	for _, o := range runs[i].outcomes {
		if testpattern.Top(o.Test) != e.Test {
			continue
		}
		met := slices.Contains(o.Accepted, protocol.Finding{Class: e.Class, Signature: e.Signature})
		if met || o.Cut {
			return false
		}
		searched = searched || o.Test == e.Test && o.Status != protocol.Skipped
	}
	return searched && r.looksFor(e.Class) && !strings.Contains(r.Run+r.Skip, "/") && r.Focus == ""
}

// looksFor reports whether a run searches for failures of a class with the usual seeds. Other seeds find other failures.
func (r *Request) looksFor(class protocol.Class) bool {
	for _, name := range strings.Fields("SEED SEEDS SEED_LIST BASE_SEED EXPLORE SCHEDULE REPLAY SHRINK_DIR SHARD FROM") {
		if r.setting(name) != "" {
			return false
		}
	}
	if r.flagIsOn("short") {
		return false
	}
	switch class {
	case protocol.DataRace:
		return r.Race()
	case protocol.Native:
		return !r.SimulatedOnly
	case protocol.Leak:
		return !r.WarnOnLeaks
	case protocol.Timing:
		delay, err := time.ParseDuration(r.setting("MAX_DELAY"))
		return err != nil || delay > 0
	default:
		return true
	}
}

// setting returns the value of a FAULTLINE_ variable for the tests.
func (r *Request) setting(name string) string {
	value := os.Getenv("FAULTLINE_" + name)
	for _, entry := range r.Settings {
		if given, ok := strings.CutPrefix(entry, "FAULTLINE_"+name+"="); ok {
			value = given
		}
	}
	return value
}

// packageIsGone reports whether the module in dir has no directory for a package.
func packageIsGone(path, module, dir string) bool {
	if !testpattern.Contains(module, path) {
		return true
	}
	_, err := os.Stat(filepath.Join(dir, filepath.FromSlash(strings.TrimPrefix(path, module))))
	return errors.Is(err, fs.ErrNotExist)
}
