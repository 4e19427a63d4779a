package plan

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// signalTo returns the actor that shuts a node down. ok is false unless the node handles SIGTERM.
func signalTo(m *model.Model, node string) (_ judge.Actor, ok bool) {
	i := slices.IndexFunc(m.Servers, func(s system.Server) bool { return s.Name == node && s.Handler != "" })
	return judge.Actor{Role: judge.RoleSignal, Index: i}, i >= 0
}

// ShutdownsBesideSteps returns a trial for each step and its server. A server that gets no step, such
// as a worker, gets its signal beside each step with background work, and beside the last step.
func ShutdownsBesideSteps(m *model.Model) (trials []*trial.Trial) {
	for i, step := range m.Scenario.Steps {
		for _, s := range m.Servers {
			getsStep := func(known model.Step) bool { return slices.Contains(known.Servers, s.Name) }
			isWorker := !slices.ContainsFunc(m.Steps, getsStep) && (m.Steps[i].HasShortJob || i == m.Scenario.LastRequest())
			if signal, ok := signalTo(m, s.Name); ok && !step.Prepares && (getsStep(m.Steps[i]) || isWorker) {
				t := trial.OfStep(m, i, "a shutdown of "+s.Name+" beside")
				t.Sides = append(t.Sides, signal)
				trials = append(trials, t)
			}
		}
	}
	return trials
}

// ShutdownsBesideJobs returns a trial for each job, in the state that has the most data.
func ShutdownsBesideJobs(m *model.Model) (trials []*trial.Trial) {
	for n, j := range m.Jobs {
		if signal, ok := signalTo(m, j.Timer.Node); ok {
			trials = append(trials, &trial.Trial{
				Name:   j.Name,
				Key:    kernel.KeyOf("a shutdown beside " + j.Name),
				Before: judge.FirstSteps(stateWithMostData(m)).Steps(),
				Sides:  []judge.Actor{judge.JobActor(n), signal},
				Wait:   judge.WaitFor(n, 0, client.LeastLead),
			})
		}
	}
	return trials
}

// UnheldShutdowns returns the runs that need no survey. The signal comes as soon as the work has
// begun, or right after a response, when only background work is left. If a server goes on for a while
// after its signal, a step also comes just before the exit.
func (p *Planner) UnheldShutdowns(t *trial.Trial) []trial.Run {
	runs := []trial.Run{trial.Attempt{Trial: t, AtOnce: true}.Plan(true)}
	if t.Has(judge.RoleStep) {
		runs = append(runs, trial.Attempt{Trial: t, IsPrompt: true}.Plan(true))
	}
	if t.Has(judge.RoleStep) && p.model.TimeToExit() > system.Moment {
		runs = append(runs, trial.Attempt{Trial: t, Leader: 1, AtOnce: true}.Plan(true))
	}
	return runs
}

// HeldShutdowns returns a run for each place at which the signal can overtake the work. A step can
// also overtake the shutdown. The first round has one stall, for work that never waits.
func (p *Planner) HeldShutdowns(t *trial.Trial) []trial.Run {
	runs := p.holdsOf(trial.Attempt{Trial: t})
	firstStall := slices.IndexFunc(runs, func(planned trial.Run) bool { return planned.Stack != 0 })
	if t.Has(judge.RoleStep) {
		runs = append(runs, p.holdsOf(trial.Attempt{Trial: t, Leader: 1})...)
	}
	for i := range runs {
		runs[i].IsLikely = i == firstStall
	}
	return likelyFirst(append(runs, trial.Attempt{Trial: t}.Plan(false)))
}
