package sweep

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// confirming is a scenario whose process has confirmed the suspicion "known".
type confirming struct{ Scenario }

func (confirming) HasConfirmed(suspicion string) bool { return suspicion == "known" }

func TestOnlyOwnConfirmationsCount(t *testing.T) {
	d := &driver{config: new(config)}
	d.opt.Scenario = confirming{}
	for _, c := range []struct {
		failure    string
		suspicions []string
		isRepeated bool
	}{
		{"", nil, false},
		{"lost", nil, false},
		{"", []string{"new"}, false},
		{"", []string{"known"}, true},
		{"lost", []string{"new"}, true},
	} {
		v := &verdict{Failure: c.failure, Outcome: &search.Outcome{Scenario: run.Scenario{Suspicions: c.suspicions}}}
		if got := d.mayJudgeOtherwise(v); got != c.isRepeated {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
