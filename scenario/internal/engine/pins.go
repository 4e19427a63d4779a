package engine

import (
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/pins"
)

// Near implements [bridge.Scenario]. A new step moves the later steps, so the times of a pin no longer fit. But its
// pair, and the name of its check, still say which steps are meant.
func (r *runner) Near(pin *fault.Schedule) iter.Seq2[*fault.Schedule, string] {
	return func(yield func(*fault.Schedule, string) bool) {
		schedules, how := r.model.atTodaysTimes(pin), "with its faults at today's times of the steps"
		if a, ok := r.model.attemptIn(pin); ok {
			schedules, how = nil, "with the same steps at once"
			for _, planned := range r.runsOf(a.trial) {
				schedules = append(schedules, planned.schedule)
			}
		}
		if isUpgrade(pin) {
			schedules, how = r.withFaultAtOtherCalls(pin), "with its fault at another call of the upgrade"
		}
		for _, s := range schedules {
			if !yield(s, how) {
				return
			}
		}
	}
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
		if strings.HasPrefix(pin.Expect.Check, step.name+" ") || strings.HasPrefix(pin.Expect.Check, step.formerName+" ") {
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
