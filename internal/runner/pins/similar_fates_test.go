package pins

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// The scheduler refuses a pick that has lost its key.
func TestSimilarSchedulesMoveOnlyFates(t *testing.T) {
	pick, fate := kernel.Choice{Point: "go/app/pick", N: 3, Value: 1, Of: 7}, kernel.Choice{Point: "net/a/b/fate", N: 3, Value: 1, Of: 8}
	moved := 0
	for s, how := range Similar(&fault.Schedule{Choices: []kernel.Choice{pick, fate}}, 0, 0) {
		if !slices.Contains(s.Choices, pick) {
			t.Fatalf("%s, the choices are %v", how, s.Choices)
		}
		if !slices.Contains(s.Choices, fate) {
			moved++
		}
	}
	if moved == 0 {
		t.Error("no schedule moves the fate")
	}
}
