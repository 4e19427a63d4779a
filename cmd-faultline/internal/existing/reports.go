package existing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
)

// packageRun is what the test binary of a package has reported.
type packageRun struct {
	testPackage
	listing  *protocol.Listing // nil if it has reported nothing
	outcomes []protocol.Outcome
	sweeps   []*protocol.SweepFailures
	inputs   []string // the files that list what its processes have read
}

// collect sorts reports by package.
func collect(packages []testPackage, reports []protocol.Report) []*packageRun {
	var runs []*packageRun
	byPath := map[string]*packageRun{}
	for _, p := range packages {
		byPath[p.ImportPath] = &packageRun{testPackage: p}
		runs = append(runs, byPath[p.ImportPath])
	}
	for _, r := range reports {
		switch p := byPath[r.Package]; {
		case p == nil:
		case r.Listing != nil:
			p.listing = r.Listing
		case r.Sweep != nil:
			p.sweeps = append(p.sweeps, r.Sweep)
		case r.Inputs != "":
			p.inputs = append(p.inputs, r.Inputs)
		case r.Outcome != nil:
			r.Outcome.Package = r.Package
			p.outcomes = append(p.outcomes, *r.Outcome)
		}
	}
	slices.SortFunc(runs, func(a, b *packageRun) int { return cmp.Compare(a.ImportPath, b.ImportPath) })
	return runs
}

// withSweeps returns the outcomes, with what the calls of faultline.Run and the scenarios have reported. Such a test counts
// once, because its subtests are only its runs.
func (p *packageRun) withSweeps() (outcomes []protocol.Outcome) {
	for _, o := range p.outcomes {
		isOwn, isRun := false, false
		for _, s := range p.sweeps {
			if s.Test == o.Test && !s.Ordinary {
				o.Warnings, o.OwnAccepted, isOwn = slices.Concat(o.Warnings, s.Warnings), len(s.Met)+len(s.New), true
				o.Covered, o.Review = s.Covered, s.Review
			}
			isRun = isRun || !s.Ordinary && testpattern.Contains(s.Test, o.Test)
		}
		if isOwn || !isRun || len(o.Findings) > 0 || !o.HasSimulatedItself() {
			outcomes = append(outcomes, o)
		}
	}
	return outcomes
}

// checkComplete is the safety net against a silent pass: each test that a binary has, and that the flags select,
// must have exactly one outcome.
func (r *Result) checkComplete(request *Request, runs []*packageRun) {
	if r.Failed && request.flagIsOn("failfast") {
		return
	}
	for _, p := range runs {
		if p.listing == nil && p.hasTests() && !r.Failed { // otherwise go test has said why, such as that it does not build
			r.Missing = append(r.Missing, fmt.Sprintf("the tests of %s have run without the simulation, or not at all", p.ImportPath))
		}
		if p.listing != nil {
			r.Missing = append(r.Missing, p.withoutOneOutcome()...)
		}
	}
	if request.Focus != "" && !r.Failed && !r.hasRun(request.Focus) {
		r.Missing = append(r.Missing, fmt.Sprintf("--focus names %s, which has not run; give the full name of a test that -run and -skip select", request.Focus))
	}
	r.Failed = r.Failed || len(r.Missing) > 0
}

// hasRun reports whether a test of that name has passed or failed in any package.
func (r *Result) hasRun(test string) bool {
	return slices.ContainsFunc(r.Outcomes, func(o protocol.Outcome) bool { return o.Test == test && o.Status != protocol.Skipped })
}

// withoutOneOutcome describes the selected functions that have too few or too many outcomes.
func (p *packageRun) withoutOneOutcome() (wrong []string) {
	want, got := map[string]int{}, map[string]int{}
	for _, name := range p.listing.Selected {
		want[name]++
	}
	for _, o := range p.outcomes {
		if !strings.Contains(o.Test, "/") {
			got[o.Test]++
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(p.listing.All))) {
		switch {
		case got[name] < want[name]:
			wrong = append(wrong, fmt.Sprintf("%s %s has no outcome", p.ImportPath, name))
		case got[name] > want[name]:
			wrong = append(wrong, fmt.Sprintf("%s %s has %d outcomes, want %d", p.ImportPath, name, got[name], want[name]))
		}
	}
	return wrong
}
