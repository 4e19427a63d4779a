package shrinker

import (
	"runtime"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

func TestDecided(t *testing.T) {
	m := func(failed ...int) (out []artifact.Moment) {
		for i, f := range failed {
			out = append(out, artifact.Moment{Time: artifact.Duration(i), Runs: 10, Failed: f})
		}
		return out
	}
	for _, c := range []struct {
		moments []artifact.Moment
		want    artifact.Duration
	}{
		{m(0, 2, 9, 10), 2}, {m(0, 10, 3, 10), 3}, {m(0, 0, 5), 0}, {m(10, 10), 0}, {nil, 0},
	} {
		if got := pointOfNoReturn(c.moments); got != c.want {
			t.Errorf("%v: decided by %v, want %v", c.moments, got, c.want)
		}
	}
}

// A slow run of ordinary programs can leave tens of thousands of choices. Explaining it must not
// build a schedule for each one that it has no time to try.
func TestExplainLongSchedule(t *testing.T) {
	const choices = 2000
	long := &fault.Schedule{Duration: time.Second}
	for n := range uint64(choices) {
		long.Choices = append(long.Choices, kernel.Choice{Point: "net/n1>n2/drop", N: n, Value: 1})
	}
	failing := &run.Result{Failure: &kernel.Failure{Kind: kernel.KindInvariant, Check: "c"}}
	s := New(Config{
		Schedule: long, Failure: failing.Failure,
		Run:    func(*fault.Schedule, RunOptions) *run.Result { return failing },
		Budget: time.Hour,
	})
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	why := s.Explain(&Result{Before: long, After: long, Run: failing})
	runtime.ReadMemStats(&after)
	if len(why.Reasons) != maxReasons || why.Untried != choices-maxReasons {
		t.Errorf("%d reasons and %d untried items, want %d and %d", len(why.Reasons), why.Untried, maxReasons, choices-maxReasons)
	}
	if mb := (after.TotalAlloc - before.TotalAlloc) >> 20; mb > 200 {
		t.Errorf("%d MB were allocated; %d schedules need less than 100", mb, maxReasons)
	}
}
