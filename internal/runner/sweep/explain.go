package sweep

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
)

// explainer turns a recorded failure into its report: it saves, shrinks and classifies the failure.
type explainer struct {
	*config
	runner   *runner
	findings []finding.Finding // of an ordinary test
}

// explain saves and shrinks the failure of a recorded run, and returns its text. The text has the failure and the
// replay command even if every step panics.
func (ex *explainer) explain(t *testing.T, j job, r run.Config, full *run.Result, f *kernel.Failure) string {
	t.Helper()
	ex.tellUnshrunk(j, f)
	contain := ex.reporter.Contain
	var note, sameAs string
	var verdict triage.Verdict
	var progress func(summary string) // nil unless the failure is to be shrunk
	contain("shrinking", func() {
		if first := ex.count(j, f); first != "" {
			note = "it is the same failure as in " + first
		} else if sameAs, verdict = ex.toldBefore(t, j, full, f); sameAs != "" {
			note = "it has the same cause as a failure of " + sameAs
		} else if note = ex.shrunkBefore(j, f); note == "" && ex.canShrink(full, f) {
			progress = ex.announce(t, j, f)
		} else {
			ex.announceSeed(j)
		}
	})
	contain("looking for a run that passes", func() { j.passing = ex.passingOfReplay(t, j, r, full, f) })
	left := ex.save(j, full, f, nil) // before shrinking, which can take long

	var small *shrinker.Result
	if progress != nil {
		memory := shrinker.NewCache(failure.Signature(f))
		defer memory.KeepIn(left.Dir)()
		from := shrinker.Config{Cache: memory, Fallback: earlierMinimal(left), Progress: progress, Enumerated: j.search}
		small, note = ex.shrinkFailure(t, r, full, f, from)
	}
	if small != nil {
		small.Cache = nil // a search that is resumed begins with the shrunk schedule
		left = ex.save(j, full, f, small).OrPrevious(left)
	}
	described := ex.describe(j, f)
	contain("replaying the schedule", func() {
		if small == nil && left.Dir != "" && !ex.runner.scheduleReplays(t, r, full, f) { // the shrinker checks its own result
			described.PinFile, described.NoReplay = "", true
		}
	})

	contain("giving the check more time", func() { described.Overtime = ex.runner.giveMoreTime(t, r, full, f) })

	if ex.opt.Ordinary != nil {
		verdict = ex.noteFinding(t, full, f, small, sameAs, verdict)
	}
	text := report.PlainFailureText(described, f, left)
	contain("describing the failure", func() {
		if ex.opt.Ordinary != nil {
			text = ex.reporter.OrdinaryFailureText(described, full, f, left, small, note, verdict)
		} else {
			text = ex.reporter.FailureText(described, full, f, left, small, note)
		}
	})
	ex.tellFinding(j, full, small, text)
	return text
}

// describe returns what a report needs to know of a job. f is its failure; nil if it passed.
func (ex *explainer) describe(j job, f *kernel.Failure) report.Job {
	d := report.Job{Run: j.run, Variant: j.variant(), ReplayCommand: ex.replayCommand(j), Passing: j.passing, Heading: j.heading}
	if f == nil {
		return d
	}
	if j.pinned {
		d.PinMismatch = pins.Mismatch(j.source, j.expect, f, j.nearPin)
	}
	switch {
	case !j.pinned || j.replay == nil || d.PinMismatch != "":
		d.PinFile = pins.FileFor(ex.test, j.run, f)
	case j.nearPin || !j.replay.Shrunk: // a better schedule replaces it
		d.PinFile = j.source
	}
	return d
}

// save writes the artifact of a run. f is nil if the run passed, small if it was not shrunk.
func (ex *explainer) save(j job, x *run.Result, f *kernel.Failure, small *shrinker.Result) *report.Saved {
	return ex.reporter.Save(ex.describe(j, f), x, f, small)
}

// count counts a failure that is no finding of a scenario. It returns the subtest that has had it before, or "".
func (ex *explainer) count(j job, f *kernel.Failure) (first string) {
	if j.heading != nil {
		return ""
	}
	return ex.summary.Failures.Add(report.CountOf(f, j.faultKind(), j.name))
}
