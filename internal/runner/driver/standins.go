package driver

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// The first run of a workload has no report of its own. If it fails, each run that would pass fails in its place, see
// [run.Result.StandsInFor]. The faults and the story of such a stand-in say nothing about the bug. So a search that collects
// findings lets stand-ins pass. It reports one at its end, if no run has had the failure itself.

// standIns is what a search knows of those failures.
type standIns struct {
	held  []*attempt // the first stand-in for each failure
	shown []shownFailure
}

// shownFailure is a failure that a run has had itself.
type shownFailure struct {
	failure  *kernel.Failure
	hasCause bool // so an entry that accepts it also covers it without faults
}

// holdStandIn lets an attempt pass if it only stands in for a failure. It notes the failures of other attempts.
func (s *Sweep) holdStandIn(a *attempt) {
	collectsFindings := s.policy.Failures == TellAndGoOn && !s.onlyFinds
	isOfSearch := !s.isUsersOwn(a.job) && (!a.job.nearPin || a.job.isRetry)
	switch {
	case a.run.Failure == nil || !collectsFindings || !isOfSearch:
	case a.run.StandsInFor == nil:
		s.standIns.show(a)
	default:
		s.standIns.hold(*a)
		passed := *a.run
		passed.Failure = nil
		a.run, a.verdict = &passed, nil // a worker may have seen it fail
	}
}

func (s *standIns) show(a *attempt) {
	isSame := func(f shownFailure) bool { return failure.Same(f.failure, a.run.Failure) }
	if !slices.ContainsFunc(s.shown, isSame) {
		s.shown = append(s.shown, shownFailure{failure: a.run.Failure, hasCause: len(a.run.Fates) > 0})
	}
}

func (s *standIns) hold(a attempt) {
	isSame := func(held *attempt) bool { return failure.Same(held.run.StandsInFor, a.run.StandsInFor) }
	if !slices.ContainsFunc(s.held, isSame) {
		a.job.isCounted = true
		s.held = append(s.held, &a)
	}
}

// tellStandIns reports each failure of a first run that the search has neither reported nor accepted. Such a failure gets
// no subtest, because a rerun of that subtest would pass.
func (s *Sweep) tellStandIns() {
	s.T.Helper()
	hasFailed, hasAccepted := s.T.Failed(), s.Summary.Accepted > 0
	for _, a := range s.standIns.held {
		isTold := func(f shownFailure) bool {
			return failure.Same(f.failure, a.run.StandsInFor) && (hasFailed || hasAccepted && f.hasCause)
		}
		if !slices.ContainsFunc(s.standIns.shown, isTold) {
			s.finish(s.T, a)
		}
	}
}
