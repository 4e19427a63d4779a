package findings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/accept"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// inquiry is a failed run with what is known of its cause so far.
type inquiry struct {
	accept.Failed
	facts
	Location finding.Location // lacks its sources
	Schedule *fault.Schedule  // leads to the failure; nil if no replay has failed alike

	// behind is the run's schedule without what has triggered the failure. It is nil if that leaves nothing to test.
	behind *fault.Schedule
}

// newInquiry begins with what a failed run shows without replays.
func newInquiry(failed accept.Failed) *inquiry {
	f := &inquiry{Failed: failed, facts: facts{Cause: symptomsOf(failed.Result)}}
	if failure.IsDataRace(failed.Result.Failure) {
		f.locateCrash(failed.Result.Failure)
	}
	return f
}

// diagnosis returns what is known, without the run.
func (f *inquiry) diagnosis() *report.Diagnosis {
	hasDetails := failure.KeyOf(f.Result.Failure).Breach != nil
	return &report.Diagnosis{Cause: f.Cause, Location: f.Location, Schedule: f.Schedule, HasDetails: hasDetails, Describe: f.heading}
}

// Glance implements [driver.Kind].
func (*Kind) Glance(x *run.Result) *report.Diagnosis {
	d := newInquiry(accept.Failed{Result: x}).diagnosis()
	c := d.Cause
	// Runs that look alike often differ in their causes if a power loss can strike many files, and all outages look alike.
	if c.Trigger == finding.PowerLoss || c.NeedsError() {
		return d
	}
	if c.Trigger == finding.FailedCall && x.Scenario.StruckLine != "" { // Neither the kind of fault nor the callers change the location.
		c.Code = []string{x.Scenario.StruckLine}
	}
	d.Symptoms = fmt.Sprint(failure.KeyOf(x.Failure).Identity(), c)
	return d
}

// diagnose completes the cause of a scenario's failure. It reports false if a replay has not failed alike.
func (f *inquiry) diagnose(try variant.Try) bool {
	full := f.Record(try)
	if full == nil {
		return false
	}
	if !f.knowsTrigger() {
		f.findTrigger(try, full)
	}
	f.IsPartition = f.needsOnlyCuts(try, full)
	all := accessesOf(full.Sim().Records())
	switch {
	case f.Cause.Trigger == finding.Race:
		f.findRace(all, source.FileOf)
	case f.hasWrongEffect():
		f.blameResending(all)
	case f.mayHaveOverlapped():
		f.blameTransaction(all, source.FileOf)
	}
	f.locate(try, full, all)
	f.Schedule = report.ScheduleOf(full, full.Failure)
	return true
}

// knowsTrigger reports whether no replay could find a milder trigger.
func (f *inquiry) knowsTrigger() bool {
	return isOfOverlap(f.Result.Failure) || f.Result.Scenario.HasHungUp || f.Result.Scenario.HasSignaled ||
		f.needsItsFault() && f.Cause.Trigger != finding.PowerLoss
}

// mayHaveOverlapped reports whether an outage can come from a request that was given up, and has met the next one.
func (f *inquiry) mayHaveOverlapped() bool {
	return f.Cause.Trigger == finding.FailedCall && f.Cause.Outage != ""
}

// needsItsFault reports whether the run has one fault, and the search has seen it pass without that fault.
func (f *inquiry) needsItsFault() bool {
	aim := f.Config.Aim()
	isOfSearch := aim.Step != "" && aim.Fault != "" && f.Config.Replay == nil
	return isOfSearch && len(f.Result.System.Injector.Faults()) == 1 && f.Cause.Trigger > finding.Race
}

// symptomsOf returns as much of a cause as a failed run of a scenario shows without replays. Its trigger is the harshest
// thing that has happened in the run.
func symptomsOf(x *run.Result) finding.Cause {
	c := finding.Cause{Trigger: harshest(x), Damage: damageOf(x.Failure), HadSignal: x.Scenario.HasSignaled, HadHangUp: x.Scenario.HasLeftRace}
	b := failure.KeyOf(x.Failure).Breach
	switch {
	case isWritten(x.Failure):
		c.Promise = failure.StableText(x.Failure)
		return c
	case x.Failure.Kind == failure.KindStartup: // the line at which a program gives up counts, and not the fault
		c.Outage = stableOutage(strings.TrimSpace("not ready "+anyPlace.FindString(x.Failure.Message)), source.FileOf)
		return c
	case b == nil:
		c.Outage = failure.StableText(x.Failure)
		return c
	case !b.IsLost: // a read can fail just because its item is gone
		c.Outage = stableOutage(b.Outage, source.FileOf)
	}
	c.Promise, c.IsLost, c.Fields = b.Promise, b.IsLost, slices.Compact(slices.Sorted(slices.Values(b.Fields)))
	c.Deviations = slices.SortedFunc(slices.Values(b.Deviations), func(a, b kernel.Deviation) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(a.How, b.How))
	})
	for _, id := range slices.Compact(slices.Clone(b.Steps)) {
		c.Steps = append(c.Steps, stepLabel(id))
	}
	if len(c.Steps)+len(c.Fields) == 0 { // such as a reference run that has failed
		c.Promise += ": " + withoutValues(x.Failure.Message)
	}
	if harmed := x.Scenario.Harmed; harmed != "" {
		c.Harmed = []string{harmed}
	}
	if suspect := x.Scenario.Suspect; suspect != "" {
		if b.IsRace || c.Trigger == finding.Race {
			suspect = finding.HeldAt + suspect
		}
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
