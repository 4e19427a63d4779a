package shrinker

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// staleRead is a failure that needs the fault 50, and the operations 49 and 52. keepsCause may be nil.
type staleRead struct{ fails, keepsCause func(s *fault.Schedule) bool }

var named = leads{faults: []string{"kill#50"}, operations: []choice.Operation{{Client: "c", N: 49}, {Client: "c", N: 52}}}

func hasChoices(s *fault.Schedule, point string, numbers ...uint64) bool {
	return !slices.ContainsFunc(numbers, func(n uint64) bool {
		return !slices.ContainsFunc(s.Choices, func(c kernel.Choice) bool { return c.Point == point && c.N == n })
	})
}

func hasSummaryItems(s *fault.Schedule) bool {
	return hasChoices(s, "work/c/op", 49, 52) && slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.ID == "kill#50" })
}

// search shrinks a run with 100 faults, 100 operations and 100 stalls.
func (r staleRead) search(given leads) (*Shrinker, *fault.Schedule) {
	schedule := &fault.Schedule{Duration: 100 * time.Second, Choices: []kernel.Choice{{Point: choice.Clients, Value: int64(choice.LoadListedThenFree)}}}
	for i := range 100 {
		at := time.Duration(i) * time.Second
		kill := power(fmt.Sprint("kill#", i), at, "n1")
		kill.Kind = fault.Kill
		schedule.Faults = append(schedule.Faults, kill)
		schedule.Choices = append(schedule.Choices,
			kernel.Choice{Point: "work/c/op", N: uint64(i), Value: int64(at), Time: kernel.Time(at)},
			kernel.Choice{Point: "go/n1/stall", N: uint64(i), Value: 1, Time: kernel.Time(at)})
	}
	s := New(Config{
		Schedule: schedule,
		Failure:  broken,
		Work:     time.Second,
		Programs: true,
		Budget:   forRuns(400),
		Fate:     new(run.Fate),
		given:    given,
	})
	s.Run = func(candidate *fault.Schedule, o RunOptions) *run.Result {
		switch {
		case !r.fails(candidate):
			return working(nil)
		case !o.IsHasty && r.keepsCause != nil && !r.keepsCause(candidate):
			return working(&kernel.Failure{Kind: broken.Kind, Check: "whole, for another cause"})
		}
		return working(broken)
	}
	small := s.search()
	return s, scheduleOf(small.before, small.entries)
}

func TestSummarySearchKeepsWhatItNames(t *testing.T) {
	bug := staleRead{fails: hasSummaryItems}
	s, small := bug.search(named)
	if faults, choices, operations := small.Count(); faults != 1 || choices != 0 || operations != 2 || !hasSummaryItems(small) {
		t.Errorf("%d faults, %d choices and %d operations are left; want only those of the summary", faults, choices, operations)
	}
	if blind, _ := bug.search(leads{}); 2*s.Runs > blind.Runs {
		t.Errorf("the search has made %d runs, and %d without its leads; want at most half", s.Runs, blind.Runs)
	}
}

func TestSummarySearchKeepsTheCause(t *testing.T) {
	for point, number := range map[string]uint64{"work/c/op": 30, "go/n1/stall": 70} {
		_, small := staleRead{hasSummaryItems, func(s *fault.Schedule) bool { return hasChoices(s, point, number) }}.search(named)
		if !hasChoices(small, point, number) {
			t.Errorf("the cause needs %s %d, and that is gone", point, number)
		}
		if faults, _, operations := small.Count(); faults != 1 || operations > 3 {
			t.Errorf("with %s, %d faults and %d operations are left; want 1 and at most 3", point, faults, operations)
		}
	}
}

// Each third stall is needed, as when stalls move the times of a run.
func TestSummarySearchStopsWithoutGains(t *testing.T) {
	var needed []uint64
	for n := range uint64(33) {
		needed = append(needed, 3*n)
	}
	s, _ := staleRead{fails: func(s *fault.Schedule) bool { return hasSummaryItems(s) && hasChoices(s, "go/n1/stall", needed...) }}.search(named)
	if s.Runs > 40 {
		t.Errorf("the search has made %d runs; want at most 40", s.Runs)
	}
}

func TestMovedFaultsKeepTheirDistance(t *testing.T) {
	moved, end := movedTo([]fault.Fault{power("b", 12*time.Second), power("a", 10*time.Second)}, 3*time.Second)
	if moved[0].At != 3*time.Second || moved[1].At != 5*time.Second || end != 5100*time.Millisecond {
		t.Errorf("the faults are at %v and %v, and end at %v; want 3s, 5s and 5.1s", moved[0].At, moved[1].At, end)
	}
}
