package system

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/postmortem"
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// A written check fails in the same words for many bugs, and for many faults that reach one bug. So a finding stands for
// one failure of one check. A run gets a report of its own only if it has that failure without the faults that earlier
// reports need. The finding lists its other reports, and each fault at a call site that leads to it.

// Glance implements [driver.Kind].
func (k *Kind) Glance(x *run.Result) *report.Diagnosis {
	if !k.HasOverview || x.System == nil {
		return nil
	}
	needs := needsOf(x, nil)
	if len(x.Fates) > 0 {
		when := needs.String()
		if len(needs.faults) > 1 { // another cause of the run may get a report, and so be shrunk
			when = "in a run with several faults"
		}
		return diagnosisOfFates(k.causesIn(x), when)
	}
	d := needs.diagnosis(x.Failure)
	if _, isAtSite := needs.site(); isAtSite {
		d.Cause.Code, d.Schedule = []string{needs.String()}, report.ScheduleOf(x, x.Failure)
	} else {
		d.IsVague = true
	}
	return d
}

// Explain implements [driver.Kind]. Shrinking shows which faults a finding needs.
func (k *Kind) Explain(ex *postmortem.Explainer, c postmortem.Case, full *run.Result, f *kernel.Failure) driver.Report {
	if len(full.Fates) > 0 && failure.Same(full.Failure, f) {
		return k.explainFates(ex, c, full, f)
	}
	isFinding := c.Heading != nil
	c.Heading = nil // The report begins with the check, as it does in a replay.
	e := ex.Examine(c, full, f)
	told := driver.Report{Text: ex.FailureText(e, full, f)}
	if isFinding && full.System != nil {
		ex.Reporter.Contain("naming the faults", func() { told.Diagnosis = diagnosisOf(e.Shrunk, full, f) })
	}
	return told
}

// diagnosisOf returns what a report has shown of a failure. small may be nil.
func diagnosisOf(small *shrinker.Result, full *run.Result, f *kernel.Failure) *report.Diagnosis {
	x, schedule := full, report.ScheduleOf(full, f)
	var shrunk *fault.Schedule
	if small != nil {
		x, shrunk = small.Run, report.ScheduleOf(small.Run, small.Run.Failure)
	} else if schedule.Shrunk { // such as a pin
		schedule, shrunk = nil, schedule
	}
	needs := needsOf(x, shrunk)
	d := needs.diagnosis(f)
	d.Schedule, d.Shrunk, d.Location = schedule, shrunk, locate(x, f, needs)
	d.Without = needs.removeFrom
	d.HasNeededFaults = func(other *run.Result) bool {
		return f.Kind == kernel.KindPanic || needs.areAmong(needsOf(other, nil).faults) // the line of a panic is its cause
	}
	return d
}

func (n needs) diagnosis(f *kernel.Failure) *report.Diagnosis {
	cause := finding.Cause{Promise: failure.KeyOf(f).Identity(), Damage: DamageOf(f)}
	for _, needed := range n.faults {
		cause.Trigger = max(cause.Trigger, TriggerOf(needed.Kind))
	}
	if len(n.hits) > 0 {
		cause.Trigger = max(cause.Trigger, finding.FailedCall)
	}
	when := n.String()
	describe := func(f *kernel.Failure) report.Heading { return report.Heading{Title: titleOf(f), When: when} }
	return &report.Diagnosis{Cause: cause, Describe: describe}
}

func titleOf(f *kernel.Failure) string { return f.Check + ": " + briefMessage(f) }

// briefMessage quotes so little of a failure's message that a row still has room for the faults.
func briefMessage(f *kernel.Failure) string {
	const longest = 90
	message, _, _ := strings.Cut(f.Message, "\n")
	return human.Shorten(strings.TrimPrefix(message, f.Check+": "), longest)
}

// locate returns a line only with evidence: it panics or races, or the failure needs nothing but an error of its call.
// A crash or a pause at a call says nothing against that call, and a client's call is no part of the system.
func locate(x *run.Result, f *kernel.Failure, n needs) finding.Location {
	at := func(lines []string, role finding.Role) (l finding.Location) {
		if len(lines) > 0 {
			l.At = finding.Line{Place: lines[0], Role: role}
		}
		return l
	}
	switch f.Kind {
	case kernel.KindPanic:
		return at(failure.OwnLines(f.Stack), finding.Panics)
	case simgo.KindRace:
		return at(failure.OwnLines(f.Stack), finding.Accesses)
	}
	place, isAtSite := n.site()
	isCaller := func(g artifact.Group) bool { return g.Name == machines.Clients && slices.Contains(g.Nodes, place.Node) }
	if !isAtSite || len(n.hits) > 0 || place.Op == kernel.OpAnswer || slices.ContainsFunc(x.System.Evidence.Groups, isCaller) {
		return finding.Location{}
	}
	switch n.faults[0].Kind {
	case fault.LoseAnswer, fault.CutAnswer, fault.CutRequest, fault.TryLater, fault.NoAnswer, fault.FileError:
		return at(place.Lines, finding.FaultStrikes)
	}
	return finding.Location{}
}

// TriggerOf returns how harsh a kind of fault is.
func TriggerOf(kind fault.Kind) finding.Trigger {
	switch info, _ := kind.Info(); {
	case info.Effects&(fault.CutsPower|fault.CutsPowerAgain|fault.DamagesFiles) != 0:
		return finding.PowerLoss
	case kind == fault.Pause, kind == fault.SlowNode:
		return finding.FailedCall
	case info.Area == fault.AreaProcess, kind == fault.ClockStepDown:
		return finding.Kill
	}
	return finding.FailedCall
}

// DamageOf names the harm of a failure, as far as its kind shows it.
func DamageOf(f *kernel.Failure) finding.Damage {
	switch f.Kind {
	case kernel.KindPanic:
		return finding.Panic
	case simgo.KindRace:
		return finding.RacyAccess
	case failure.KindDeadlock:
		return finding.Deadlocked
	case simgo.KindLeak:
		return finding.Leaked
	case failure.KindStartup:
		return finding.FailedStart
	case simgo.KindLoop, simgo.KindRealIO, failure.KindTimeout, failure.KindLimit:
		return finding.Hung
	}
	return finding.FailedCheck
}
