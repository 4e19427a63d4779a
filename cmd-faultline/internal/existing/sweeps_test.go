package existing

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestScenarioCountsOnceAndKeepsItsWarnings(t *testing.T) {
	p := packageRun{sweeps: []*protocol.SweepFailures{{Test: "TestA", Met: []string{"x"}, Warnings: []string{"add a Read"}}}}
	for _, name := range []string{"TestA/call_sites", "TestA", "TestAB"} {
		p.outcomes = append(p.outcomes, protocol.Outcome{Test: name, NotSimulated: protocol.OwnSimulation, RanNatively: true})
	}
	if got := p.withSweeps(); len(got) != 2 || got[0].OwnAccepted != 1 || len(got[0].Warnings) != 1 {
		t.Errorf("the outcomes are %+v", got)
	}
}
