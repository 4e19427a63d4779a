package findings

import (
	"path"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/kernel"
)

// Near implements [driver.Kind].
func (k *Kind) Near(r pins.Recorded) pins.Neighbors {
	all := atSameSite(r)
	if all == nil {
		all = append(r.AtNearbyCalls(), k.Engine.Near(r.Schedule)...)
	}
	if !slices.ContainsFunc(r.Schedule.Choices, choice.IsTrial) { // the search of call sites plays no trial
		all = append(all, r.AtTodaysCalls()...)
	}
	return pins.Neighbors{Runs: all, AreExact: true}
}

// atSameSite returns the runs that have a schedule's fault at the calls of the same functions. It
// returns nil unless the schedule needs only that fault, and the search still has it.
func atSameSite(r pins.Recorded) (list []pins.Nearby) {
	faults := r.Schedule.Faults
	needsChoice := slices.ContainsFunc(r.Schedule.Choices, func(c kernel.Choice) bool { return !choice.IsShared(c) })
	if needsChoice || len(faults) != 1 || faults[0].When.Site == "" {
		return nil
	}
	survey, id := r.Survey(), faults[0].ID
	if survey == nil {
		return nil
	}
	own, isThere := survey.Trial(id)
	if !isThere {
		return nil
	}
	list = append(list, r.WithFaultOf(own))
	site := strings.TrimSuffix(id, path.Ext(id)) + "." // The number of the call follows.
	for round, hasMore := 0, true; hasMore && round < pins.NearbyCalls; round++ {
		var trials []fault.Trial
		trials, hasMore = survey.Trials(round, nil)
		for _, trial := range trials {
			if strings.HasPrefix(trial.Fault.ID, site) && (round == 0 || r.Blames(trial) || !r.Blames(own)) {
				list = append(list, r.WithFaultOf(trial))
			}
		}
	}
	return list
}
