package sweep

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/diagnose"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// sift looks behind the accepted causes of a failed run, unless that has been done.
func (s *Sweep) sift(t *testing.T, a *attempt, c run.Config) *diagnose.Verdict {
	t.Helper()
	if a.sifted != nil {
		return a.sifted
	}
	var last *run.Result
	var work time.Duration
	a.sifted = new(s.accepted.Sift(func(c run.Config) *run.Result {
		if last == nil || last.System != nil { // nothing can run after a hang
			last = s.runner.execute(t, c)
			work += last.Work()
		}
		return last
	}, c, a.run))
	if s.runner.leakedGoroutine && a.sifted.New == nil { // the search ends here, so the test must not pass
		a.sifted = &diagnose.Verdict{New: &diagnose.Failed{Config: c, Result: a.run, Diagnosis: diagnose.Glance(a.run)}}
	}
	// Entries that name faults were recorded with this charge. A scenario's finding must not shorten the search for others.
	if a.outcome != nil && (s.opt.Scenario == nil || a.sifted.New == nil && a.sifted.Passed == nil) {
		a.outcome.Work += work
	}
	return a.sifted
}

// behind returns the attempt that has the failure which is not accepted.
func (a *attempt) behind() *attempt {
	rest, f := *a, a.sifted.New
	rest.run, rest.recipe.Excused = f.Result, f.Config.Excused
	rest.job.replay, rest.recipe.Replay = f.Config.Replay, f.Config.Replay
	if f.Cause.IsKnown() {
		rest.job.cause = &f.Cause
	}
	return &rest
}

// passAccepted counts a run whose failure is accepted.
func (s *Sweep) passAccepted(t *testing.T, a *attempt) {
	t.Helper()
	s.summary.Accepted++
	if !a.job.ofSites {
		passed := *a.run
		passed.Failure = nil
		s.summary.Add(a.job.pinned, true, report.TotalsOf(&passed))
		s.results(t, a.job, &passed)
	}
}

// reportAccepted says which accepted failures have come up. It also gives faultline test the warnings.
func (s *Sweep) reportAccepted() {
	s.t.Helper()
	if s.opt.Ordinary != nil {
		return
	}
	told := &protocol.SweepFailures{
		Test:     s.test.Name,
		Met:      s.accepted.Met(),
		Complete: !s.t.Failed(),
		Warnings: s.summary.Alarms(),
		Covered:  s.summary.ScenarioPass(),
		Review:   s.summary.Review,
	}
	told.New, told.Headlines = s.newEntries()
	if told.Covered != "" && !s.hasRaceDetector() {
		told.Covered += "; data races were not checked, which needs -race"
	}
	if s.summary.Accepted > 0 && len(s.summary.Findings) == 0 {
		s.t.Logf("faultline: %s had only accepted failures, and may have ended early:\n%s",
			human.Plural(s.summary.Accepted, "run"), strings.Join(slices.Concat(told.Met, told.New), "\n"))
	}
	if err := protocol.ReportToCommand(protocol.Report{Package: s.test.Package, Sweep: told}); err != nil {
		s.t.Error("faultline:", err)
	}
}

// newEntries returns the signatures that --accept must add, and the headlines of those that are
// findings of a scenario.
func (s *Sweep) newEntries() (signatures []string, headlines map[string]string) {
	signatures, examples := s.accepted.New()
	headlines = map[string]string{}
	for signature, e := range examples {
		h := (&sighting{Diagnosis: e.Diagnosis, failure: e.Failure}).heading()
		what := string(h.Damage)
		if place := h.Location.At.Place; place != "" {
			what += " at " + place
		}
		headlines[signature] = what + ": " + h.Title
	}
	return signatures, headlines
}

// warnOfBroadEntries names the entries that can hide another kind of harm.
func (s *Sweep) warnOfBroadEntries() {
	if lines := s.accepted.BroadLines(); len(lines) > 0 {
		s.summary.Warn(fmt.Sprintf("%s has older entries that are broad enough to hide another bug, at line %s; "+
			"remove them, and run faultline test --accept", accepted.FileName, strings.Join(lines, ", ")))
	}
}

// siftAgain decides the pending failures of a scenario. An entry covers them if it has met their code by now.
func (s *Sweep) siftAgain() {
	s.t.Helper()
	s.findings.isSearchOver = true
	pending := slices.DeleteFunc(slices.Clone(s.findings.all), func(seen *sighting) bool { return !seen.isPending })
	var causes []finding.Cause
	for _, seen := range pending {
		causes = append(causes, seen.Cause)
	}
	s.accepted.Learn(causes)
	for _, seen := range pending {
		a := &attempt{job: seen.job, recipe: seen.recipe, run: seen.seed}
		if a.run == nil && s.CanRepeat() {
			a.run = s.runner.execute(s.t, seen.recipe)
		}
		if !s.CanRepeat() || !diagnose.IsRepeatable(a.run) { // it stays a finding
			if seen.isPending = false; seen.seed != nil {
				s.countFailed(s.t, seen.job, seen.seed)
			}
			continue
		}
		s.findings.all = slices.DeleteFunc(s.findings.all, func(other *sighting) bool { return other == seen })
		if s.sift(s.t, a, a.recipe).New == nil {
			s.passAccepted(s.t, a)
			s.summary.Accepted += seen.runs - 1
			continue
		}
		a = a.behind()
		s.findings.add(a, seen.runs, false)
		s.countFailed(s.t, a.job, a.run)
	}
}
