package driver

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// chooseFindings tells the ledger which findings of the last report faultline test --accept --finding takes.
func (c *State) chooseFindings() error {
	numbers := protocol.FindingsToAccept()
	if len(numbers) == 0 {
		return nil
	}
	list, err := recheck.Read(filepath.Join(c.artifactsOfTest(), recheck.FileName))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s has no report in %s; run the test first, and use the command that it prints", c.Test.Name, c.Reporter.Artifacts)
	} else if err != nil {
		return err
	}
	return c.policy.Accepted.Choose(list, numbers)
}

// markIfLate tells faultline test that the deadline has ended the search, so that it never accepts that failure.
func (s *Sweep) markIfLate() {
	if s.T.Failed() && (s.late || s.isOverdue()) {
		s.markUnchecked(protocol.MissedDeadline)
	}
}

// markUnchecked tells faultline test why it must not accept the failure of the test.
func (s *Sweep) markUnchecked(reason string) {
	if protocol.SweepsReport() {
		s.T.Attr(protocol.UncheckedAttr, reason)
	}
}

// sift looks behind the accepted causes of a failed run, unless that has been done.
func (s *Sweep) sift(t *testing.T, a *attempt, c run.Config) *accept.Verdict {
	t.Helper()
	if a.sifted != nil {
		return a.sifted
	}
	var last *run.Result
	var work time.Duration
	a.sifted = new(s.policy.Accepted.Sift(s.kind, func(c run.Config) *run.Result {
		if last == nil || last.System != nil { // nothing can run after a hang
			last = s.runner.execute(t, c)
			work += last.Work()
		}
		return last
	}, c, a.run))
	if s.runner.leakedGoroutine && a.sifted.New == nil { // the search ends here, so the test must not pass
		a.sifted = &accept.Verdict{New: &accept.Failed{Config: c, Result: a.run, Diagnosis: s.kind.Glance(a.run)}}
	}
	// Entries that name faults were recorded with this charge. A finding must not shorten the search for others.
	isFinding := a.sifted.Passed != nil || a.sifted.New != nil && a.sifted.New.Diagnosis != nil
	if a.outcome != nil && !isFinding {
		a.outcome.Work += work
	}
	return a.sifted
}

// behind returns the attempt that has the failure which is not accepted.
func (a *attempt) behind() *attempt {
	rest, f := *a, a.sifted.New
	rest.run, rest.recipe.Excused = f.Result, f.Config.Excused
	rest.job.replay, rest.recipe.Replay = f.Config.Replay, f.Config.Replay
	rest.recipe.FaultsOnly, rest.recipe.Scripted = f.Config.FaultsOnly, f.Config.Scripted
	if d := f.Diagnosis; d != nil && d.Cause.IsKnown() {
		rest.job.cause = &d.Cause
	}
	return &rest
}

// passAccepted counts a run whose failure is accepted.
func (s *Sweep) passAccepted(t *testing.T, a *attempt) {
	t.Helper()
	s.Summary.Accepted++
	s.countWithoutFailure(t, a)
}

// countWithoutFailure counts a run whose failure does not count.
func (s *Sweep) countWithoutFailure(t *testing.T, a *attempt) {
	t.Helper()
	if a.job.countsAsSeed() {
		passed := *a.run
		passed.Failure = nil
		s.addRun(a.job, true, report.TotalsOf(&passed))
		s.results(t, a.job, &passed)
	}
}

// siftAgain decides the pending failures. An entry covers them if it has met their code by now.
func (s *Sweep) siftAgain() {
	s.T.Helper()
	s.findings.isSearchOver = true
	pending := slices.DeleteFunc(slices.Clone(s.findings.all), func(seen *sighting) bool { return !seen.isPending })
	var causes []finding.Cause
	for _, seen := range pending {
		causes = append(causes, seen.Cause)
	}
	s.policy.Accepted.Learn(causes)
	for _, seen := range pending {
		a := &attempt{job: seen.job, recipe: seen.recipe, run: seen.seed}
		if a.run == nil && s.CanRepeat() {
			a.run = s.runner.execute(s.T, seen.recipe)
		}
		if !s.CanRepeat() || !a.run.IsRepeatable() { // it stays a finding
			if seen.isPending = false; seen.seed != nil {
				s.countFailed(s.T, seen.job, seen.seed)
			}
			continue
		}
		s.findings.all = slices.DeleteFunc(s.findings.all, func(other *sighting) bool { return other == seen })
		if s.sift(s.T, a, a.recipe).New == nil {
			s.passAccepted(s.T, a)
			s.Summary.Accepted += seen.runs - 1
			continue
		}
		a = a.behind()
		s.findings.add(a, seen.runs, false)
		s.countFailed(s.T, a.job, a.run)
	}
}
