package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// crashesAtRest returns a trial that kills the servers when all their work is done. A crash at a call site always interrupts
// something, so only this crash shows a repeat that [Scenario.AtLeastOnce] does not excuse.
func crashesAtRest(m *model) []*trial {
	if len(m.spec.AtLeastOnce) == 0 || !slices.ContainsFunc(m.rules, isKill) {
		return nil
	}
	const name = "a crash at rest"
	return []*trial{{name: name, key: kernel.KeyOf(name)}}
}

func isKill(r fault.Rule) bool { return r.Kind == fault.Kill && len(r.Whens) == 0 }

// crashAtRest returns the run of that trial. Its schedule has only a fault, like the schedule of a seed.
func crashAtRest(r *runner, _ *trial) []plannedRun {
	m := r.model
	kill := fault.Fault{
		ID:     "kill-at-rest",
		Kind:   fault.Kill,
		At:     m.ready + m.faultPhase() + m.busyAfterSteps(),
		For:    moment,
		Target: m.rules[slices.IndexFunc(m.rules, isKill)].Target,
	}
	if len(kill.Target.Nodes) == 0 {
		kill.Target.Pick = fault.All
	}
	schedule := &fault.Schedule{Seed: variation{}.seed(), Ready: m.ready, Quiet: kill.At + time.Second, Faults: []fault.Fault{kill}}
	return []plannedRun{{Overtaking: run.Overtaking{IsLikely: true}, schedule: schedule}}
}
