package postmortem

import (
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// keepingCause returns a runner for which a run fails like f only if it also has a cause, which may be nil. One check fails in the same
// words for many bugs, and shrinking must not slip from one bug to another. The runner follows the values of each such run.
func keepingCause(runner shrinker.Runner, f *kernel.Failure, cause *finding.WorkloadCause) shrinker.Runner {
	if cause == nil {
		return runner
	}
	return func(s *fault.Schedule, o shrinker.RunOptions) *run.Result {
		x := runner(s, o)
		if o.IsHasty || !failure.Same(x.Failure, f) {
			return x
		}
		if follow(runner, s, o, x); x.FateWith(*cause) == nil {
			other := *x.Failure
			other.Check += ", for another cause"
			x.Failure = &other
		}
		return x
	}
}

// follow gives its fates to a run that a runner has made.
func follow(runner shrinker.Runner, s *fault.Schedule, o shrinker.RunOptions, x *run.Result) {
	variant.Follow(func(c run.Config) *run.Result {
		o.Follow, o.Patience, o.Full, o.Contents = c.Follow, c.Patience, c.Level == kernel.LevelFull, false
		return runner(s, o)
	}, run.Config{}, x)
}

// causesToResume returns the causes of a recorded run, first those that its shrunk schedule has kept. small may be nil.
func causesToResume(c Case, full *run.Result, small *fault.Schedule) []finding.WorkloadCause {
	shrunk := full
	if small != nil && len(full.Fates) > 0 {
		runner := c.Runner.ForShrinker(c.Config)
		shrunk = runner(small, shrinker.RunOptions{})
		follow(runner, small, shrinker.RunOptions{}, shrunk)
	}
	var kept, removed []finding.WorkloadCause
	for _, f := range run.SimplestFirst(run.OneForEachCause(full.Fates), full.Failure) {
		if shrunk.FateWith(f.Cause) != nil {
			kept = append(kept, f.Cause)
		} else {
			removed = append(removed, f.Cause)
		}
	}
	return append(kept, removed...)
}
