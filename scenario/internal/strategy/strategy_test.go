package strategy

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

func TestSearchGoesBreadthFirst(t *testing.T) {
	pair, burst := &trial.Kind{Overlaps: true, IsPair: true}, &trial.Kind{Overlaps: true}
	all := &trial.Catalog{Kinds: []*trial.Kind{pair, burst}}
	m := &model.Model{Scenario: &script.Scenario{Steps: []*script.Step{{ID: "a"}, {ID: "b"}, {ID: "c"}}}}
	for _, name := range strings.Fields("aa ab ac bb bc a b") {
		next := &trial.Trial{Name: name, Kind: pair, IsUnlikely: name == "bc" || name == "b"}
		if len(name) == 1 {
			next.Kind = burst
		}
		for _, letter := range name {
			next.Sides = append(next.Sides, judge.StepActor(int(letter-'a')))
		}
		all.Trials = append(all.Trials, next)
	}
	lists := map[string][]run.Overtaking{
		"aa0": {{}, {}, {IsLikely: true, Rank: 2}, {IsLikely: true, Rank: 1}},
		"ab0": {{}, {IsLikely: true, Leader: 1, OpensList: true}},
		"ab1": {{Leader: 1}, {Leader: 1}},
	}
	s, got := &strategy{model: m, catalog: all}, map[search.Round]string{}
	for r := s.Next(0); r != nil; r = s.Next(0) {
		name := fmt.Sprint(s.queue[0].trial.Name, s.queue[0].index)
		got[r.Round] += " " + name
		if lists[name] == nil && s.queue[0].index == 0 {
			lists[name] = []run.Overtaking{{}}
		}
		s.Learn(&search.Outcome{Observation: search.Observation{Value: &observation{lists[name]}}})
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
	runs := search.Observation{Value: &observation{[]run.Overtaking{{}, {}, {}, {Leader: 1}}}}
	for _, c := range []struct {
		overlaps, mayBeAccepted bool
		left                    int
	}{{true, false, 1}, {true, true, 3}, {false, false, 3}} {
		k := &trial.Kind{Overlaps: c.overlaps}
		all := &trial.Catalog{Kinds: []*trial.Kind{k}, Trials: []*trial.Trial{{Kind: k}}}
		s := &strategy{model: &model.Model{Scenario: new(script.Scenario)}, catalog: all}
		s.Next(0)
		s.Learn(&search.Outcome{Failed: true, MayBeAccepted: c.mayBeAccepted, Result: broken, Observation: runs})
		if s.Waiting() != c.left {
			t.Errorf("%+v: %d runs are left", c, s.Waiting())
		}
	}
}
