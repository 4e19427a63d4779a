package sweep

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// Deadline returns when runs must be given up so that they can still be reported
// before go test kills the process; the zero time if it does not.
func Deadline(t *testing.T) time.Time {
	d, ok := t.Deadline()
	if !ok {
		return time.Time{}
	}
	return d.Add(-min(time.Until(d)/5, 5*time.Second))
}

// LargestRun returns the most work that one run of an existing test may take.
func LargestRun(set *env.Settings) time.Duration { return search.LargestRun(set.Budget) }

// deadlineMessage says that the deadline has come before a run.
func (s *Sweep) deadlineMessage(r *search.Run) string {
	const near = "the test's deadline is near; raise go test -timeout"
	switch {
	case s.timed() && s.isEndless():
		return fmt.Sprintf("faultline: only %v of %sFOR=%v could be used, for %d runs: %s, or lower %[2]sFOR",
			time.Since(s.start).Round(time.Second), env.Prefix, s.env.SweepTime, s.runs, near)
	case r.Kind == search.Random && !s.byDefault:
		return fmt.Sprintf("faultline: only %d of %s were run: %s, or lower %sSEEDS",
			r.Index, human.Plural(s.jobs.seeds, "seed"), near, env.Prefix)
	case r.Kind == search.Given || s.env.OnlySites():
		return fmt.Sprintf("faultline: the search is unfinished after %s: %s", human.Plural(s.runs, "run"), near)
	}
	return fmt.Sprintf("faultline: the search is unfinished after %s: %s, or lower %sBUDGET",
		human.Plural(s.runs, "run"), near, env.Prefix)
}

// checkDurationFits reports that the time that FAULTLINE_FOR gives is over after the deadline
// of go test, so that the sweep could not end well.
func (p *planner) checkDurationFits() error {
	if !p.timed() || !p.isEndless() || p.deadline.IsZero() || time.Now().Add(p.env.SweepTime).Before(p.deadline) {
		return nil
	}
	return fmt.Errorf("faultline: %sFOR=%v does not fit before the test's deadline: runs must be over in %v; raise go test -timeout (it is 10m by default and 0 lifts it), or lower %[1]sFOR",
		env.Prefix, p.env.SweepTime, time.Until(p.deadline).Round(time.Second))
}

// logSeedCount says how far a sweep of a given time has come, as the numbers that
// make the same sweep again.
func (s *Sweep) logSeedCount() {
	s.t.Helper()
	n := s.summary.Runs - s.summary.Pins
	if !s.timed() || n < 1 {
		return
	}
	first, every, _ := s.env.Share(env.MaxSeeds)
	s.t.Logf("faultline: %s in %v (%sFOR=%v); %[3]sSEEDS=%[5]d runs the same ones", human.Plural(n, "seed"),
		time.Since(s.start).Round(10*time.Millisecond), env.Prefix, s.env.SweepTime, first+(n-1)*every+1)
}

// howToFinish says how far the enumerations have come, and how to make the runs that they have left. It may be empty.
func (s *Sweep) howToFinish(c *search.Claim) string {
	advise := func(r search.Remainder, goal string) string {
		if s.timed() || s.env.OnlySites() || s.late {
			return "more time finishes " + goal
		}
		return fmt.Sprintf("%sBUDGET=%s should finish %s", env.Prefix, strings.Replace(r.Budget.String(), "m0s", "m", 1), goal)
	}
	switch {
	case !s.jobs.enumerates, c.Scenario == nil && (c.All.Runs == 0 || s.opt.Scenario != nil):
		return ""
	case c.Scenario == nil:
		return advise(c.All, "the search")
	case c.All.Runs > 0 && s.t.Failed() && gotest.FailsFast():
		return "the search stopped at a failure; remove -failfast to finish it"
	case c.All.Runs > 0 && s.t.Failed() && !s.opt.KeepGoing:
		return "the search stopped at a failure; unset " + env.Prefix + "KEEP_GOING to finish it"
	case c.FirstRound.Runs > 0 && s.test.SelectsSubtests():
		return "the first round is not complete"
	case c.All.Runs > 0 && s.test.SelectsSubtests(): // no budget makes the runs that go test leaves out
		return "the first round is complete"
	case c.FirstRound.Runs > 0:
		return "the first round is not complete; " + advise(c.FirstRound, "it")
	case c.All.Runs > 0:
		return "the first round is complete; " + advise(c.All, "the search")
	}
	return "all rounds are complete"
}

// warnOfFewSeeds says that a scenario has had only a quick look, because a small number of seeds is easily set for
// another reason.
func (s *Sweep) warnOfFewSeeds() {
	if s.opt.Scenario != nil && s.jobs.whole && !s.jobs.enumerates && s.env.From == nil && s.env.Sites != env.SitesOff {
		s.summary.Warn(fmt.Sprintf("no race and no call site was tried, because the test has only %s; give it at least %d, "+
			"and set %sBUDGET for a short search", human.Plural(s.opt.Seeds, "seed"), search.LeastSeeds, env.Prefix))
	}
}

// howToRunMore says how to search longer, after a sweep whose size nobody has chosen.
func (s *Sweep) howToRunMore() string {
	if !s.byDefault || s.isEndless() || !s.env.OwnSeeds() || s.env.OnlySites() || s.t.Failed() || s.summary.Finish != "" {
		return ""
	}
	return fmt.Sprintf("\n\t%sBUDGET=2m searches longer", env.Prefix)
}

// progressEvery is the least real time between two lines about progress.
const progressEvery = 2 * time.Second
