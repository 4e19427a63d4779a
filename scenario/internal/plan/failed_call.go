package plan

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// repeatedFaults lead to the error paths of a call: a bad status, a broken connection and a timeout. The call has no effect,
// so the next request gets to the same call.
var repeatedFaults = []fault.Kind{fault.TryLater, fault.CutRequest, fault.NoAnswer}

// FailingRequests returns a trial for each request that makes a server call another node.
func FailingRequests(m *model.Model) []*trial.Trial {
	trials := trialsOfRequests(m, "failed calls of")
	for _, t := range trials {
		t.Sides = t.Sides[:1]
		t.IsCovered = !t.Load.CallsOtherNodes || len(m.Rules.Only(repeatedFaults...)) == 0
	}
	return trials
}

// FailedCalls returns a run for each line at which a request calls another node, and each way in which that call fails.
// A status is cheap, because it needs no new connection. So only such runs are likely, and they have more repeats.
func (p *Planner) FailedCalls(t *trial.Trial) []trial.Run {
	seen := map[string]bool{}
	runs := p.faultsOf(t, func(at fault.Trial) bool {
		place := at.Place
		isCall := place.Node != system.CustomerNode && (place.Op == kernel.OpRequest || place.Op == kernel.OpHTTP)
		key := fmt.Sprint(at.Fault.Kind, place.Node, place.Lines)
		if !isCall || seen[key] || !slices.Contains(repeatedFaults, at.Fault.Kind) {
			return false
		}
		seen[key] = true
		return true
	})
	for i := range runs {
		planned := &runs[i]
		if faults := planned.Schedule.Faults; len(faults) > 0 {
			if planned.IsLikely = faults[0].Kind == fault.TryLater; planned.IsLikely {
				planned.Schedule.Choices = []kernel.Choice{trial.Attempt{Trial: t, IsLarge: true}.Choice()}
			}
		}
	}
	return likelyFirst(runs)
}
