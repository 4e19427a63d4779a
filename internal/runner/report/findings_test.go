package report

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

func TestFindingsOfAScenarioAreGrouped(t *testing.T) {
	s := Summary{Scenario: new(Scenario)}
	add := func(check string, kind fault.Kind, blame run.Blame) {
		s.Found(&kernel.Failure{Check: check, Message: check}, Cause{Fault: kind, OfScenario: true, Blame: blame}, "seed")
	}
	add("order is lost", "", run.Blame{Effect: "order state"})
	add("order is lost", fault.Kill, run.Blame{Effect: "order state", Suspect: "job"})
	add("order is lost", fault.PowerLoss, run.Blame{Effect: "order state", Suspect: "rename"})
	add("name is lost", fault.PowerLoss, run.Blame{Suspect: "rename"})
	add("refund is lost", fault.Kill, run.Blame{Suspect: "job"})
	add("order is half done", fault.Kill, run.Blame{Effect: "order state"})
	var got strings.Builder
	s.writeFindings(&got)
	const want = `
	finding 1, in 3 runs: order is lost (first: seed)
	  also from that call, in 1 run: refund is lost (first: seed)
	  also in that field, in 1 run: order is half done (first: seed)
	finding 2, in 1 run: name is lost (first: seed)`
	if got.String() != want {
		t.Errorf("the findings are:%s\nwant:%s", &got, want)
	}
}

func TestRepeatedStepHidesNoLostStep(t *testing.T) {
	s := Summary{Scenario: new(Scenario)}
	f := &kernel.Failure{Check: "click is kept", Message: "clicks is wrong"}
	for _, isLost := range []bool{false, true, true} {
		s.Found(f, Cause{OfScenario: true, Blame: run.Blame{Effect: "clicks", IsLost: isLost}}, "seed")
	}
	var got strings.Builder
	s.writeFindings(&got)
	const want = `
	finding 1, in 1 run: clicks is wrong (first: seed)
	  also in that field, in 2 runs: clicks is wrong; the step is lost (first: seed)`
	if got.String() != want {
		t.Errorf("the findings are:%s\nwant:%s", &got, want)
	}
}
