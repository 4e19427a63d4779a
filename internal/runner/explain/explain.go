// Package explain turns a failed run into its report. It records the run, saves its artifact, shrinks it, and
// finds its class. It knows nothing of the search that has made the run.
package explain

import (
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
)

// Explainer explains the failures of one test.
type Explainer struct {
	Reporter *report.Reporter
	Env      *env.Settings
	Ordinary *Ordinary // nil unless the test is an ordinary test

	// These fields are those of shrinker.Config. A negative budget turns shrinking off.
	Budget       time.Duration
	IsPatient    bool
	Deadline     time.Time
	Unrestricted bool

	Findings []finding.Finding // of an ordinary test, so far
}

// Ordinary has what is needed to classify the failures of an ordinary test.
type Ordinary struct {
	Known      *triage.Known          // failures that do not fail a run
	Told       *[]protocol.Failure    // were shrunk, so others with their causes need not be; Tell adds to it
	ExactClass bool                   // the class of a failure can decide whether it counts
	Tell       func(protocol.Failure) // is told of each failure before and after shrinking; may be nil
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
	Repeats string        // the subtest that has had the same failure before; may be empty
	Source  string        // the file that its schedule comes from; may be empty
	Expect  *fault.Expect // the failure that this file has recorded; may be nil

	IsPin        bool
	IsNearPin    bool // its schedule is not that of its file, but one near it
	IsEnumerated bool // a systematic search has made its schedule
}

// Explain saves and shrinks the failure of a recorded run, and returns its text. The text has the failure and the
// replay command even if every step panics.
func (ex *Explainer) Explain(c Case, full *run.Result, f *kernel.Failure) string {
	ex.tellUnshrunk(c, f)
	contain := ex.Reporter.Contain
	var note, sameAs string
	var verdict triage.Verdict
	var progress func(summary string) // nil unless the failure is to be shrunk
	contain("shrinking", func() {
		if c.Repeats != "" {
			note = "it is the same failure as in " + c.Repeats
		} else if sameAs, verdict = ex.toldBefore(c, full, f); sameAs != "" {
			note = "it has the same cause as a failure of " + sameAs
		} else if note = ex.shrunkBefore(c, f); note == "" && ex.canShrink(c, full, f) {
			progress = ex.announce(c, f)
		} else {
			ex.announceSeed(c)
		}
	})
	contain("looking for a run that passes", func() { c.Passing = ex.passingOfReplay(c, full, f) })
	contain("leaving out the restart", func() { c.NeedsRestart = needsRestart(c, full, f) })
	left := ex.save(c, full, f, nil) // before shrinking, which can take long

	var small *shrinker.Result
	if progress != nil {
		memory := shrinker.NewCache(failure.Signature(f))
		defer memory.KeepIn(left.Dir)()
		from := shrinker.Config{Cache: memory, Fallback: earlierMinimal(left), Progress: progress, Enumerated: c.IsEnumerated}
		small, note = ex.shrinkFailure(c, full, f, from)
	}
	if small != nil {
		small.Cache = nil // a search that is resumed begins with the shrunk schedule
		left = ex.save(c, full, f, small).OrPrevious(left)
	}
	described := ex.describe(c, f)
	contain("replaying the schedule", func() {
		if small == nil && left.Dir != "" && !scheduleReplays(c.Runner, c.Config, full, f) { // the shrinker checks its own result
			described.PinFile, described.NoReplay = "", true
		}
	})

	contain("giving the check more time", func() { described.Overtime = giveMoreTime(c.Runner, c.Config, full, f) })

	if ex.Ordinary != nil {
		verdict = ex.noteFinding(c, full, f, small, sameAs, verdict)
	}
	text := report.PlainFailureText(described, f, left)
	contain("describing the failure", func() {
		if ex.Ordinary != nil {
			text = ex.Reporter.OrdinaryFailureText(described, full, f, left, small, note, verdict)
		} else {
			text = ex.Reporter.FailureText(described, full, f, left, small, note)
		}
	})
	ex.tellFinding(c, full, small, text)
	return text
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
	return ex.Reporter.Save(ex.describe(c, f), x, f, small)
}
