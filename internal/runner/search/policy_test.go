package search

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

func numbered(i int) artifact.Run { return artifact.Run{Seed: uint64(i + 1)} }

func count(p *Plan, work time.Duration) (runs int) {
	for ; p.Next() != nil; runs++ {
		p.Learn(&Outcome{Work: work})
	}
	return runs
}

func TestSeedsOfASystem(t *testing.T) {
	for name, c := range map[string]struct {
		settings Settings
		work     time.Duration
		want     int
	}{
		"cheap seeds":    {Settings{Seeds: DefaultSeeds}, time.Millisecond, DefaultSeeds},
		"usual seeds":    {Settings{Seeds: DefaultSeeds}, SystemBudget / 50, 50},
		"costly seeds":   {Settings{Seeds: DefaultSeeds}, time.Hour, LeastSeeds},
		"a large budget": {Settings{Seeds: env.MaxSeeds, Budget: time.Hour}, time.Second, 3600},
		"a small budget": {Settings{Seeds: env.MaxSeeds, Budget: time.Millisecond}, time.Second, 1},
		"a fixed number": {Settings{Seeds: 77, FixedSeeds: true}, time.Hour, 77},
		"pins are free":  {Settings{Seeds: DefaultSeeds, Given: 30}, SystemBudget / 50, 30 + 50},
	} {
		c.settings.Seed, c.settings.Enumerates = numbered, true
		if got := count(ForSystem(c.settings), c.work); got != c.want {
			t.Errorf("%s: %d runs, want %d", name, got, c.want)
		}
	}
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
		if got := count(NearPin(48, 2, pins), nearPinsBudget/30); got != want {
			t.Errorf("one of %d pins gets %d runs, want %d", pins, got, want)
		}
	}
}

func TestSharedWorkIsPaidOnce(t *testing.T) {
	p, runs := ForSystem(Settings{Seed: numbered, Seeds: DefaultSeeds, Budget: 100 * time.Second}), 0
	shared := run.References{SharedWork: map[string]time.Duration{"model": 30 * time.Second}}
	for ; p.Next() != nil; runs++ {
		p.Learn(&Outcome{Work: time.Second, References: shared})
	}
	if runs != 70 {
		t.Errorf("%d runs, want 70", runs)
	}
}
