package driver

import (
	"slices"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// A workload judges a run at its end. If accepted failures end all runs before that, a pass would say nothing.

// hasNoCheckedRun says why the failure of such a test cannot be accepted.
const hasNoCheckedRun = "no run has reached its checks; fix the failure that ends the runs, or avoid it in the setup"

// checkedRuns counts how far the runs of a workload have come.
type checkedRuns struct {
	cutShort   int  // by accepted failures
	hasChecked bool // some run has reached its checks
}

// add counts a run that the plan has learned of. A pin and a run that only prepares a search stand for no other run.
// faultline sweep hears of the first run of each sort at once, because it may end this process.
func (c *checkedRuns) add(test string, a *attempt) {
	switch {
	case a.job.pinned || a.job.nearPin || isPreparation(a.job.experiment):
	case a.outcome.IsAccepted && a.outcome.HasWorkload && !hasReachedChecks(a.run):
		if c.cutShort++; c.cutShort == 1 {
			protocol.Notify(protocol.RunCutShort, test)
		}
	case !c.hasChecked:
		if c.hasChecked = true; a.outcome.HasWorkload {
			protocol.Notify(protocol.RunChecked, test)
		}
	}
}

// isPreparation reports whether an experiment is a run without faults. e may be nil.
func isPreparation(e run.Experiment) bool {
	return e != nil && (e.Conditions().OnlySurveys || e.Conditions().EndsHalfway)
}

// hasReachedChecks reports whether a failed run has had its final reads. An outage prevents them.
func hasReachedChecks(x *run.Result) bool {
	isOutage := func(v run.Violation) bool { return v.Damage == finding.Outage }
	return x.Failure.Kind == failure.KindFinal && !slices.ContainsFunc(x.Violations, isOutage)
}

// failIfUnchecked fails a test whose runs have all ended at accepted failures. It spares a process that has made only a chosen
// part of the test's runs. faultline sweep applies the rule to the sum of such parts.
func (s *Sweep) failIfUnchecked() {
	s.T.Helper()
	isPart := s.Env.From != nil || s.Env.Batch != nil || s.Test.SelectsSubtests()
	staysRed := s.T.Failed() || len(protocol.FindingsToAccept()) > 0
	if s.checked.cutShort == 0 || s.checked.hasChecked || isPart || staysRed {
		return
	}
	s.markUnchecked(hasNoCheckedRun)
	s.T.Errorf("faultline: nothing was checked: accepted failures have ended all runs before their checks (%s); "+
		"fix such a failure, or avoid it in the setup, or raise the budget if it is rare", human.Plural(s.checked.cutShort, "run"))
}
