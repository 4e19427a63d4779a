package driver

import (
	"testing"

	"github.com/hmdsefi/faultline/fault"
)

// failsAgain repeats the enumerated schedule that has ended the previous sweep, because its known failure can hide another.
// The reduced search moves on with each run, so it does not propose that schedule again.
func (s *Sweep) failsAgain() bool {
	s.T.Helper()
	if s.search.lastFailed == nil {
		return false
	}
	if s.Repeat(s.search.lastFailed); s.reports == 0 {
		s.search.lastFailed = nil
	}
	return s.search.lastFailed != nil
}

// suspend leaves a failed run to the next sweep, see [Search.IsResumed].
func (l *loop) suspend(a *attempt) {
	l.plan.Retry(a.outcome)
	if a.job.search {
		l.search.lastFailed = a.job.replay
	}
}

// Repeat runs an enumerated schedule outside of the plan, and reports its failure.
func (s *Sweep) Repeat(schedule *fault.Schedule) {
	s.T.Helper()
	a := &attempt{job: enumeratedJob(schedule)}
	a.recipe = s.recipe(a.job)
	a.run = s.runner.try(s.T, a.recipe)
	if !a.passed() {
		s.T.Run(a.job.name, func(t *testing.T) { s.finish(t, a) })
	}
}

// CanRepeat reports whether this process can make further runs, or another sweep.
func (s *Sweep) CanRepeat() bool { return s.runner.reasonToStop() == "" && !s.late && !s.gaveUp }
