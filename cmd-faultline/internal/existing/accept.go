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

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/filelock"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// checkAccepted returns the first error in the files of accepted failures that the packages use.
func checkAccepted(packages []testPackage) error {
	for _, dir := range slices.Sorted(maps.Keys(modulesOf(packages))) {
		if _, err := accepted.Read(dir); err != nil {
			return err
		}
	}
	return nil
}

// modulesOf returns the paths of the packages' modules, by their directories.
func modulesOf(packages []testPackage) map[string]string {
	modules := map[string]string{}
	for _, p := range packages {
		if p.Module.Dir != "" {
			modules[p.Module.Dir] = p.Module.Path
		}
	}
	return modules
}

// updateAccepted finds the entries of the module in dir that no longer occur. With --accept it removes them, brings the
// other entries up to date, and adds the new failures.
func (r *Result) updateAccepted(request *Request, module, dir string, runs []*packageRun) error {
	if request.Accept {
		unlock, err := lockAccepted(dir)
		if err != nil {
			return err
		}
		defer unlock()
	}
	file, err := accepted.Read(dir) // another command may have changed it since this command began
	if err != nil {
		return err
	}
	var entries []accepted.Entry
	for _, e := range file.Entries {
		current := request.currentForm(e, runs)
		switch {
		case len(request.Findings) > 0: // all other entries stay as they are
			current = []accepted.Entry{e}
		case isReplaced(e, runs):
			continue
		case len(current) == 0 || packageIsGone(e.Package, module, dir):
			r.Stale = append(r.Stale, e)
			continue
		case e.Class == finding.OfRun && len(request.withUsualSize().currentForm(e, runs)) == 0:
			r.Unmet = append(r.Unmet, e)
		}
		entries = append(entries, current...)
	}
	for _, p := range runs {
		if p.Module.Dir != dir || !request.Accept {
			continue
		}
		for _, e := range p.newEntries() {
			if len(request.Findings) > 0 && e.Class != finding.OfRun { // an ordinary test has no numbered findings
				continue
			}
			if !slices.ContainsFunc(entries, func(known accepted.Entry) bool { return known.String() == e.String() }) {
				entries, r.Added = append(entries, e), append(r.Added, e)
			}
		}
	}
	if !request.Accept || slices.Equal(entries, file.Entries) && !file.IsOutdated {
		return nil
	}
	file.Entries = entries
	r.Written = append(r.Written, filepath.Join(dir, accepted.FileName))
	return accepted.Write(dir, file)
}

// isReplaced reports whether --accept adds exact entries in place of an entry that is too broad.
func isReplaced(e accepted.Entry, runs []*packageRun) bool {
	replaces := func(s *protocol.SweepFailures) bool { return slices.Contains(s.Replaced, e.Signature) }
	return slices.ContainsFunc(runs, func(p *packageRun) bool {
		return p.ImportPath == e.Package && slices.ContainsFunc(p.sweepsOf(e), replaces)
	})
}

// lockAccepted waits until no other command updates the file of the module in dir.
func lockAccepted(dir string) (unlock func(), err error) {
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	path, err := testbinary.CachePath("accepted", dir)
	if err != nil {
		return nil, err
	}
	return filelock.Lock(path, nil)
}

// newEntries returns the entries for the new failures of a package.
func (p *packageRun) newEntries() (entries []accepted.Entry) {
	for _, s := range p.sweeps {
		for _, signature := range s.New {
			e := accepted.Entry{Package: p.ImportPath, Test: testpattern.Top(s.Test), Class: finding.OfRun, Signature: signature}
			entries = append(entries, withHeadline(e, s.Headlines[signature]))
		}
		for _, f := range s.Found {
			entries = append(entries, accepted.Entry{Package: p.ImportPath, Test: testpattern.Top(s.Test), Class: f.Class, Signature: f.Signature})
		}
	}
	for _, o := range p.outcomes {
		for _, f := range o.Findings {
			if f.Indistinct == "" {
				entries = append(entries, entryFor(o, f))
			}
		}
	}
	return entries
}

// withHeadline writes above an entry what it accepts, because the entry of a scenario does not
// quote its failure. The headline may be empty.
func withHeadline(e accepted.Entry, headline string) accepted.Entry {
	if headline != "" {
		e.Comment = "# " + artifact.Visible(strings.Join(strings.Fields(headline), " ")) + "\n"
	}
	return e
}

func entryFor(o protocol.Outcome, f finding.Finding) accepted.Entry {
	return accepted.Entry{Package: o.Package, Test: testpattern.Top(o.Test), Class: f.Class, Signature: f.Signature}
}

