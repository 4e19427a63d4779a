// Package diagnose finds the cause of a failed run by replays, and looks behind the causes that are accepted. It serves
// faultline.Run and scenarios. Package finding compares the causes, and package sweep reports them.
package diagnose

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/triage"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Failed is a run that has failed.
type Failed struct {
	Config run.Config
	Result *run.Result

	// These fields are set for a scenario.
	Cause    finding.Cause
	Unsynced *Unsynced // nil unless a power loss has caused the failure
	Advice   string    // points at what to change; may be empty

	// behind is the run's schedule without what has triggered the failure. It is nil if that leaves nothing to test.
	behind *fault.Schedule
}

// IsRepeatable reports whether replays can tell more about the failure of a run. Only such a failure can be accepted.
func IsRepeatable(x *run.Result) bool {
	if x.Failure == nil || x.System == nil || x.SetupErr != nil {
		return false
	}
	switch x.Failure.Kind {
	case simgo.KindRace, failure.KindError: // package testing has marked the test as failed
		return false
	case failure.KindDeterminism, failure.KindTimeout, failure.KindLimit, simgo.KindLoop: // replays say nothing, or take long
		return false
	case kernel.KindMisuse: // the run has tested nothing
		return false
	}
	return x.Failure.Check != failure.SetupCheck
}

// record repeats the run with a full trace. It returns nil unless that run has the same failure.
func (f *Failed) record(try triage.Try) *run.Result {
	c := f.Config
	c.Level, c.Silent, c.Activities, c.Contents = kernel.LevelFull, true, true, true
	if full := try(c); full.System != nil && failure.Same(full.Failure, f.Result.Failure) {
		return full
	}
	return nil
}

// replaying returns how to make the run with another schedule.
func (f *Failed) replaying(s *fault.Schedule, level kernel.Level) run.Config {
	return run.Config{Seed: s.Seed, Replay: s, Level: level, Silent: true, Excused: f.Config.Excused}
}

// diagnose completes the cause of a scenario's failure. It reports false if a replay has not failed alike.
func (f *Failed) diagnose(try triage.Try) bool {
	knowsTrigger := isOfOverlap(f.Result.Failure) || f.Result.Scenario.HasHungUp ||
		f.needsItsFault() && f.Cause.Trigger != finding.PowerLoss
	if knowsTrigger && f.Cause.Trigger != finding.Race && !f.mayHaveOverlapped() && !f.mayHaveResent() {
		return true
	}
	full := f.record(try)
	if full == nil {
		return false
	}
	if !knowsTrigger {
		f.findTrigger(try, full)
	}
	switch {
	case f.Cause.Trigger == finding.Race:
		f.findRace(accessesOf(full.Sim().Records()), report.FileOf)
	case f.hasWrongEffect():
		f.blameResending(accessesOf(full.Sim().Records()))
	case f.mayHaveOverlapped():
		f.blameTransaction(accessesOf(full.Sim().Records()), report.FileOf)
	}
	return true
}

// mayHaveOverlapped reports whether an outage can come from a request that was given up, and has met the next one.
func (f *Failed) mayHaveOverlapped() bool {
	return f.Cause.Trigger == finding.FailedCall && f.Cause.Outage != ""
}

// needsItsFault reports whether the run has one fault, and the search has seen it pass without that fault.
func (f *Failed) needsItsFault() bool {
	at := f.Config.Sites
	isOfSearch := at != nil && at.Step != "" && len(at.Faults) == 1 && f.Config.Replay == nil
	return isOfSearch && len(f.Result.System.Injector.Faults()) == 1 && f.Cause.Trigger > finding.Race
}

// Symptoms returns as much of a cause as a failed run of a scenario shows without replays. Its trigger is the harshest
// thing that has happened in the run.
func Symptoms(x *run.Result) finding.Cause {
	c := finding.Cause{Trigger: harshest(x)}
	b := failure.KeyOf(x.Failure).Breach
	switch {
	case isWritten(x.Failure):
		c.Promise = triage.StableText(x.Failure)
		return c
	case x.Failure.Kind == failure.KindStartup: // the line at which a program gives up counts, and not the fault
		c.Outage = stableOutage(strings.TrimSpace("not ready "+anyPlace.FindString(x.Failure.Message)), report.FileOf)
		return c
	case b == nil:
		c.Outage = triage.StableText(x.Failure)
		if lines := failure.OwnLines(x.Failure.Stack); x.Failure.Kind == kernel.KindPanic && lines != nil {
			c.Code = []string{finding.PanicAt + strings.Join(lines, " < ")}
		}
		return c
	case !b.IsLost: // a read can fail just because its item is gone
		c.Outage = stableOutage(b.Outage, report.FileOf)
	}
	c.Promise, c.IsLost, c.Fields = b.Promise, b.IsLost, slices.Compact(slices.Sorted(slices.Values(b.Fields)))
	c.IsPartlyLost = x.Scenario.IsPartlyLost
	for _, id := range slices.Compact(slices.Clone(b.Steps)) {
		c.Steps = append(c.Steps, stepLabel(id))
	}
	if len(c.Steps)+len(c.Fields) == 0 { // such as a reference run that has failed
		c.Promise += ": " + withoutValues(x.Failure.Message)
	}
	if suspect := x.Scenario.Suspect; suspect != "" {
		c.Code = []string{suspect}
	}
	for _, job := range x.Scenario.OtherJobs {
		c.Code = append(c.Code, finding.DueWith+job)
	}
	return c
}

func isOfOverlap(f *kernel.Failure) bool {
	return f.Facts != nil && f.Facts.Breach != nil && f.Facts.Breach.IsRace
}

// isWritten reports whether a failure comes from a check that the user has written.
func isWritten(f *kernel.Failure) bool {
	switch f.Kind {
	case kernel.KindPanic, kernel.KindFatal, failure.KindDeadlock, failure.KindStartup, simgo.KindLeak, simgo.KindRealIO:
		return false
	}
	return f.Facts == nil || f.Facts.Breach == nil
}
