// Package postmortem turns a failed run into its report. It records the run, saves its artifact, and shrinks it.
// It knows nothing of the search that has made the run.
package postmortem

import (
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/kernel"
)

// Explainer explains the failures of one test.
type Explainer struct {
	Reporter *report.Reporter
	Env      *env.Settings

	// These fields are those of shrinker.Config. A negative budget turns shrinking off.
	Budget       time.Duration
	IsPatient    bool
	Deadline     time.Time
	Unrestricted bool
}

// Runner makes the runs that an explanation needs.
type Runner interface {
	// Execute makes one run in this process.
	Execute(run.Config) *run.Result
	// ForShrinker returns a function that runs schedules as variations of a run.
	ForShrinker(base run.Config) shrinker.Runner
	// ShrinkWorkers returns other processes that can help to shrink a run, or nil. stop ends them.
	ShrinkWorkers(x *run.Result, failing *fault.Schedule) (_ shrinker.Workers, stop func())
	// FreshTrace makes a run as the first one of a new process.
	FreshTrace(artifact.Run) ([]kernel.Record, error)
	// IsStuck reports whether a run has hung, so that nothing more can run.
	IsStuck() bool
	// IsLate reports whether another run may not end before the test's deadline.
	IsLate() bool
}

// Case is a run that is to be explained.
type Case struct {
	report.Job
	Config run.Config
	Runner Runner

	Subtest string        // the full name of the test that reports it
	Source  string        // the file that its schedule comes from; may be empty
	Expect  *fault.Expect // the failure that this file has recorded; may be nil

	IsPin        bool
	IsNearPin    bool // its schedule is not that of its file, but one near it
	IsEnumerated bool // a systematic search has made its schedule

	NotShrunk    string // says why it is not to be shrunk, such as for a repeated failure; may be empty
	ShrinksAgain bool   // it is shrunk even if an earlier artifact has the result
}

// Explain examines the failure of a recorded run, and returns its text.
func (ex *Explainer) Explain(c Case, full *run.Result, f *kernel.Failure) string {
	return ex.FailureText(ex.Examine(c, full, f), full, f)
}

// FailureText returns the usual text of a failure.
func (ex *Explainer) FailureText(e Examined, full *run.Result, f *kernel.Failure) string {
	return ex.Text(e, f, func() string { return ex.Reporter.FailureText(e.Job, full, f, e.Saved, e.Shrunk, e.NotShrunk) })
}

// Text returns the text that write makes. It returns the failure and the replay command even if write panics.
func (ex *Explainer) Text(e Examined, f *kernel.Failure, write func() string) string {
	text := report.PlainFailureText(e.Job, f, e.Saved)
	ex.Reporter.Contain("describing the failure", func() { text = write() })
	return text
}

// Examined is what further runs have shown of a failure.
type Examined struct {
	Job       report.Job
	Saved     *report.Saved
	Shrunk    *shrinker.Result // may be nil
	NotShrunk string           // says why it is nil, if that is unexpected
}

// Examine saves and shrinks the failure of a recorded run. A step that panics ends only itself.
func (ex *Explainer) Examine(c Case, full *run.Result, f *kernel.Failure) Examined {
	contain := ex.Reporter.Contain
	c.Config.Patience = full.Patience
	defer run.TightenGC(full)()
	note := c.NotShrunk
	var progress func(summary string) // nil unless the failure is to be shrunk
	contain("shrinking", func() {
		if note != "" {
			return
		}
		if note = ex.shrunkBefore(c, full, f); note == "" && ex.canShrink(c, full, f) {
			progress = ex.announce(c, f)
		} else {
			ex.announceSeed(c)
		}
	})
	contain("looking for a run that passes", func() { c.Passing = ex.passingOfReplay(c, full, f) })

	var small *shrinker.Result
	var left *report.Saved
	if progress != nil {
		small, left, note = ex.shrinkAndSave(c, full, f, progress)
	} else {
		left = ex.save(c, full, f, nil)
	}
	described := ex.describe(c, f)
	contain("replaying the schedule", func() {
		if small == nil && left.Dir != "" && ex.paysFor(full) && !scheduleReplays(c.Runner, c.Config, full, f) { // the shrinker checks its own result
			described.PinFile, described.NoReplay = "", true
		}
	})
	if ex.paysFor(full) {
		contain("giving the check more time", func() { described.Overtime = giveMoreTime(c.Runner, c.Config, full, f) })
	}
	return Examined{Job: described, Saved: left, Shrunk: small, NotShrunk: note}
}

// describe returns what a report needs to know of a failed run.
func (ex *Explainer) describe(c Case, f *kernel.Failure) report.Job {
	d := c.Job
	if c.IsPin {
		d.PinMismatch = pins.Mismatch(c.Source, c.Expect, f, c.IsNearPin)
	}
	switch {
	case !c.IsPin || c.Config.Replay == nil && !c.IsNearPin || d.PinMismatch != "":
		d.PinFile = pins.FileFor(ex.Reporter.Test, c.Run, f)
	case c.IsNearPin || !c.Config.Replay.Shrunk: // a better schedule replaces it
		d.PinFile, d.ReplacesPin = c.Source, true
	}
	return d
}

// save writes the artifact of a run. small is nil if it was not shrunk.
func (ex *Explainer) save(c Case, x *run.Result, f *kernel.Failure, small *shrinker.Result) *report.Saved {
	j, shown := ex.describe(c, f), x
	if small != nil {
		shown = small.Run
	}
	j.OmitsViews = !ex.paysFor(shown)
	return ex.Reporter.Save(j, x, f, small)
}

// paysFor reports whether a run is short, or the budget covers the steps that its report can do without. Those steps
// take several times as long as the run.
func (ex *Explainer) paysFor(x *run.Result) bool {
	const shortRun, factor = 100_000, 4
	return x.End.Events <= shortRun || factor*time.Duration(x.End.Events)*run.EventWork <= ex.Budget
}
