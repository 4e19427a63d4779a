package postmortem

import (
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
)

// keepingCause returns a runner for which a run fails like f only if it also has the cause of a fate. One check fails in the same
// words for many bugs, and shrinking must not slip from one bug to another. The runner follows the values of each such run.
// fate may be nil.
func keepingCause(runner shrinker.Runner, f *kernel.Failure, fate *run.Fate) shrinker.Runner {
	if fate == nil {
		return runner
	}
	isAlike := func(v run.Violation) bool { return v.Workload == fate.Workload && v.Check == fate.Check }
	return func(s *fault.Schedule, o shrinker.RunOptions) *run.Result {
		x := runner(s, o)
		if !shrinker.IsKept(x.Failure, f, fate) {
			return x
		}
		hasCause := slices.ContainsFunc(x.Violations, isAlike)
		if hasCause && !o.IsHasty {
			follow(runner, s, o, x)
			hasCause = x.FateWith(fate.Cause) != nil
		}
		if !hasCause {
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

// causesToResume returns the causes of a recorded run, beginning with the one that its artifact tells first. told may be nil.
func causesToResume(full *run.Result, told *artifact.Fate) (causes []finding.WorkloadCause) {
	if i := slices.IndexFunc(full.Fates, func(f run.Fate) bool { return told != nil && f.Message == told.Message }); i >= 0 {
		causes = append(causes, full.Fates[i].Cause)
	}
	for _, f := range run.SimplestFirst(run.OneForEachCause(full.Fates), full.Failure) {
		if len(causes) == 0 || !causes[0].Is(f.Cause) {
			causes = append(causes, f.Cause)
		}
	}
	return causes
}
