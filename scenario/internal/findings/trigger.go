package findings

import (
	"slices"
	"sync"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/system"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/internal/runner/wording"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// harshest returns the trigger of a failure if it needs all faults of its run.
func harshest(x *run.Result) finding.Trigger {
	switch {
	case isOfOverlap(x.Failure), x.Failure.Kind == simgo.KindRace:
		return finding.Race
	case x.Scenario.HasSignaled:
		return triggerOfSignal(x.Failure)
	case x.System == nil, x.Scenario.HasHungUp:
		return finding.FailedCall
	}
	trigger := finding.NoFault
	for _, f := range x.System.Injector.Faults() {
		if f.Outcome == fault.Fired {
			trigger = max(trigger, system.TriggerOf(f.Kind))
		}
	}
	return trigger
}

// triggerOfSignal tells a failure of the shutdown itself from a loss that any end of the process causes.
func triggerOfSignal(f *kernel.Failure) finding.Trigger {
	if damage := damageOf(f); damage == finding.BadShutdown || damage == finding.Panic {
		return finding.Shutdown
	}
	return finding.Kill
}

// only returns a schedule with the faults that have fired and whose triggers are wanted. Lost messages and stalls count
// as failed calls.
func only(s *fault.Schedule, isWanted func(finding.Trigger) bool) *fault.Schedule {
	part := variant.WithoutFaults(s, func(f fault.Fault) bool { return !isWanted(system.TriggerOf(f.Kind)) })
	if !isWanted(finding.FailedCall) {
		part.Choices = slices.DeleteFunc(slices.Clone(s.Choices), disturbs)
	}
	return part
}

func disturbs(c kernel.Choice) bool {
	_, isOperation := choice.IsOperation(c)
	return !isOperation && !choice.IsShared(c) && !choice.OfSetup(c) && c.Point != choice.Start
}

func upTo(s *fault.Schedule, most finding.Trigger) *fault.Schedule {
	return only(s, func(t finding.Trigger) bool { return t <= most })
}

func size(s *fault.Schedule) int { return len(s.Faults) + len(s.Choices) }

// findTrigger replays a recorded run with harsher and harsher parts of its schedule, until the failure is there.
func (f *inquiry) findTrigger(try variant.Try, full *run.Result) {
	unsynced := *f
	spareFiles := sync.OnceValue(func() bool { return unsynced.findUnsynced(try, full) })
	if f.Cause.Trigger == finding.PowerLoss && (f.needsItsFault() || f.Cause.IsLost) {
		if passes := spareFiles(); passes || f.needsItsFault() { // no milder part needs a replay then
			*f = unsynced
			return
		}
	}
	all := upTo(full.System.Schedule(), finding.PowerLoss)
	tried := -1 // the size of the latest part
	for _, trigger := range []finding.Trigger{finding.NoFault, finding.FailedCall, finding.Kill, finding.PowerLoss} {
		part := upTo(all, trigger)
		isNew := size(part) > tried
		f.Cause.Trigger, tried = trigger, size(part)
		if size(part) == size(all) || isNew && f.recursIn(try(f.Replaying(part, kernel.LevelHash))) {
			break
		}
	}
	needed := f.Cause.Trigger
	if rest := only(all, func(t finding.Trigger) bool { return t != needed }); len(rest.Faults) > 0 && size(rest) < size(all) {
		f.behind = rest
	}
	switch isRace := slices.ContainsFunc(all.Choices, choice.IsRace); {
	case isRace && needed == finding.FailedCall: // its hold only makes the steps overlap
		f.Cause.Trigger = finding.Race
	case isRace && needed == finding.NoFault && mayNeedOverlap(full.Failure) &&
		!f.recursIn(try(f.Replaying(inOrder(all), kernel.LevelHash))):
		f.Cause.Trigger = finding.Race
	case needed == finding.PowerLoss:
		if spareFiles(); unsynced.Unsynced == nil {
			unsynced.behind = f.behind
		}
		*f = unsynced
	}
}

// needsOnlyCuts reports whether the failed calls that trigger a failure can all come from partitions.
func (f *inquiry) needsOnlyCuts(try variant.Try, full *run.Result) bool {
	if f.Cause.Trigger != finding.FailedCall || f.Result.Scenario.HasHungUp {
		return false
	}
	mild := upTo(full.System.Schedule(), finding.FailedCall)
	cuts := variant.WithoutFaults(mild, func(f fault.Fault) bool { return !wording.IsPartition(f.Kind) })
	if len(cuts.Faults) == 0 {
		return false
	}
	return size(cuts) == size(mild) || failure.Same(try(f.Replaying(cuts, kernel.LevelHash)).Failure, f.Result.Failure)
}

// mayNeedOverlap reports whether the scenario cannot know if a failure comes from a race. That holds for a crash, and for
// a state that a restart changes.
func mayNeedOverlap(f *kernel.Failure) bool {
	b := failure.KeyOf(f).Breach
	return b == nil || b.Promise == finding.SurvivesRestart
}

// inOrder returns a schedule in which the steps come one at a time, without faults.
func inOrder(s *fault.Schedule) *fault.Schedule { return &fault.Schedule{Seed: s.Seed} }

// recursIn reports whether a replay has the failure. If some of its fields are wrong even without a fault, those
// become the cause. The others can be judged only behind it.
func (f *inquiry) recursIn(x *run.Result) bool {
	if failure.Same(x.Failure, f.Result.Failure) {
		return true
	}
	if f.Cause.Trigger != finding.NoFault || !x.IsRepeatable() {
		return false
	}
	calm := symptomsOf(x)
	if !calm.Explains(f.Cause) {
		return false
	}
	f.Cause = calm
	return true
}
