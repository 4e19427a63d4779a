package failovers

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

func TestWarningsOfFailoversSayWhatToRaise(t *testing.T) {
	takedowns := []fault.Takedown{{Victim: "n1", IsLong: true}, {Victim: "n2", IsLong: true}}
	var c coverage
	want := func(text string) {
		t.Helper()
		if got := c.account().Warnings; len(got) != 1 || !strings.Contains(got[0], text) {
			t.Errorf("the warnings are %v, want one with %q", got, text)
		}
	}
	c.addBase(&Observation{Cluster: &run.Cluster{Takedowns: takedowns}}, false)
	want("before its first failover; raise FAULTLINE_BUDGET")
	c.addProbe(Case{Victim: "n1"}, &Observation{IsStalled: true})
	want("raise FAULTLINE_BUDGET for longer outages")
}