// currentForm returns the entries that take the place of an entry: one for each failure that it has covered, with today's
// signature and name of the test. If the run has not looked for the failure as usual, the entry stays as it is.
func (r *Request) currentForm(e accepted.Entry, runs []*packageRun) (entries []accepted.Entry) {
	i := slices.IndexFunc(runs, func(p *packageRun) bool { return p.ImportPath == e.Package && p.listing != nil })
	if i >= 0 && r.isStaleInSweeps(e, runs[i]) {
		return nil
	}
	if i < 0 || e.Class == finding.OfRun || runs[i].sweepHasMet(e) || !r.hasLookedFor(e, runs[i]) {
		return []accepted.Entry{e}
	}
	isEntry := func(by finding.Excuse) bool { return by.Entry == e.String() }
	isForAll := func(by finding.Excuse) bool { return by.ForAllTests }
	for _, o := range runs[i].outcomes {
		for _, met := range o.Accepted {
			current := entryFor(o, met.Finding)
			if slices.ContainsFunc(met.By, isForAll) {
				current.Test = accepted.AllTests
			}
			if slices.ContainsFunc(met.By, isEntry) && !slices.Contains(entries, current) {
				entries = append(entries, current)
			}
		}
	}
	if len(entries) > 0 {
		entries[0].Comment = e.Comment
	}
	return entries
}

// sweepsOf returns the reports of the calls of faultline.Run or faultline.Test that have read an entry.
func (p *packageRun) sweepsOf(e accepted.Entry) []*protocol.SweepFailures {
	hasRead := func(s *protocol.SweepFailures) bool {
		if s.Ordinary {
			return e.Class.IsAcceptedByTest() && (e.Test == testpattern.Top(s.Test) || e.Test == accepted.AllTests)
		}
		return e.Class == finding.OfRun && strings.HasPrefix(e.Signature, s.Test+" ")
	}
	return slices.DeleteFunc(slices.Clone(p.sweeps), func(s *protocol.SweepFailures) bool { return !hasRead(s) })
}

func (p *packageRun) sweepHasMet(e accepted.Entry) bool {
	return slices.ContainsFunc(p.sweepsOf(e), func(s *protocol.SweepFailures) bool { return slices.Contains(s.Met, e.Signature) })
}

// searchHasMet reports whether an entry has covered a failure in a search of the command itself.
func (p *packageRun) searchHasMet(e accepted.Entry) bool {
	isEntry := func(by finding.Excuse) bool { return by.Entry == e.String() }
	isCovered := func(met protocol.Excused) bool { return slices.ContainsFunc(met.By, isEntry) }
	return slices.ContainsFunc(p.outcomes, func(o protocol.Outcome) bool { return slices.ContainsFunc(o.Accepted, isCovered) })
}

// isStaleInSweeps reports whether the test of an entry calls faultline.Run or faultline.Test, and has made its usual runs
// without that failure. An entry for faultline.Run is also stale if its test is gone.
func (r *Request) isStaleInSweeps(e accepted.Entry, p *packageRun) bool {
	if !slices.Contains(p.listing.All, e.Test) {
		return e.Class == finding.OfRun && p.hasAllTests()
	}
	own := p.sweepsOf(e)
	mayHaveIt := func(s *protocol.SweepFailures) bool { return !s.Complete || slices.Contains(s.Met, e.Signature) }
	isUsual := r.looksFor(e.Class) && r.setting("SITES")+r.setting("BUDGET") == "" && !strings.Contains(r.Run+r.Skip, "/")
	return isUsual && len(own) > 0 && !slices.ContainsFunc(own, mayHaveIt) && !p.searchHasMet(e)
}

// withUsualSize returns the request without the settings that make a search longer or shorter. An entry does not say with
// which of them it was accepted, so they keep it from being stale.
func (r *Request) withUsualSize() *Request {
	usual := *r
	usual.Settings = slices.Concat(r.Settings, []string{"FAULTLINE_BUDGET=", "FAULTLINE_SEEDS=", "FAULTLINE_SITES="})
	return &usual
}

// hasLookedFor reports whether a run has searched all tests that an entry can cover, and as usual.
func (r *Request) hasLookedFor(e accepted.Entry, p *packageRun) bool {
	if !r.looksFor(e.Class) || strings.Contains(r.Run+r.Skip, "/") || r.Focus != "" {
		return false
	}
	if !slices.Contains(p.listing.All, e.Test) { // it is for all tests, or any test may have inherited it
		isCut := slices.ContainsFunc(p.outcomes, func(o protocol.Outcome) bool { return o.Cut })
		ranAll := len(p.listing.Selected) == len(p.listing.All) && len(p.withoutOneOutcome()) == 0
		return ranAll && !isCut && p.hasAllTests()
	}
	searched := false
	for _, o := range p.outcomes {
		lacksSearch := o.NotSimulated != "" && e.Class != finding.Native
		if testpattern.Top(o.Test) == e.Test && (o.Cut || lacksSearch) {
			return false
		}
		searched = searched || o.Test == e.Test && o.Status != protocol.Skipped
	}
	return searched
}

// looksFor reports whether a run searches for failures of a class with the usual seeds. Other seeds find other failures.
func (r *Request) looksFor(class finding.Class) bool {
	for _, name := range strings.Fields("SEED SEEDS SEED_LIST BASE_SEED EXPLORE SCHEDULE REPLAY RECHECK SHRINK_DIR SHARD FROM") {
		if r.setting(name) != "" {
			return false
		}
	}
	if r.flagIsOn("short") {
		return false
	}
	switch class {
	case finding.DataRace:
		return r.Race()
	case finding.Native:
		return !r.SimulatedOnly
	case finding.Leak:
		return !r.WarnOnLeaks
	case finding.Timing:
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
