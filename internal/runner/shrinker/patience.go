package shrinker

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
)

// hadTime reports whether a schedule that fails in the same way does so for the same reason. A liveness
// check or a final check also fails if a healthy system gets too little time, and shrinking makes runs
// shorter. So if more time does not help the original run, it must not help this one either.
func (s *Shrinker) hadTime(schedule *fault.Schedule) bool {
	original := s.Schedule
	switch kind := s.Failure.Kind; {
	case original.Quiet == 0:
	case kind == failure.KindLiveness:
		quiet := original.Quiet // the check must not begin earlier in any case
		if s.persists(func() bool { return s.failsLater(original, original.Duration) }) {
			quiet = original.Duration
		}
		return schedule.Quiet >= quiet || s.failsLater(schedule, quiet)
	case kind == failure.KindFinal && schedule.Duration < original.Duration && worksInQuietPhase(schedule):
		return !s.persists(func() bool { return s.failsLonger(original) }) || s.failsLonger(schedule)
	}
	return true
}

// persists reports whether the original run also fails with more time. It calls test only once.
func (s *Shrinker) persists(test func() bool) bool {
	if s.persistent == nil {
		s.persistent = new(test())
	}
	return *s.persistent
}

// worksInQuietPhase reports whether a schedule lists an operation after its faults have ended.
func worksInQuietPhase(schedule *fault.Schedule) bool {
	return slices.ContainsFunc(itemsOf(schedule), func(e item) bool { return e.isOperation() && e.time().Sub(0) > schedule.Quiet })
}

// failsLonger reports whether a schedule fails in the same way if its quiet phase is twice as long.
func (s *Shrinker) failsLonger(schedule *fault.Schedule) bool {
	longer := *schedule
	longer.Duration += schedule.Duration - schedule.Quiet
	return s.fails(&longer)
}

// failsLater reports whether a schedule fails in the same way if its faults end as they do, but its quiet
// phase begins later.
func (s *Shrinker) failsLater(schedule *fault.Schedule, quiet time.Duration) bool {
	later := *schedule
	later.Quiet, later.Duration = quiet, schedule.Duration+quiet-schedule.Quiet
	later.Faults = slices.Clone(schedule.Faults)
	if slices.ContainsFunc(later.Faults, func(f fault.Fault) bool { return f.When != (fault.Trigger{}) }) {
		// A fault that has waited for its trigger in vain must not get it now.
		if x := s.execute(schedule, RunOptions{Full: true}); x.System != nil {
			later.Faults = slices.DeleteFunc(x.System.Schedule().Faults, func(f fault.Fault) bool { return f.Outcome != fault.Fired })
		}
	}
	for i := range later.Faults {
		f := &later.Faults[i]
		if info, _ := f.Kind.Info(); !info.Instant && f.At < schedule.Quiet && (f.For == 0 || f.At+f.For > schedule.Quiet) {
			f.For = schedule.Quiet - f.At
		}
	}
	return s.fails(&later)
}

func (s *Shrinker) fails(schedule *fault.Schedule) bool {
	schedule.Expect = nil
	return s.same(s.execute(schedule, RunOptions{}).Failure)
}
