package shrinker

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/run/failure"
)

// hadTime reports whether a schedule that fails in the same way does so for the same reason. A liveness
// check also fails if a healthy system gets too little time, and shrinking makes runs shorter. So the
// schedule must still fail if the check begins as late as in the original run. If more time does not
// help the original run, it must not help this one either.
func (s *Shrinker) hadTime(schedule *fault.Schedule) bool {
	original := s.Schedule
	if s.Failure.Kind != failure.KindLiveness || original.Quiet == 0 {
		return true
	}
	if s.patience == 0 {
		s.patience = original.Quiet
		if s.failsLater(original, original.Duration) {
			s.patience = original.Duration
		}
	}
	return schedule.Quiet >= s.patience || s.failsLater(schedule, s.patience)
}

// failsLater reports whether a schedule fails in the same way if its faults end as they do, but its quiet
// phase begins later.
func (s *Shrinker) failsLater(schedule *fault.Schedule, quiet time.Duration) bool {
	later := *schedule
	later.Quiet, later.Duration, later.Expect = quiet, schedule.Duration+quiet-schedule.Quiet, nil
	later.Faults = slices.Clone(schedule.Faults)
	for i := range later.Faults {
		f := &later.Faults[i]
		if info, _ := f.Kind.Info(); !info.Instant && f.At < schedule.Quiet && (f.For == 0 || f.At+f.For > schedule.Quiet) {
			f.For = schedule.Quiet - f.At
		}
	}
	f := s.execute(&later, RunOptions{}).Failure
	return f != nil && s.same(f)
}
