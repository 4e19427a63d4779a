package plan

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// CrashesAtRest returns a trial that kills the servers when all their work is done. A crash at a call site always interrupts
// something, so only this crash shows a repeat that [script.Scenario.AtLeastOnce] does not excuse.
func CrashesAtRest(m *model.Model) []*trial.Trial {
	if len(m.Spec.AtLeastOnce) == 0 || !slices.ContainsFunc(m.Rules, isKill) {
		return nil
	}
	const name = "a crash at rest"
	return []*trial.Trial{{Name: name, Key: kernel.KeyOf(name)}}
}

func isKill(r fault.Rule) bool { return r.Kind == fault.Kill && len(r.Whens) == 0 }

// CrashAtRest returns the run of that trial. Its schedule has only a fault, like the schedule of a seed.
func (p *Planner) CrashAtRest(_ *trial.Trial) []trial.Run {
	m := p.model
	kill := fault.Fault{
		ID:     "kill-at-rest",
		Kind:   fault.Kill,
		At:     m.Ready + m.FaultPhase() + m.BusyAfterSteps(),
		For:    system.Moment,
		Target: m.Rules[slices.IndexFunc(m.Rules, isKill)].Target,
	}
	if len(kill.Target.Nodes) == 0 {
		kill.Target.Pick = fault.All
	}
	schedule := &fault.Schedule{Seed: reference.UsualSeed, Ready: m.Ready, Quiet: kill.At + time.Second, Faults: []fault.Fault{kill}}
	return []trial.Run{{Overtaking: run.Overtaking{IsLikely: true}, Schedule: schedule}}
}
