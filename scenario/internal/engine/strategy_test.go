package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
)

func TestSearchGoesBreadthFirst(t *testing.T) {
	pair := kinds[slices.IndexFunc(kinds, func(k *kind) bool { return k.isPair })]
	burst := kinds[slices.IndexFunc(kinds, func(k *kind) bool { return k.noun.one == "burst" })]
	m := &model{scenario: &Scenario{steps: []*Step{{id: "a"}, {id: "b"}, {id: "c"}}}}
	for _, name := range strings.Fields("aa ab ac bb bc a b") {
		next := &trial{name: name, kind: pair, isUnlikely: name == "bc" || name == "b"}
		if len(name) == 1 {
			next.kind = burst
		}
		for _, letter := range name {
			next.sides = append(next.sides, aStep(int(letter-'a')))
		}
		m.trials = append(m.trials, next)
	}
	lists := map[string][]run.Overtaking{
		"aa0": {{}, {}, {IsLikely: true, Rank: 2}, {IsLikely: true, Rank: 1}},
		"ab0": {{}, {IsLikely: true, Leader: 1, OpensList: true}},
		"ab1": {{Leader: 1}, {Leader: 1}},
	}
	s, got := &strategy{model: m}, map[search.Round]string{}
	for r := s.Next(0); r != nil; r = s.Next(0) {
		name := fmt.Sprint(s.queue[0].trial.name, s.queue[0].index)
		got[r.Round] += " " + name
		if lists[name] == nil && s.queue[0].index == 0 {
			lists[name] = []run.Overtaking{{}}
		}
		s.Learn(&search.Outcome{Scenario: run.Scenario{Overtakings: lists[name]}})
	}
	want := map[search.Round]string{
		search.Opening:    " aa0 a0 bb0 b0 ab0",
		search.FirstRound: " aa3 aa2 ac0 ab1",
		search.LaterRound: " bc0 aa1 ab2",
	}
	if !maps.Equal(got, want) {
		t.Errorf("the rounds are %v, want %v", got, want)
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
	m := &model{scenario: new(Scenario), watchedFor: time.Minute, watchCut: neverIdle, hasTimers: true}
	if got := m.warnings(); len(got) != 1 || !strings.Contains(got[0], "more than 1m0s may go unseen") {
		t.Errorf("the warnings are %q", got)
	}
}
