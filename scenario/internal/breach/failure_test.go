package breach

import (
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/pins"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

func TestPinOutlivesNamedAndAddedSteps(t *testing.T) {
	step := &script.Step{ID: "POST /pay\nlamp"}
	step.Name, step.NumberedName = "pay for the lamp", "POST /pay #2"
	got := FailureOf((&script.Scenario{Steps: []*script.Step{step}}), &judge.Failure{
		Promise: judge.IsSafeToRepeat,
		Subject: step.Name,
		Message: step.Name + " loses an effect when it is sent twice at once",
	})
	for _, c := range []struct {
		step, site string
		want       bool
	}{
		{"POST /pay #2", "POST /pay # loses an effect when it is sent twice at once", true},
		{"POST /pay", "POST /pay loses an effect when it is sent twice at once", true},
		{"pay for the lamp", "", true},
		{"POST /pay desk", "", false},
	} {
		pin := &fault.Expect{Kind: got.Kind, Check: c.step + " is safe to repeat", Site: c.site}
		if pins.Expects(pin, &got) != c.want {
			t.Errorf("a pin of %s expects the failure: %v", c.step, !c.want)
		}
	}
}
