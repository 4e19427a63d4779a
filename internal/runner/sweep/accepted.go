package sweep

import (
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// acceptedRuns are the accepted failures of a test that is no ordinary test. Only the test's own process needs them,
// because it repeats each run that has failed in a worker.
type acceptedRuns struct {
	signatures []string // of the test's entries
	accepting  bool     // new causes are recorded, and do not fail the test
	met, added []string // signatures
	runs       int      // whose failures were accepted
}

// read reads the entries of a test.
func (a *acceptedRuns) read(test gotest.Test) error {
	module, _ := gotest.Directories()
	file, err := accepted.Read(module)
	for _, e := range file.Entries {
		if e.Class == finding.OfRun && e.Package == test.Package && finding.FailedTest(e.Signature) == test.Name {
			a.signatures = append(a.signatures, e.Signature)
		}
	}
	a.accepting = protocol.SweepsAccept()
	return err
}

// mayCover reports whether some cause of a failure can be accepted.
func (a *acceptedRuns) mayCover(test string, f *kernel.Failure) bool {
	switch f.Kind {
	case simgo.KindRace, failure.KindError: // package testing has marked the test as failed
		return false
	case failure.KindDeterminism, failure.KindTimeout, failure.KindLimit, simgo.KindLoop: // replays say nothing, or take long
		return false
	case kernel.KindMisuse: // the run has tested nothing
		return false
	}
	isOfFailure := finding.RunEntry{Failure: triage.RunFailure(test, f)}.MayFit
	return f.Check != failure.SetupCheck && (a.accepting || slices.ContainsFunc(a.signatures, isOfFailure))
}

// covers reports whether a cause is accepted, and notes its entry.
func (a *acceptedRuns) covers(cause triage.RunCause) bool {
	i := slices.Index(a.signatures, cause.Signature())
	if i < 0 {
		i = slices.IndexFunc(a.signatures, cause.Fits)
	}
	switch {
	case i >= 0 && !slices.Contains(a.met, a.signatures[i]):
		a.met = append(a.met, a.signatures[i])
	case i < 0 && a.accepting && !slices.ContainsFunc(a.added, cause.Fits):
		a.added = append(a.added, cause.Signature())
	}
	return i >= 0 || a.accepting
}

// unaccepted returns nil if all causes of a failed run are accepted. An accepted cause can hide another, so the run is
// replayed without the faults of that cause, and with those faults at other calls. The result is the first replay that
// shows a new failure.
func (s *Sweep) unaccepted(t *testing.T, failed *attempt) *attempt {
	t.Helper()
	try := s.runner.tryFor(t, failed)
	var pending []*fault.Schedule
	seen := map[string]bool{} // signatures
	for a := failed; ; pending = pending[1:] {
		if a.run.Failure != nil {
			cause, schedule := s.acceptedCause(t, try, a)
			if schedule == nil {
				return a
			}
			if rest := cause.RemovedFrom(schedule); rest != nil {
				pending = append(pending, rest)
			}
			if !seen[cause.Signature()] {
				pending = append(pending, cause.Gaps...)
			}
			seen[cause.Signature()] = true
		}
		if len(pending) == 0 {
			return nil
		}
		a = &attempt{job: a.job, outcome: a.outcome}
		a.job.replay = pending[0]
		a.recipe = s.recipe(a.job)
		a.recipe.Silent = true
		a.run = try(a.recipe)
	}
}

// acceptedCause returns the cause of a failed run, and its schedule. The schedule is nil unless the cause is accepted.
func (s *Sweep) acceptedCause(t *testing.T, try triage.Try, a *attempt) (cause triage.RunCause, _ *fault.Schedule) {
	t.Helper()
	f := a.run.Failure
	if a.run.System == nil || !s.accepted.mayCover(s.test.Name, f) {
		return cause, nil
	}
	recording := a.recipe
	recording.Level, recording.Silent, recording.Activities = kernel.LevelFull, true, true
	full := try(recording)
	if full.System == nil || !failure.Same(full.Failure, f) {
		return cause, nil
	}
	cause = triage.FindRunCause(try, s.test.Name, full)
	if s.runner.leakedGoroutine || !s.accepted.covers(cause) {
		t.Logf("faultline: %s has this failure only for other causes; here it needs %s", accepted.FileName, cause.Needs())
		return cause, nil
	}
	return cause, full.System.Schedule()
}

// tryFor returns a function that makes further runs, and charges their work to an attempt.
func (rn *runner) tryFor(t *testing.T, a *attempt) triage.Try {
	var last *run.Result
	return func(c run.Config) *run.Result {
		if last == nil || last.System != nil { // nothing can run after a hang
			last = rn.execute(t, c)
			a.outcome.Work += last.Work()
		}
		return last
	}
}

// passAccepted counts a run whose failure is accepted.
func (s *Sweep) passAccepted(t *testing.T, a *attempt) {
	t.Helper()
	s.accepted.runs++
	if !a.job.ofSites {
		passed := *a.run
		passed.Failure = nil
		s.summary.Add(a.job.pinned, true, report.TotalsOf(&passed))
		s.results(t, a.job, &passed)
	}
}

// reportAccepted says which accepted failures have come up.
func (s *Sweep) reportAccepted() {
	s.t.Helper()
	a := &s.accepted
	if a.runs > 0 {
		s.t.Logf("faultline: %s had only accepted failures, and may have ended early:\n%s",
			human.Plural(a.runs, "run"), strings.Join(slices.Concat(a.met, a.added), "\n"))
	}
	if len(a.signatures)+len(a.added) == 0 {
		return
	}
	failures := &protocol.SweepFailures{Test: s.test.Name, Met: a.met, New: a.added, Complete: !s.t.Failed()}
	if err := protocol.ReportSweep(s.test.Package, failures); err != nil {
		s.t.Error("faultline:", err)
	}
}
