package driver

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// confirming is a cache whose process has confirmed the suspicion "known".
type confirming struct{ run.Cache }

func (confirming) HasConfirmed(suspicion string) bool { return suspicion == "known" }

func TestOnlyOwnConfirmationsCount(t *testing.T) {
	l := &loop{State: new(State)}
	l.policy.References = confirming{}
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
		v := &verdict{Failure: c.failure, Outcome: &search.Outcome{References: run.References{Suspicions: c.suspicions}}}
		if got := l.mayJudgeOtherwise(v); got != c.isRepeated {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
