package driver

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/variant"
)

// No plan proposes the baseline of a workload, because the first run that needs it makes it. If it has failed, it is repeated
// under a name of its own, and is reported or accepted before that run.

// baselineKey identifies the failure of a run's baseline. It is empty if that has passed.
func baselineKey(x *run.Result) string {
	if f := x.BaselineFailure; f != nil {
		return failure.Signature(f) + "\n" + f.Message
	}
	return ""
}

// isNewBaseline reports whether a key stands for a failure that the sweep has not seen.
func (s *Sweep) isNewBaseline(key string) bool { return key != "" && !s.failedBaselines[key] }

// isBaseline reports whether a job is the baseline of its seed.
func (j job) isBaseline() bool {
	return j.run.Experiment == run.BaselineName || run.IsBaselineSchedule(j.replay)
}

// tellBaseline reports the baseline of a run, if that has a new failure. It may end the search.
//
// A replay is about its own run, so it mentions the baseline only if that has kept the run from being made.
func (l *loop) tellBaseline(r *search.Run, a *attempt) {
	l.T.Helper()
	s, key := l.sweep, baselineKey(a.run)
	isReplay, hasNotRun := r.Kind == search.Given || !l.Env.OwnSeeds(), a.run.SetupErr != nil
	if !s.isNewBaseline(key) || s.onlyFinds || isReplay && !hasNotRun || !s.CanRepeat() {
		return
	}
	s.failedBaselines[key] = true
	b := s.repeatBaseline(l.T, a)
	switch {
	case b.passed():
		l.T.Errorf("faultline: the first run of the workload has failed, but passes when it is repeated: %s",
			actions.Defuse(artifact.Visible(failure.OneLine(a.run.BaselineFailure))))
	case b.run.IsRepeatable() && l.Env.OwnSeeds() && s.sift(l.T, b, b.recipe).New == nil:
		l.Summary.Accepted++
	case protocol.IsSwept(l.Env.Results) && b.run.IsRepeatable() && !hasNotRun: // a report would end the process before its seeds
		s.results(l.T, b.job, b.run)
	case s.isTold(b):
		s.countRepeat(l.T, b)
	default:
		l.reportIn(l.T, b.job.name, func(t *testing.T) { s.finish(t, b) })
		l.isOver, s.futility.hasEnded = hasNotRun || !s.goesOnAfter(b), hasNotRun && l.Env.OwnSeeds()
	}
}

// repeatBaseline makes the baseline that a run has needed.
func (s *Sweep) repeatBaseline(t *testing.T, of *attempt) *attempt {
	t.Helper()
	a := &attempt{job: seedJob(artifact.Run{Seed: of.job.run.Seed, Experiment: run.BaselineName})}
	a.recipe = s.recipe(a.job)
	a.recipe.Silent = true
	a.run = s.runner.execute(t, a.recipe)
	variant.Follow(s.runner.in(t).Execute, a.recipe, a.run)
	return a
}

// baselineToFind returns the baseline of a run if it has a new failure, and if the sweep only looks for a failure.
// Otherwise it returns nil.
func (l *loop) baselineToFind(t *testing.T, a *attempt) *attempt {
	t.Helper()
	s := l.sweep
	if !s.onlyFinds || !s.isNewBaseline(baselineKey(a.run)) {
		return nil
	}
	s.failedBaselines[baselineKey(a.run)] = true
	return s.repeatBaseline(t, a)
}
