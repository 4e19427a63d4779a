package driver

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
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
	case s.IsTimed() && s.IsEndless():
		return fmt.Sprintf("faultline: only %v of %sFOR=%v could be used, for %d runs: %s, or lower %[2]sFOR",
			time.Since(s.start).Round(time.Second), env.Prefix, s.Env.SweepTime, s.runs, near)
	case r.Kind == search.Random && !s.HasDefaultSeeds:
		return fmt.Sprintf("faultline: only %d of %s were run: %s, or lower %sSEEDS",
			r.Index, human.Plural(s.jobs.seeds, "seed"), near, env.Prefix)
	case r.Kind == search.Given || s.Env.OnlySites():
		return fmt.Sprintf("faultline: the search is unfinished after %s: %s", human.Plural(s.runs, "run"), near)
	}
	return fmt.Sprintf("faultline: the search is unfinished after %s: %s, or lower %sBUDGET",
		human.Plural(s.runs, "run"), near, env.Prefix)
}

// checkDurationFits reports that the time that FAULTLINE_FOR gives is over after the deadline
// of go test, so that the sweep could not end well.
func (p *planner) checkDurationFits() error {
	if !p.IsTimed() || !p.IsEndless() || p.deadline.IsZero() || time.Now().Add(p.Env.SweepTime).Before(p.deadline) {
		return nil
	}
	return fmt.Errorf("faultline: %sFOR=%v does not fit before the test's deadline: runs must be over in %v; raise go test -timeout (it is 10m by default and 0 lifts it), or lower %[1]sFOR",
		env.Prefix, p.Env.SweepTime, time.Until(p.deadline).Round(time.Second))
}

// logSeedCount says how far a sweep of a given time has come, as the numbers that
// make the same sweep again.
func (s *Sweep) logSeedCount() {
	s.T.Helper()
	n := s.Summary.Runs - s.Summary.Pins
	if !s.IsTimed() || n < 1 {
		return
	}
	first, every, _ := s.Env.Share(env.MaxSeeds)
	s.T.Logf("faultline: %s in %v (%sFOR=%v); %[3]sSEEDS=%[5]d runs the same ones", human.Plural(n, "seed"),
		time.Since(s.start).Round(10*time.Millisecond), env.Prefix, s.Env.SweepTime, first+(n-1)*every+1)
}

// progressEvery is the least real time between two lines about progress.
const progressEvery = 2 * time.Second
