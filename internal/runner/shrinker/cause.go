package shrinker

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// keepsCause reports whether a candidate that fails with f, in the same way as the original run, also
// fails for the same reason. A check fails in a healthy system too if shrinking has taken away the time
// or the operations that the system needs. One rule finds that for every check: what was taken away
// must not be what makes the run fail. Two runs test the rule.
//
//   - The candidate without its faults must pass, if the run that it comes from passed without them.
//   - The candidate must still fail when it gets its time back.
//
// The search for a summary needs neither run if the failure is a wrong response. Its runner compares the fates.
func (s *Shrinker) keepsCause(candidate *fault.Schedule, f *kernel.Failure) bool {
	if s.hasSummary() && s.given.violated != 0 {
		return true
	}
	origin, known := s.origins[candidate.Seed]
	if candidate.Seed == s.Schedule.Seed {
		origin, known = s.Schedule, true
	}
	if !known { // a restart has drawn a run of its own, from which only time was taken
		origin = candidate
	}
	shorter := candidate.Duration < s.Schedule.Duration
	needsFaults := !s.failsCalm(origin)
	if needsFaults && s.failsCalm(candidate) {
		return false
	}
	if shorter && (!known || !failsMidRun(candidate, f)) {
		longer := s.execute(s.withTimeBack(candidate), RunOptions{}).Failure
		// Without a run that passes, only the message tells unfinished work from the bug.
		if !s.same(longer) || !needsFaults && f.Kind == failure.KindFinal && longer.Message != f.Message {
			return false
		}
	}
	s.origins[candidate.Seed] = origin
	return true
}

// failsMidRun reports whether a run fails before its faults are over. The time after that changes nothing.
func failsMidRun(schedule *fault.Schedule, f *kernel.Failure) bool {
	return inRun(f) && f.Time.Sub(0) < runShapeOf(schedule).faultsEnd()
}

// failsCalm reports whether a failing schedule fails in the same way without its faults and disturbances.
// Candidates that differ only in those share one run.
func (s *Shrinker) failsCalm(schedule *fault.Schedule) bool {
	if !slices.ContainsFunc(itemsOf(schedule), item.disturbs) {
		return true // it is the run that has failed
	}
	calm := calmed(schedule)
	key := string(calm.Encode())
	if _, known := s.calm[key]; !known {
		s.calm[key] = s.same(s.execute(calm, RunOptions{Until: s.lastChance(calm)}).Failure)
	}
	return s.calm[key]
}

// calmed returns a schedule without its faults and disturbances.
func calmed(schedule *fault.Schedule) *fault.Schedule {
	return scheduleOf(schedule, slices.DeleteFunc(itemsOf(schedule), item.disturbs))
}

// disturbs reports whether an item is a fault or a random disturbance, such as a lost message or a stall.
// The other items say what the test does: its setup, its operations and the shape of its run.
func (e item) disturbs() bool {
	if e.choice == nil {
		return e.fault != nil
	}
	return !e.isOperation() && e.choice.Point != choice.Start && !choice.OfSetup(*e.choice)
}

// withTimeBack returns a schedule whose run is as long as the original run, and whose faults end as they do.
// A final check gets the time at the end. Other checks count from the quiet phase, which so begins later.
func (s *Shrinker) withTimeBack(schedule *fault.Schedule) *fault.Schedule {
	longer := *schedule
	longer.Duration, longer.Expect = s.Schedule.Duration, nil
	if schedule.Quiet > 0 && s.Failure.Kind == failure.KindFinal {
		return &longer
	}
	if schedule.Quiet > 0 {
		longer.Quiet += longer.Duration - schedule.Duration
	}
	longer.Faults = s.firedFaults(schedule)
	for i := range longer.Faults {
		f := &longer.Faults[i]
		info, _ := f.Kind.Info()
		if endsAtQuiet := f.At < schedule.Quiet && (f.For == 0 || f.At+f.For > schedule.Quiet); endsAtQuiet && !info.Instant && !f.IsOutsideCore() {
			f.For = schedule.Quiet - f.At
		}
	}
	return &longer
}

// firedFaults returns a copy of the faults of a schedule, without those that have waited for their
// trigger in vain. They must not get it in a longer run.
func (s *Shrinker) firedFaults(schedule *fault.Schedule) []fault.Fault {
	if slices.ContainsFunc(schedule.Faults, func(f fault.Fault) bool { return f.When != (fault.Trigger{}) }) {
		if x := s.execute(schedule, RunOptions{Full: true}); x.System != nil {
			return variant.Without(x.System.Schedule()).Faults
		}
	}
	return slices.Clone(schedule.Faults)
}
