package sweep

import (
	"fmt"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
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

// deadlineMessage says that the deadline has come after n jobs.
func (s *Sweep) deadlineMessage(n int) string {
	if s.endless() {
		return fmt.Sprintf("faultline: only %v of %sFOR=%v could be used, for %d runs: the test's deadline is near; raise go test -timeout, or lower %[2]sFOR",
			time.Since(s.start).Round(time.Second), env.Prefix, s.env.SweepTime, n)
	}
	return fmt.Sprintf("faultline: only %d of %s were run: the test's deadline is near; raise go test -timeout, or lower %sSEEDS", n, human.Plural(s.jobs.len(), "seed"), env.Prefix)
}

// checkDurationFits reports that the time that FAULTLINE_FOR gives is over after the deadline
// of go test, so that the sweep could not end well.
func (s *Sweep) checkDurationFits() error {
	if !s.endless() || s.deadline.IsZero() || time.Now().Add(s.env.SweepTime).Before(s.deadline) {
		return nil
	}
	return fmt.Errorf("faultline: %sFOR=%v does not fit before the test's deadline: runs must be over in %v; raise go test -timeout (it is 10m by default and 0 lifts it), or lower %[1]sFOR",
		env.Prefix, s.env.SweepTime, time.Until(s.deadline).Round(time.Second))
}

// timeIsUp reports whether the time for the sweep is over before job i. Pins are not counted
// as seeds.
func (s *Sweep) timeIsUp(i int) bool {
	switch seeds := i - len(s.jobs.first); {
	case s.timed():
		return seeds >= 1 && time.Since(s.start) >= s.env.SweepTime
	case s.byDefault && s.budget != nil:
		return s.budgetIsUsed(seeds)
	case s.byDefault:
		return seeds >= defaultLeast && s.summary.Work >= defaultWork
	}
	return false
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

// howToRunMore says, after a sweep whose size nobody has chosen, how far it came and how to
// choose.
func (s *Sweep) howToRunMore() string {
	n := s.summary.Runs - s.summary.Pins
	if !s.byDefault || s.t.Failed() || n < defaultLeast || s.budget != nil {
		return ""
	}
	stopped := ""
	if all := s.jobs.seeds; n < all {
		stopped = fmt.Sprintf("the default amount of work is done after %d of %d seeds; ", n, all)
	}
	return fmt.Sprintf("\n\t%s%sSEEDS=%d or %[2]sFOR=10m runs more", stopped, env.Prefix, 10*DefaultSeeds)
}

// reasonToStop says why no seed can run after one that has failed. It returns "" if one can.
func (s *Sweep) reasonToStop() string {
	switch {
	case s.leakedGoroutine:
		return "a goroutine of the run that hung is still running"
	case s.failureMasked:
		return "the test has already failed, so further t.Error calls cannot be detected; return an error from a check instead"
	}
	return ""
}

// outOfTime reports whether the next seed may not end before the deadline.
func (s *Sweep) outOfTime() bool {
	return !s.deadline.IsZero() && time.Now().Add(2*s.summary.Longest).After(s.deadline)
}

// timed reports whether FAULTLINE_FOR gives the sweep a time.
func (s *Sweep) timed() bool { return s.env.SweepTime > 0 && s.env.ShrinkDir == "" }

// endless reports whether nothing but that time ends it.
func (s *Sweep) endless() bool { return s.timed() && s.env.Seeds == 0 }
