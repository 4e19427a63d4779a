package suite

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

// A pass on the real machine sets such a test aside, so it must never have a bug that needs a schedule.
func TestWhichFailuresMayBeGapsOfTheSimulation(t *testing.T) {
	alone, race := finding.Finding{Class: finding.Alone}, finding.Finding{Class: finding.Order}
	for name, c := range map[string]struct {
		findings        []finding.Finding
		failsLate, want bool
	}{
		"in every schedule":     {findings: []finding.Finding{alone}, want: true},
		"after the test's end":  {findings: []finding.Finding{alone}, failsLate: true},
		"beside a race":         {findings: []finding.Finding{alone, race}},
		"only a timing failure": {findings: []finding.Finding{{Class: finding.Timing}}},
	} {
		var n node
		n.result.Findings, n.result.FailsLate = c.findings, c.failsLate
		if got := n.failsAlone(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
