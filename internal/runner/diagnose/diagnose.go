// Package diagnose finds the cause of a failed run by replays, and looks behind the causes that are accepted. It serves
// faultline.Run and scenarios. Package finding compares the causes, and package sweep reports them.
package diagnose

import (
	"cmp"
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

	Diagnosis // is set for a scenario

	// behind is the run's schedule without what has triggered the failure. It is nil if that leaves nothing to test.
	behind *fault.Schedule
}

// Diagnosis is what replays have shown of a scenario's failure.
type Diagnosis struct {
	Cause    finding.Cause
	Location finding.Location // lacks its sources, see [WithSources]
	Unsynced *Unsynced        // nil unless a power loss has caused the failure
	Advice   string           // points at what to change; may be empty
	Error    string           // what the program has reported in an outage; may be empty
	Schedule *fault.Schedule  // leads to the failure; nil if no replay has failed alike
}

// Glance returns as much of a diagnosis as a failed run shows without replays.
func Glance(x *run.Result) Diagnosis {
	f := Failed{Diagnosis: Diagnosis{Cause: Symptoms(x)}}
	if failure.IsDataRace(x.Failure) {
		f.locateCrash(x.Failure)
	}
	return f.Diagnosis
}

// Diagnose returns the diagnosis of a scenario's failure, whether or not it is accepted.
func Diagnose(try triage.Try, c run.Config, x *run.Result) *Failed {
	f := &Failed{Config: c, Result: x, Diagnosis: Glance(x)}
	if IsRepeatable(x) {
		f.diagnose(try)
	}
	return f
}

// ScheduleOf returns the schedule of a run with a full trace, as a pin has it.
func ScheduleOf(full *run.Result, f *kernel.Failure) *fault.Schedule {
	s := full.System.Schedule()
	s.Expect = report.Expectation(full, f)
	return s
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
	full := f.record(try)
	if full == nil {
		return false
	}
	if !f.knowsTrigger() {
		f.findTrigger(try, full)
	}
	all := accessesOf(full.Sim().Records())
	switch {
	case f.Cause.Trigger == finding.Race:
		f.findRace(all, report.FileOf)
	case f.hasWrongEffect():
		f.blameResending(all)
	case f.mayHaveOverlapped():
		f.blameTransaction(all, report.FileOf)
	}
	f.locate(try, full, all)
	f.Schedule = ScheduleOf(full, full.Failure)
	return true
}

// knowsTrigger reports whether no replay could find a milder trigger.
func (f *Failed) knowsTrigger() bool {
	return isOfOverlap(f.Result.Failure) || f.Result.Scenario.HasHungUp || f.Result.Scenario.HasSignaled ||
		f.needsItsFault() && f.Cause.Trigger != finding.PowerLoss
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
	c := finding.Cause{Trigger: harshest(x), Damage: damageOf(x.Failure), HadSignal: x.Scenario.HasSignaled}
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
		return c
	case !b.IsLost: // a read can fail just because its item is gone
		c.Outage = stableOutage(b.Outage, report.FileOf)
	}
	c.Promise, c.IsLost, c.Fields = b.Promise, b.IsLost, slices.Compact(slices.Sorted(slices.Values(b.Fields)))
	c.HadNoFields = b.Stored != nil && len(b.Stored.Fields) == 0 && b.Stored.Outage == "" && (len(b.Fields) > 0 || b.Outage != "")
	c.Deviations = slices.SortedFunc(slices.Values(b.Deviations), func(a, b kernel.Deviation) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(a.How, b.How))
	})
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

// storedCause returns the cause as older entries have it, such as with their names for steps with equal requests.
func (f *Failed) storedCause() finding.Cause {
	c := f.Cause
	if b := failure.KeyOf(f.Result.Failure).Breach; b != nil && b.Stored != nil {
		if !slices.Equal(b.Stored.Fields, b.Fields) {
			c.Fields = b.Stored.Fields
		}
		if c.Outage != "" && b.Stored.Outage != b.Outage {
			c.Outage = stableOutage(b.Stored.Outage, report.FileOf)
		}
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
