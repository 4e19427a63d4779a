package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/strategy"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
	"github.com/hmdsefi/faultline/scenario/internal/upgrade"
	"github.com/hmdsefi/faultline/simgo"
)

// Near implements [findings.Engine]. A new step moves the later steps, so the times of a pin no longer fit. But its
// pair, and the name of its check, still say which steps are meant.
func (r *runner) Near(pin *fault.Schedule) (nearby []pins.Nearby) {
	schedules, how := atTodaysTimes(r.model, pin), "with its faults at today's times of the steps"
	if upgrade.IsIn(pin) {
		schedules, how = r.upgrades.WithFaultAtOtherCalls(pin), "with its fault at another call of the upgrade"
	} else if a, ok := r.catalog.AttemptIn(r.catalog.WithTodaysSteps(pin)); ok {
		return r.nearInTrial(a.Trial)
	}
	for _, s := range schedules {
		nearby = append(nearby, pins.Nearby{Schedule: s, How: how})
	}
	return nearby
}

// nearInTrial returns all runs of a trial. They have the names under which the search makes them,
// so that the search need not repeat them.
func (r *runner) nearInTrial(t *trial.Trial) (nearby []pins.Nearby) {
	for i, planned := range r.runsOf(t) {
		near := pins.Nearby{Schedule: planned.Schedule, How: "in another run of the same steps"}
		if slices.Contains(r.catalog.Trials, t) {
			near.Experiment = &strategy.Run{Trial: t.ID(), Index: i}
		}
		nearby = append(nearby, near)
	}
	return nearby
}

// offerStalls sets [run.Evidence.Stalls].
func (r *runner) offerStalls(x *run.Result) {
	if x.System == nil {
		return
	}
	x.System.Evidence.Stalls = func() (stalls []kernel.Choice) {
		a, ok := r.catalog.AttemptIn(x.System.Schedule())
		if !ok {
			return nil
		}
		for _, planned := range r.runsOf(a.Trial) {
			if i := slices.IndexFunc(planned.Schedule.Choices, simgo.IsStall); i >= 0 && planned.Leader == a.Leader {
				stalls = append(stalls, planned.Schedule.Choices[i])
			}
		}
		return stalls
	}
}

// atTodaysTimes returns a pin as it would be if any one step were new, and with its faults at the calls of the step that
// its check names.
func atTodaysTimes(m *model.Model, pin *fault.Schedule) (schedules []*fault.Schedule) {
	if len(pin.Faults) == 0 || pin.Expect == nil {
		return nil
	}
	for i, step := range m.Scenario.Steps {
		if i > 0 {
			schedules = append(schedules, postponed(pin, m.Steps[i].Begins-m.Steps[i-1].Begins))
		}
		if step.IsSubjectOf(pin.Expect.Check) {
			justBefore := pin.Ready + m.Steps[i].Begins - system.Moment
			for s := range pins.AtNearbyCalls(postponed(pin, justBefore-pin.Faults[0].At)) {
				schedules = append(schedules, s)
			}
		}
	}
	return schedules
}

func postponed(pin *fault.Schedule, by time.Duration) *fault.Schedule {
	s := *pin
	s.Expect, s.Faults = nil, slices.Clone(pin.Faults)
	s.Quiet += max(by, 0)
	s.Duration += max(by, 0)
	for i := range s.Faults {
		s.Faults[i].At = max(s.Faults[i].At+by, 0)
	}
	return &s
}
