package plan

import (
	"cmp"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failover"
)

// resizeForFailover gives the fault phase the length that a run of the search of failovers asks for. The quiet
// phase keeps its length.
func (p *Plan) resizeForFailover() {
	if p.Failover != nil && p.Failover.Phase > 0 && p.Quiet > 0 {
		p.IsShortened = p.Failover.Phase < p.Quiet
		p.Quiet, p.End = p.Failover.Phase, p.End+p.Failover.Phase-p.Quiet
	}
}

// takedowns returns what the rules allow the search of failovers.
func (p *Plan) takedowns() []fault.Takedown {
	if cmp.Or(p.Quiet, p.End)-p.Ready < time.Millisecond { // the shortest outage
		return nil
	}
	if p.Takedowns != nil {
		return p.Takedowns()
	}
	return p.injector.Takedowns(p.rules)
}

// failoverSystem returns what the search of failovers needs to know of the test.
func (p *Plan) failoverSystem() failover.System {
	const leastForTwoFaults = 5 // servers, of which a majority must stay
	takedowns := p.takedowns()
	return failover.System{
		Takedowns:  takedowns,
		Writes:     p.Writes,
		Ready:      p.Ready,
		Quiet:      cmp.Or(p.Quiet, p.End),
		CanResize:  p.Quiet > 0 && len(p.script) == 0,
		MayOverlap: p.Unrestricted || len(failover.Servers(takedowns)) >= leastForTwoFaults,

		HasListedOperations: p.HasListedOperations,
	}
}
