package driver

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// finder looks for a run that fails one check.
type finder struct {
	*Sweep
	check  string
	seen   map[string]bool
	others strings.Builder // the first failure of each other check
}

// Find returns the first seed that fails a check. If there is none, it goes on with the systematic searches, and returns
// the seed of the run that fails. It fails the test if no run fails the check. If the system cannot run on this machine, Find returns why.
func (s *Sweep) Find(check string) (seed uint64, unavailable *run.SkipError) {
	s.T.Helper()
	defer run.RelaxGC()()
	f := &finder{Sweep: s, check: check, seen: map[string]bool{}}
	tried := human.Plural(s.jobs.len(), "seed")
	s.onlyFinds = true
	l := s.newLoop()
	found := l.find(s.T, func(r *search.Run, a *attempt) bool {
		s.T.Helper()
		where := fmt.Sprintf("at number %d of %s", s.runs, tried)
		if r.Search != nil {
			where = "in the search of " + r.Search.Name
		}
		return skipErrorOf(a.run) != nil || f.isWanted(a.job, a.run, where)
	})
	switch {
	case found != nil:
		return found.job.run.Seed, skipErrorOf(found.run)
	case s.late:
		s.T.FailNow()
	}
	for _, a := range l.plan.Claim().Accounts {
		tried += " and " + human.Plural(a.Runs, "run") + " in the search of " + a.Search
	}
	s.T.Fatalf("faultline: %q fails in none of %s%s", check, tried, &f.others)
	return 0, nil
}

// isWanted reports whether a run has failed the check, and logs that. It ends the test if no other run can follow.
func (f *finder) isWanted(j job, x *run.Result, where string) bool {
	f.T.Helper()
	failure := x.Failure
	switch {
	case x.SetupErr != nil:
		f.T.Fatal(x.SetupErr)
	case failure == nil:
		return false
	case failure.Check == f.check:
		f.T.Logf("faultline: %q fails %s: %s\n\treplay: %s", f.check, where, actions.Defuse(failure.Message), f.replayCommand(j))
		return true
	case !f.seen[failure.Check]:
		f.ReportRace(failure)
		f.seen[failure.Check] = true
		fmt.Fprintf(&f.others, "\n\t%q fails: %s\n\t\treplay: %s", failure.Check, actions.Defuse(failure.Message), f.replayCommand(j))
	}
	if x.TimeoutReason != "" { // its goroutine is still there
		f.T.Fatalf("faultline: %q has not failed before a run hung:%s", f.check, &f.others)
	}
	return false
}
