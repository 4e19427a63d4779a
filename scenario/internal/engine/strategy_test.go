package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

func TestOrderOfTrials(t *testing.T) {
	pair, other := kinds[slices.IndexFunc(kinds, func(k *kind) bool { return k.isPair })], kinds[len(kinds)-1]
	s := &strategy{model: &model{scenario: new(Scenario), trials: []*trial{
		{name: "unlikelyPair", kind: pair, isUnlikely: true},
		{name: "pair", kind: pair},
		{name: "unlikelyOther", kind: other, isUnlikely: true},
		{name: "other", kind: other},
	}}}
	runs := map[string][]run.Overtaking{
		"pair": {
			{IsLikely: true}, {}, {IsLikely: true, Rank: 2}, {IsLikely: true, Rank: 1},
			{IsLikely: true, Leader: 1}, {IsLikely: true, AtOnce: true},
		},
		"unlikelyPair":  {{IsLikely: true}, {IsLikely: true}},
		"other":         {{IsLikely: true}},
		"unlikelyOther": {{IsLikely: true}},
	}
	got := map[bool][]string{}
	for r := s.Next(0); r != nil; r = s.Next(0) {
		next := s.queue[0]
		got[r.IsLater] = append(got[r.IsLater], fmt.Sprint(next.trial.name, next.index))
		s.Learn(&search.Outcome{Scenario: run.Scenario{Overtakings: runs[next.trial.name]}})
	}
	if want := strings.Fields("pair0 unlikelyPair0 pair4 other0 pair3 pair2 pair5"); !slices.Equal(got[false], want) {
		t.Errorf("the first round is %v, want %v", got[false], want)
	}
	if want := strings.Fields("unlikelyOther0 unlikelyPair1 pair1"); !slices.Equal(got[true], want) {
		t.Errorf("the later rounds are %v, want %v", got[true], want)
	}
}

func TestFailureSettlesOnlyItsSideOfARace(t *testing.T) {
	broken := &run.Result{Failure: &kernel.Failure{Facts: &kernel.Facts{Breach: new(kernel.Breach)}}}
	runs := run.Scenario{Overtakings: []run.Overtaking{{}, {}, {}, {Leader: 1}}}
	for _, c := range []struct {
		overlaps, mayBeAccepted bool
		left                    int
	}{{true, false, 1}, {true, true, 3}, {false, false, 3}} {
		k := kinds[slices.IndexFunc(kinds, func(k *kind) bool { return k.overlaps == c.overlaps })]
		s := &strategy{model: &model{scenario: new(Scenario), trials: []*trial{{kind: k}}}}
		s.Next(0)
		s.Learn(&search.Outcome{Failed: true, MayBeAccepted: c.mayBeAccepted, Result: broken, Scenario: runs})
		if s.Waiting() != c.left {
			t.Errorf("%+v: %d runs are left", c, s.Waiting())
		}
	}
}

func TestWatchBesideAPollerIsAWarning(t *testing.T) {
	m := &model{scenario: new(Scenario), watchedFor: time.Minute, watchCut: neverIdle}
	if got := m.warnings(); len(got) != 1 || !strings.Contains(got[0], "more than 1m0s may go unseen") {
		t.Errorf("the warnings are %q", got)
	}
}
