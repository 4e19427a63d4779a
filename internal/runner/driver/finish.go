package driver

import (
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/simgo"
)

// goesOnAfter reports whether the sweep goes on after a run that has failed. Only a seed can have a setup of its own.
func (s *Sweep) goesOnAfter(a *attempt) bool {
	if a.run == nil {
		return s.Options.KeepGoing
	}
	if a.run.IsFinal {
		return false
	}
	allAreWrong := a.run.SetupErr != nil && a.job.isSystematic
	isFinding := a.run.IsRepeatable() || failure.IsTooBusy(a.run.Failure) || a.passed() // A pin passes, and fails by a run near it.
	return s.Options.KeepGoing && !allAreWrong || s.policy.Failures == TellAndGoOn && isFinding
}

// isTold reports whether the sweep has reported the failure of a run already.
func (s *Sweep) isTold(a *attempt) bool {
	isRepeatable := a.run != nil && a.run.SetupErr == nil && a.run.Failure != nil && a.run.TimeoutReason == ""
	if !isRepeatable || s.isUsersOwn(a.job) || a.job.heading != nil {
		return false
	}
	return s.findings.toldBefore(a) != nil ||
		s.Summary.Failures.Find(failure.KeyOf(a.run.Failure), string(a.job.faultKind(a.run.Failure))) != nil
}

// countRepeat counts a run whose failure is told, and returns the subtest that has told it. It returns "" for an undecided run.
func (s *Sweep) countRepeat(t *testing.T, a *attempt) (first string) {
	t.Helper()
	if a.isUndecided() {
		s.hasRepeats = true
		s.countUndecided(t, a)
		return ""
	}
	s.countFailed(t, a.job, a.run)
	if told := s.findings.toldBefore(a); told != nil {
		s.findings.addRepeat(a, told)
		return told.job.name
	}
	return s.count(a.job, a.run.Failure)
}

// countFailed counts a failed run that gets no report of its own.
func (s *Sweep) countFailed(t *testing.T, j job, x *run.Result) {
	t.Helper()
	if j.countsAsSeed() {
		s.addRun(j, false, report.TotalsOf(x))
	}
	s.hasRepeats = true
	s.results(t, j, x)
}

// isUsersOwn reports whether the user has asked for a run. Such a run always gets a report.
func (c *State) isUsersOwn(j job) bool { return j.pinned || !c.Env.OwnSeeds() || c.Env.FullTrace }

// isPostponed reports whether the failure of a run is told after the search, unless it is accepted.
func (c *State) isPostponed(a *attempt) bool {
	return c.policy.Failures == TellAfterSearch && c.Options.KeepGoing && a.run != nil && a.run.IsRepeatable() && !c.isUsersOwn(a.job)
}

// postpone counts such a run, unless an entry may yet come to cover it.
func (s *Sweep) postpone(t *testing.T, a *attempt) {
	t.Helper()
	if s.findings.add(a, 1, false).isPending {
		return
	}
	s.countFailed(t, a.job, a.run)
	if s.policy.Accepted.IsEmpty() && (a.job.isSystematic || a.job.leadSeed) { // an entry may yet come to cover it
		t.Fail()
	}
}

