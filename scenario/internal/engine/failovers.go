package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/searches/failovers"
	"github.com/hmdsefi/faultline/internal/runner/world/plan"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// isAroundOutage reports whether a run belongs to the search of failovers, or replays such a run.
func isAroundOutage(p *plan.Plan) bool {
	isMark := func(c kernel.Choice) bool { return c.Point == choice.AroundOutage }
	_, isOfSearch := p.Experiment.(*failovers.Run)
	return isOfSearch || p.Replay != nil && slices.ContainsFunc(p.Replay.Choices, isMark)
}

// prepareOutage marks the schedule of such a run, and sets its phases.
func prepareOutage(m *model.Model, s *system.System) {
	s.Sim.ChoicePoint(choice.AroundOutage).Settle(0, 1)
	switch planned := s.Plan.Conditions.FaultPhase; {
	case s.Plan.Replay != nil: // The schedule has the length.
		s.Plan.SetLengths(time.Millisecond, m.Settle)
	case planned == 0:
		s.Plan.SetLengths(m.OutagePhase(), m.Settle)
	default: // The steps need their time, however short the outage is.
		s.Plan.SetLengths(max(planned, m.FaultPhase()), m.Settle)
	}
}

// offerReplicas tells the search of failovers what it may do. It takes away only replicas, because nothing replaces
// another server.
//
// With the default faults, an outage may last for minutes, and a cut also takes away the services. That is where
// replicas keep their leases.
func offerReplicas(s *system.System, hasDefaultFaults bool) {
	s.Plan.HasListedOperations = true
	s.Plan.Allowances = func() []fault.Allowance {
		rules := s.Plan.Rules()
		if hasDefaultFaults {
			rules = slices.Concat(fault.LongOutages(), rules) // Those come first, because no seed has them.
		}
		replicas := slices.Concat(s.Replicas...)
		list := s.Machines.Injector.Allowances(rules)
		for i, a := range list {
			list[i].Victims = slices.DeleteFunc(a.Victims, func(victim string) bool { return !slices.Contains(replicas, victim) })
			if hasDefaultFaults && a.Rule.Kind == fault.Isolate && len(a.Rule.Peers) > 0 {
				list[i].Rule.Peers = slices.Concat(a.Rule.Peers, s.Services.Names())
			}
		}
		return list
	}
}
