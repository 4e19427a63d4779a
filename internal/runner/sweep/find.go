package sweep

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// finder looks for a run that fails one check.
type finder struct {
	*Sweep
	check  string
	seen   map[string]bool
	others strings.Builder // the first failure of each other check
}

// Find returns the first seed that fails a check. If there is none, it searches the call sites and returns the seed of
// that search. It fails the test if no run fails the check. If the system cannot run on this machine, Find returns why.
func (s *Sweep) Find(check string) (seed uint64, unavailable *run.SkipError) {
	s.t.Helper()
	defer run.RelaxGC()()
	f := &finder{Sweep: s, check: check, seen: map[string]bool{}}
	tried, hasSites := human.Plural(s.jobs.len(), "seed"), false
	for i := range s.jobs.len() {
		if s.outOfTime() {
			s.t.Fatal(s.deadlineMessage(i))
		}
		j, began := s.findFaults(s.t, s.jobs.at(i)), time.Now()
		x := s.try(s.t, s.recipe(j), false)
		s.summary.Longest = max(s.summary.Longest, time.Since(began))
		if skip := skipErrorOf(x); skip != nil {
			return 0, skip
		}
		if f.isWanted(j, x, fmt.Sprintf("at number %d of %s", i+1, tried)) {
			return j.run.Seed, nil
		}
		hasSites = hasSites || x.System.HasSites()
	}
	if hasSites && s.env.Sites != env.SitesOff && s.seeds() >= defaultLeast {
		found := false
		search := s.newSiteSearch(func(_ *testing.T, a *attempt) bool {
			found = f.isWanted(a.job, a.run, "in the search of call sites")
			return !found
		})
		if search.run(s.t); found {
			return search.seed, nil
		}
		tried += " and " + human.Plural(search.coverage.Runs(), "run") + " with faults at call sites"
	}
	s.t.Fatalf("faultline: %q fails in none of %s%s", check, tried, &f.others)
	return 0, nil
}

// isWanted reports whether a run has failed the check, and logs that. It ends the test if no other run can follow.
func (f *finder) isWanted(j job, x *run.Result, where string) bool {
	f.t.Helper()
	failure := x.Failure
	switch {
	case x.SetupErr != nil:
		f.t.Fatal(x.SetupErr)
	case failure == nil:
		return false
	case failure.Check == f.check:
		f.t.Logf("faultline: %q fails %s: %s\n\treplay: %s", f.check, where, failure.Message, f.replayCommand(j))
		return true
	case !f.seen[failure.Check]:
		if isRace(failure) {
			f.ReportRace(failure)
		}
		f.seen[failure.Check] = true
		fmt.Fprintf(&f.others, "\n\t%q fails: %s\n\t\treplay: %s", failure.Check, failure.Message, f.replayCommand(j))
	}
	if x.TimeoutReason != "" { // its goroutine is still there
		f.t.Fatalf("faultline: %q has not failed before a run hung:%s", f.check, &f.others)
	}
	return false
}
