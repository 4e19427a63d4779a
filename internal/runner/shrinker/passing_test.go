package shrinker

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// The variations lack more and more, and each says what. Operations and the setup always stay.
func TestVariations(t *testing.T) {
	stay := []kernel.Choice{{Point: "work/c/op", N: 1, Value: 1}, {Point: "setup/servers", Value: 3}}
	stall := kernel.Choice{Point: "go/n1/stall", Value: 1}
	for _, c := range []struct {
		faults []fault.Fault
		want   []string
	}{
		{nil, []string{"the switches: 0 faults, 2 choices"}},
		{[]fault.Fault{power("a", time.Second, "n1")}, []string{"the power loss: 0 faults, 3 choices", "the faults and the switches: 0 faults, 2 choices"}},
		{[]fault.Fault{power("a", time.Second, "n1"), power("b", 2*time.Second, "n2"), power("c", 3*time.Second, "n1")}, []string{
			"the last power loss on n1: 2 faults, 3 choices",
			"the power loss on n2: 2 faults, 3 choices",
			"the second to last power loss on n1: 2 faults, 3 choices",
			"the faults: 0 faults, 3 choices",
			"the faults and the switches: 0 faults, 2 choices",
		}},
	} {
		var got []string
		for _, v := range variationsOf(&fault.Schedule{Duration: time.Minute, Faults: c.faults, Choices: append(stay, stall)}) {
			got = append(got, fmt.Sprintf("%s: %d faults, %d choices", v.without, len(v.schedule.Faults), len(v.schedule.Choices)))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
