package suite

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// An entry whose test no longer exists may belong to a test that was renamed. So it is lent to all tests that could
// be its heir, and the first test that has the failure inherits it. For any further test the failure is new.

// acceptedFailures are the entries of one package.
type acceptedFailures struct {
	byTest  map[string][]accepted.Entry
	orphans []accepted.Entry  // their test function no longer exists
	heirs   map[string]string // the test that has inherited an entry, by the line of the entry
}

// read reads the entries of the package under test. functions are those of the binary.
func (a *acceptedFailures) read(own string, functions []string) error {
	a.byTest, a.heirs = map[string][]accepted.Entry{}, map[string]string{}
	module, dir := gotest.Directories()
	file, err := accepted.Read(module)
	if err != nil || len(file.Entries) == 0 {
		return err
	}
	declared, err := accepted.DeclaredTests(dir)
	if err != nil {
		return err
	}
	for _, e := range file.Entries {
		switch {
		case e.Package != own:
		case declared[e.Test] || e.Test == accepted.AllTests || slices.Contains(functions, e.Test):
			a.byTest[e.Test] = append(a.byTest[e.Test], e)
		default:
			a.orphans = append(a.orphans, e)
		}
	}
	return nil
}

// excusesOf returns the excuses of a test function.
func (a *acceptedFailures) excusesOf(function string) (excuses []finding.Excuse) {
	for _, e := range slices.Concat(a.byTest[accepted.AllTests], a.byTest[function]) {
		excuses = append(excuses, e.Excuse())
	}
	for _, e := range a.orphans {
		excuses = append(excuses, lent(e.Excuse(), e.Test, function))
	}
	return excuses
}

func lent(e finding.Excuse, from, to string) finding.Excuse {
	e.Signature, e.Heir = finding.Renamed(e.Signature, from, to), to
	return e
}

// excusesBelow returns the excuses of a subtest. siblings are all subtests that its parent has run.
func (c *coordinator) excusesBelow(parent *node, subtest string, siblings []protocol.Subtest) []finding.Excuse {
	excuses := slices.Clone(parent.search.Excuses)
	if strings.Contains(c.suite.Run+c.suite.Skip, "/") || testing.Short() { // a subtest that has not run may still exist
		return excuses
	}
	for i, e := range excuses {
		failed := finding.FailedTest(e.Signature)
		below, isBelow := strings.CutPrefix(failed, parent.name()+"/")
		exists := func(s protocol.Subtest) bool { return testpattern.Contains(s.Name, failed) }
		if isBelow && e.Entry != "" && !slices.ContainsFunc(siblings, exists) {
			excuses[i] = lent(e, parent.name()+"/"+testpattern.Top(below), subtest)
		}
	}
	return excuses
}

// settleHeirs lets a node inherit the entries that it needs. It must be called in the order of the tests.
func (c *coordinator) settleHeirs(n *node) {
	var kept []protocol.Excused
	for _, met := range n.result.Accepted {
		heir := c.accepted.heirs[met.By[0].Entry]
		if met.By = c.accepted.claim(met.By); len(met.By) > 0 {
			kept = append(kept, met)
			continue
		}
		n.result.Findings = append(n.result.Findings, met.Finding)
		n.output += fmt.Sprintf("faultline: %s: %s\n", met.Class, met.Headline)
		n.output += fmt.Sprintf("this failure is accepted for one test that no longer exists, and %s has taken its place; "+
			"to see the whole report, correct the test's name in %s\n", heir, accepted.FileName)
		if !c.suite.Accept {
			n.result.Status = protocol.Failed
		}
	}
	n.result.Accepted = kept
}

// claim returns the excuses that a test may use: its own excuses, or else one that no other test has inherited.
func (a *acceptedFailures) claim(excuses []finding.Excuse) []finding.Excuse {
	if own := slices.DeleteFunc(slices.Clone(excuses), func(e finding.Excuse) bool { return e.Heir != "" }); len(own) > 0 {
		return own
	}
	for _, e := range excuses {
		if heir, isTaken := a.heirs[e.Entry]; !isTaken || heir == e.Heir {
			a.heirs[e.Entry] = e.Heir
			return []finding.Excuse{e}
		}
	}
	return nil
}

// confirm marks the excuses that cover a reported failure after all. It reports whether there are any.
func confirm(excuses []finding.Excuse, found finding.Finding) (confirmed bool) {
	for i, e := range excuses {
		if !e.Confirmed && finding.Covers(e, found) {
			excuses[i].Confirmed, confirmed = true, true
		}
	}
	return confirmed
}

// accepts reports whether --accept records all of these failures.
func (c *coordinator) accepts(findings []finding.Finding) bool {
	takesAll := c.suite.Accept && len(c.suite.Findings) == 0
	return takesAll && !slices.ContainsFunc(findings, func(f finding.Finding) bool { return f.Indistinct != "" })
}

// excusesFor returns the excuses with which the search of a parent gets past the failures of a subtest.
func excusesFor(subtest *node) (excuses []finding.Excuse) {
	failures := slices.Concat(subtest.result.Findings, subtest.result.Fragile, subtest.old)
	for _, met := range subtest.result.Accepted {
		failures = append(failures, met.Finding)
	}
	for _, f := range failures {
		excuses = append(excuses, f.Excuse())
	}
	return excuses
}