// finish reports a job.
func (s *Sweep) finish(t *testing.T, a *attempt) {
	t.Helper()
	if a.run == nil {
		s.passedInWorker(t, a.job, a.verdict)
		return
	}
	began := time.Now()
	defer func() { s.Summary.Longest = max(s.Summary.Longest, a.took+time.Since(began)) }()
	j, r, x := a.job, a.recipe, a.run
	if s.isTooSlow(j, x) {
		s.Summary.Add(false, true, report.Totals{GivenUp: 1})
		s.gaveUp = true
		return
	}
	if s.policy.Failures == TellAfterSearch && x.TimeoutReason != "" && s.isOverdue() {
		s.late = true // that is no finding
		t.Fatalf("faultline: the search is unfinished: %s; raise go test -timeout\nreplay:   %s",
			x.TimeoutReason, s.replayCommand(j))
	}
	if s.unavailable = skipErrorOf(x); s.unavailable != nil {
		t.SkipNow()
	}
	s.compareVersions(j, x)
	if x.SetupErr != nil {
		if errors.Is(x.SetupErr, simgo.ErrNotLinked) {
			s.NeedsCommands = true
			protocol.AskForCommands(s.Test.Name)
		}
		s.skipStalePin(t, j, r, x.SetupErr)
		if x.BaselineFailure != nil {
			s.markUnchecked(hasNoCheckedRun)
		}
		s.results(t, j, &run.Result{Failure: s.Summary.AddWrongSetup(j.name, j.pinned, x.SetupErr)})
		t.Fatalf("faultline: the setup is wrong, nothing was run: %v", x.SetupErr)
	}
	s.compareHosts(t, j, x)
	switch {
	case !a.disputed():
	case a.verdict.CalledError && s.policy.Failures == TellAndGoOn && s.T.Failed(): // only the worker could detect that call
		s.runner.noteErrorCall(x)
	default:
		s.runner.disagree(t, r, x, a.verdict, postmortem.TraceOf("first run", x))
	}
	s.reportRun(t, a)
}

// isTooSlow reports whether a watchdog has stopped a seed that the test may give up. With very many goroutines a random
// schedule can cost far more than the default schedule, so the stop says nothing about the test.
func (s *Sweep) isTooSlow(j job, x *run.Result) bool {
	stopped := x.Interrupted || x.TimeoutReason != "" && !s.runner.outOfTime()
	return stopped && s.policy.GivesUpSlowSeeds && j.replay == nil && !j.pinned
}

// reportRun reports a job that has run in this process, with a valid setup. A replay shows an accepted failure too.
func (s *Sweep) reportRun(t *testing.T, a *attempt) {
	t.Helper()
	if a.run.Failure != nil && (a.job.resume == nil || a.sifted != nil) {
		v := s.sift(t, a, a.recipe)
		if v.Needs != "" {
			t.Logf("faultline: %s has this failure only for other causes; here it needs %s", accepted.FileName, v.Needs)
		}
		switch {
		case v.New != nil:
			a = a.behind()
		case s.Env.OwnSeeds():
			s.passAccepted(t, a)
			return
		default:
			a.job.isAccepted = true
		}
	}
	if a.isUndecided() {
		s.countUndecided(t, a)
		return
	}
	if s.isPostponed(a) {
		s.postpone(t, a)
		return
	}
	s.mutation.failEarly(t, a)
	isFinding := a.run.IsRepeatable() || failure.IsDataRace(a.run.Failure) || failure.IsTooBusy(a.run.Failure)
	if isFinding && !s.isTold(a) && a.job.resume == nil {
		s.findings.addTold(a)
	}
	j, r, x := a.job, a.recipe, a.run
	if x.Failure != nil && !s.goesOnAfter(a) {
		s.workers.close() // no other seed runs, and shrinking needs the processors
	}
	switch {
	case s.isTold(a):
		t.Error("faultline: it is the same failure as in " + s.countRepeat(t, a))
	case x.Failure != nil:
		s.fail(t, j, r, x)
	case j.resume != nil:
		t.Errorf("faultline: there is nothing to shrink: the run passes now; it was recorded with %s", j.resume.Key.Signature())
	case j.pinned && j.replay != nil:
		s.pinned(t, j, r, x)
	case j.replay == nil && len(j.run.Branches) > 0 && s.replayedFailure(j) == nil:
		s.warnOfAge(t, "this run passes, but its name is from an older version of faultline, and means other faults today; replay or pin the schedule.json of its artifact")
		s.pass(t, j, x)
	case !s.Env.OwnSeeds():
		s.passReplay(t, a)
	default:
		s.noteLead(j, x)
		s.pass(t, j, x)
	}
}
