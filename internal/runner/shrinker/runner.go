package shrinker

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// longestHang is how many events a hang may have that is shrunk. Its shrunk run is recorded to the end.
const longestHang = 500_000

// Shrinkable reports whether a failure depends on a schedule that can be reduced.
func Shrinkable(x *run.Result, f *kernel.Failure) bool {
	switch f.Kind {
	case failure.KindDeterminism, failure.KindError, failure.KindTimeout,
		simgo.KindLoop: // each run of which takes seconds of real time
		return false
	case failure.KindStartup:
		if x.IsFinal { // it needs no fault and no special order
			return false
		}
	case failure.KindLimit:
		if !failure.IsHang(f) || f.Event > longestHang {
			return false
		}
	}
	if x.System == nil || x.IsBaseline || f.Check == failure.SetupCheck {
		return false
	}
	schedule := x.System.Schedule()
	isSoak := slices.ContainsFunc(schedule.Choices, choice.OfSoak) // such a run is long, and its clients cause its faults
	return wording.Count(schedule).Total() > 0 && !isSoak
}

// NewRunner returns a Runner that runs schedules as variations of base. It calls prepare with the
// seed before each run.
func NewRunner(execute run.Executor, base run.Config, prepare func(seed uint64), deadline time.Time) Runner {
	base.Measure, base.Goroutines, base.Limit, base.Silent = false, false, 0, true
	base.Scripted = nil // a candidate has only the faults of its schedule
	return func(s *fault.Schedule, o RunOptions) *run.Result {
		c := base
		c.Replay, c.Seed, c.Level = s, s.Seed, kernel.LevelHash
		if o.Full {
			c.Level = kernel.LevelFull
		}
		c.Contents, c.FaultsOnly, c.Reseed, c.Until = o.Contents, o.FaultsOnly, o.Reseed, o.Until
		c.Patience = max(o.Patience, 0)
		c.Follow = o.Follow
		prepare(c.Seed)
		return execute(c, deadline)
	}
}
