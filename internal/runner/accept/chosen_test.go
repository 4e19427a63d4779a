package accept

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/recheck"
)

func TestOnlyChosenFindingsGetEntries(t *testing.T) {
	race := func(step, place string) finding.Cause {
		return finding.Cause{Trigger: finding.Race, Promise: "p", Steps: []string{step}, Fields: []string{step}, Places: []string{place}}
	}
	a, b, hidden := race("a", "x"), race("b", "y"), race("c", "y")
	list := &recheck.List{Findings: []recheck.Finding{
		{Causes: []string{a.Signature("TestA")}, Runs: []recheck.Run{{Entry: "one"}}},
		{Causes: []string{b.Signature("TestA")}, Runs: []recheck.Run{{Entry: "two"}}},
		{Title: "a hang"},
	}}
	for number, want := range map[int]string{1: "[a] one", 2: "[b] [c] two", 3: "cannot be accepted", 4: "has no finding 4"} {
		ledger, got := new(Ledger), ""
		if err := ledger.Choose(list, []int{number}); err != nil {
			got = err.Error()
		} else {
			for _, c := range ledger.chosen.causesAmong([]finding.Cause{a, b, hidden}) {
				got += fmt.Sprint(c.Steps, " ")
			}
			for _, e := range ledger.chosen.runsAmong([]finding.RunEntry{{Failure: "one"}, {Failure: "two"}}) {
				got += e.Failure
			}
		}
		if got != want && (number < 3 || !strings.Contains(got, want)) {
			t.Errorf("finding %d: got %q, want %q", number, got, want)
		}
	}
}
