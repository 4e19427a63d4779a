package failovers

import (
	"strings"
	"testing"
)

func TestWarningsOfFailoversSayWhatToRaise(t *testing.T) {
	takedowns := []Takedown{{Victim: "n1", IsLong: true}, {Victim: "n2", IsLong: true}}
	var c coverage
	want := func(text string) {
		t.Helper()
		if got := c.account().Warnings; len(got) != 1 || !strings.Contains(got[0], text) {
			t.Errorf("the warnings are %v, want one with %q", got, text)
		}
	}
	c.addBase(&Observation{Takedowns: takedowns}, false)
	want("before its first failover; raise FAULTLINE_BUDGET")
	c.addProbe(Case{Victim: "n1"}, &Observation{IsStalled: true})
	want("raise FAULTLINE_BUDGET for longer outages")
}
