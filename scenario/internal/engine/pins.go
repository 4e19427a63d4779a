package engine

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Near implements [findings.Engine]. A new step moves the later steps, so the times of a pin no longer fit. But its
// pair, and the name of its check, still say which steps are meant.
func (r *runner) Near(pin *fault.Schedule) (nearby []pins.Nearby) {
	schedules, how := r.model.atTodaysTimes(pin), "with its faults at today's times of the steps"
	if isUpgrade(pin) {
		schedules, how = r.withFaultAtOtherCalls(pin), "with its fault at another call of the upgrade"
	} else if a, ok := r.model.attemptIn(r.model.withTodaysSteps(pin)); ok {
		return r.nearInTrial(a.trial)
	}
	for _, s := range schedules {
		nearby = append(nearby, pins.Nearby{Schedule: s, How: how})
	}
	return nearby
}

// nearInTrial returns all runs of a trial. They have the names under which the search makes them,
// so that the search need not repeat them.
func (r *runner) nearInTrial(t *trial) (nearby []pins.Nearby) {
	for i, planned := range r.runsOf(t) {
		near := pins.Nearby{Schedule: planned.schedule, How: "in another run of the same steps"}
		if slices.Contains(r.model.trials, t) {
			near.Sites = &run.AtSites{Phase: run.Phase(fmt.Sprint(trialPhase, t.id(), ".", i))}
		}
		nearby = append(nearby, near)
	}
	return nearby
}

// namedAttempts yields all attempts, each with its name for [fault.Schedule.Trial].
func (m *model) namedAttempts(yield func(string, attempt) bool) {
	names := numbering{}
	for _, t := range m.trials {
		name := names.next(strings.TrimPrefix(t.kind.noun.one+": "+t.name, ": "))
		for i, a := range t.attempts() {
			if !yield(strings.ToValidUTF8(fmt.Sprint(name, ", variant ", i+1), ""), a) {
				return
			}
		}
	}
}

// nameTrial lets the schedule of a run name its steps.
func (m *model) nameTrial(x *run.Result) {
	if x.System == nil {
		return
	}
	record := x.System.Schedule
	x.System.Schedule = func() *fault.Schedule {
		s := record()
		if own, ok := m.attemptIn(s); ok {
			for name, a := range m.namedAttempts {
				if a == own {
					s.Trial = name
				}
			}
		}
		return s
	}
}

// offerStalls sets [run.Evidence.Stalls].
func (r *runner) offerStalls(x *run.Result) {
	if x.System == nil {
		return
	}
	x.System.Evidence.Stalls = func() (stalls []kernel.Choice) {
		a, ok := r.model.attemptIn(x.System.Schedule())
		if !ok {
			return nil
		}
		for _, planned := range r.runsOf(a.trial) {
			if i := slices.IndexFunc(planned.schedule.Choices, simgo.IsStall); i >= 0 && planned.Leader == a.leader {
				stalls = append(stalls, planned.schedule.Choices[i])
			}
		}
		return stalls
	}
}

// withTodaysSteps finds the steps of a schedule by their names, if their bodies have changed.
// Otherwise it returns the schedule itself, which may be nil.
func (m *model) withTodaysSteps(s *fault.Schedule) *fault.Schedule {
	if _, fits := m.attemptIn(s); fits || !isTrial(s) || s.Trial == "" {
		return s
	}
	for name, a := range m.namedAttempts {
		if name == s.Trial {
			today := *s
			today.Choices = slices.Clone(s.Choices)
			today.Choices[slices.IndexFunc(s.Choices, choice.IsTrial)] = a.choice()
			return &today
		}
	}
	return s
}

// oldStepOf returns the step that a choice gives to the old release, or -1.
func (s *Scenario) oldStepOf(c kernel.Choice) int {
	if i := slices.IndexFunc(s.steps, func(step *Step) bool { return kernel.KeyOf(step.id) == c.Of }); i >= 0 {
		return i
	}
	return slices.IndexFunc(s.steps, func(step *Step) bool {
		return c.Point == choice.OldStepPrefix+step.name || c.Point == choice.OldReplicaPrefix+step.name
	})
}

// withFaultAtOtherCalls returns the pin of an interrupted upgrade with that kind of fault at each of today's calls.
func (r *runner) withFaultAtOtherCalls(pin *fault.Schedule) (schedules []*fault.Schedule) {
	u, _ := r.upgradeIn(pin) // the pin has just passed
	if u == nil || len(pin.Faults) == 0 {
		return nil
	}
	for _, planned := range r.interruptionsOf(u) {
		if planned.schedule.Faults[0].Kind == pin.Faults[0].Kind {
			schedules = append(schedules, planned.schedule)
		}
	}
	return schedules
}

// atTodaysTimes returns a pin as it would be if any one step were new, and with its faults at the calls of the step that
// its check names.
func (m *model) atTodaysTimes(pin *fault.Schedule) (schedules []*fault.Schedule) {
	if len(pin.Faults) == 0 || pin.Expect == nil {
		return nil
	}
	for i, step := range m.scenario.steps {
		if i > 0 {
			schedules = append(schedules, postponed(pin, m.steps[i].begins-m.steps[i-1].begins))
		}
		if step.isSubjectOf(pin.Expect.Check) {
			justBefore := pin.Ready + m.steps[i].begins - moment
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
