package postmortem

import (
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// keepingCauses returns a runner for which a run fails like f only if it also has some causes. One check fails in the same
// words for many bugs, and shrinking must not slip from one bug to another. The runner follows the values of each such run.
func keepingCauses(runner shrinker.Runner, f *kernel.Failure, causes []finding.WorkloadCause) shrinker.Runner {
	if len(causes) == 0 {
		return runner
	}
	return func(s *fault.Schedule, o shrinker.RunOptions) *run.Result {
		x := runner(s, o)
		if !failure.Same(x.Failure, f) {
			return x
		}
		o.Follow, o.Full, o.Contents = x.Violations, false, false
		x.Fates = runner(s, o).Fates
		if len(x.FatesWith(causes)) < len(causes) {
			other := *x.Failure
			other.Check += ", for another cause"
			x.Failure = &other
		}
		return x
	}
}
