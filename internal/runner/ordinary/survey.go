package ordinary

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// A survey finds the subtests of an existing test by running it with the default schedule. It decides which of
// them get a search of their own. A subtest that passes without any goroutine has nothing to search, so it stays
// with its parent. That keeps a large table of plain cases in one process.

// survey notes the subtests in the result. It reports whether any of them gets a search of its own. x is a run
// of the default schedule.
func (e *existingTest) survey(x *Result) (split bool) {
	e.T.Helper()
	seen := e.findSubtests(x)
	if len(seen) == 0 {
		return false
	}
	e.result.Attrs = seen[0].Attrs
	e.checkPins(x, seen)
	children := directChildren(seen)
	for _, child := range children {
		family := slices.DeleteFunc(slices.Clone(seen), func(s *unit.Subtest) bool { return !testpattern.Contains(child.Name, s.Name) })
		if child.Searched = e.needsOwnSearch(child, family); child.Searched {
			family, e.result.Split = []*unit.Subtest{child}, true
		}
		child.Apart = !child.Parallel && child.Company <= children[0].Company
		for _, s := range family {
			e.result.Subtests = append(e.result.Subtests, s.Subtest)
		}
	}
	return e.result.Split
}

// findSubtests returns the test and all of its subtests. A subtest that ends the run, such as with a panic,
// hides those after it. So the test runs again without that subtest.
func (e *existingTest) findSubtests(x *Result) []*unit.Subtest {
	scope := e.Test.Scope
	defer func() { e.Test.Scope = scope }()
	e.result.Without = slices.Clone(e.search.Without)
	seen := slices.Clone(x.Test.Subtests())
	for x.Failure != nil && len(seen) > 1 {
		e.result.Suspect = cmp.Or(e.result.Suspect, e.suspectOf(x))
		culprits := endedTheRun(x.Test)
		if len(culprits) == 0 {
			break
		}
		e.result.Without = append(e.result.Without, culprits...)
		e.Test.Scope.Without = slices.Concat(e.Test.Scope.Without, culprits)
		if x = e.runDefault(); x.Hangs {
			break
		}
		for _, s := range x.Test.Subtests() {
			if i := slices.IndexFunc(seen, func(old *unit.Subtest) bool { return old.Name == s.Name }); i < 0 {
				seen = append(seen, s)
			} else if seen[i].Status == "" {
				seen[i] = s
			}
		}
	}
	return seen
}

// endedTheRun returns the subtests that were running when a run failed. If possible it names only one.
func endedTheRun(u *unit.Test) []string {
	var failed, sequential, parallel []string
	for _, s := range directChildren(u.Subtests()) {
		switch {
		case s.Status != "":
		case u.HasFailed(s.Name):
			failed = append(failed, s.Name)
		case s.Parallel:
			parallel = append(parallel, s.Name)
		default:
			sequential = append(sequential, s.Name)
		}
	}
	for _, names := range [][]string{failed, sequential} {
		if len(names) > 0 {
			return names
		}
	}
	return parallel
}

// directChildren returns the subtests of a list that are below no other subtest. The list begins with their parent.
func directChildren(seen []*unit.Subtest) (children []*unit.Subtest) {
	if len(seen) == 0 {
		return nil
	}
	names := map[string]bool{}
	for _, s := range seen[1:] {
		names[s.Name] = true
	}
	for _, s := range seen[1:] {
		nested := false
		for i := range len(s.Name) {
			nested = nested || s.Name[i] == '/' && names[s.Name[:i]]
		}
		if !nested {
			children = append(children, s)
		}
	}
	return children
}

// needsOwnSearch reports whether a subtest gets a search of its own. family has the subtest and those below it.
func (e *existingTest) needsOwnSearch(child *unit.Subtest, family []*unit.Subtest) bool {
	isConcurrent := child.Goroutines > 0 || child.Company > 0
	isAskedFor := testpattern.Narrows(e.search.Test, e.suite.Run)
	test := gotest.Test{}
	_, test.Dir = gotest.Directories()
	return isConcurrent || isAskedFor || slices.ContainsFunc(family, func(s *unit.Subtest) bool {
		test.Name = s.Name
		return s.Status != protocol.Passed || pins.Has(test)
	})
}

// checkPins fails a test function that has pins of subtests that it does not have. It needs a run in which all of them pass.
func (e *existingTest) checkPins(x *Result, seen []*unit.Subtest) {
	e.T.Helper()
	isWhole := e.search.Test == e.Test.Name && !strings.Contains(e.suite.Run+e.suite.Skip, "/") && !testing.Short()
	if !isWhole || x.Failure != nil || !e.Settings.OwnSeeds() || e.search.HasNamesake {
		return
	}
	var names []string
	for _, s := range seen {
		if names = append(names, s.Name); s.Status != protocol.Passed {
			return
		}
	}
	if lost := pins.Unused(gotest.Find(e.Test.Name), names); len(lost) > 0 {
		e.T.Errorf("faultline: pinned failures are never tested, because there is no subtest of their name; rename the folder to its test's name, or remove it\n\t%s",
			strings.Join(lost, "\n\t"))
	}
}
