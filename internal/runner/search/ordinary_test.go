package search

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

func numbered(i int) artifact.Run { return artifact.Run{Seed: uint64(i + 1)} }

func count(p *Plan, work time.Duration) (runs int) {
	for ; p.Next() != nil; runs++ {
		p.Learn(&Outcome{Work: work})
	}
	return runs
}

func TestTestsShareTheBudgetOfTheirPackage(t *testing.T) {
	const tests = 60
	var known, unknown time.Duration
	for i := range tests {
		_, share := (&Test{Default: new(run.Result), Rounds: 1, Tests: tests}).Budget(time.Second)
		known += share
		_, share = (&Test{Default: new(run.Result), Rounds: 1, Ordinal: i + 1}).Budget(time.Second)
		unknown += share
	}
	if want := packageBudgets * time.Second; known != want || unknown > want || unknown < want/2 {
		t.Errorf("the shares add up to %v and %v, want up to %v", known, unknown, want)
	}
}

func TestPinsShareTheirWork(t *testing.T) {
	for pins, want := range map[int]int{1: 30, 3: 10, 100: 2} {
		if got := count(NearPin(48, 2, pins, 0), nearPinsBudget/30); got != want {
			t.Errorf("one of %d pins gets %d runs, want %d", pins, got, want)
		}
	}
}
