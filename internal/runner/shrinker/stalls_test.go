package shrinker

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// TestShrinkNamed shrinks a race between two operations. It is lost when an earlier operation is
// removed, unless the stall may be that of any goroutine.
func TestShrinkNamed(t *testing.T) {
	f := &kernel.Failure{Kind: failure.KindFinal, Check: "sum", Message: "c1 add ok: 7 [70ms, 80ms] is lost, after c2 add ok: 7 [71ms, 75ms]"}
	schedule := &fault.Schedule{Duration: time.Second, Choices: []kernel.Choice{}}
	at := func(n uint64) kernel.Time { return kernel.Time(n) * kernel.Time(time.Millisecond) }
	for n := uint64(1); n < 100; n++ {
		for _, client := range []string{"c1", "c2", "c3"} {
			schedule.Choices = append(schedule.Choices, kernel.Choice{Point: choice.OperationPrefix + client + choice.OperationSuffix, N: n, Value: int64(at(n)), Time: at(n)})
		}
		schedule.Choices = append(schedule.Choices, kernel.Choice{Point: "go/n1/stall", N: 5<<20 | n, Of: n, Value: 3, Time: at(n)})
	}
	operations, racing := 0, func(c kernel.Choice) bool { return c.Time == at(70) || c.Time == at(71) }
	s := New(Config{Failure: f, Schedule: schedule, Budget: time.Hour, Run: func(s *fault.Schedule, _ RunOptions) *run.Result {
		listed, stalled := 0, false
		operations = 0
		for _, c := range s.Choices {
			if _, is := choice.IsOperation(c); is {
				operations++
				if racing(c) {
					listed++
				}
			}
			stalled = stalled || simgo.IsStall(c) && c.Time == at(70) && c.Of == 0
		}
		if operations < 297 && !stalled || listed < 2 {
			return &run.Result{}
		}
		return &run.Result{Failure: f}
	}})
	small := s.shrinkNamed()
	if n := small.left(); n.Choices != 1 || n.Operations != 2 || !small.complete {
		t.Errorf("%+v are left, want a stall and two operations", n)
	}

	// Where another goroutine would do something else, the stall keeps its own.
	s.Run = func(s *fault.Schedule, _ RunOptions) *run.Result {
		if slices.ContainsFunc(s.Choices, func(c kernel.Choice) bool { return simgo.IsStall(c) && c.Of == 0 }) {
			return &run.Result{}
		}
		return &run.Result{Failure: f}
	}
	s = New(s.Config)
	if left := s.findStallsByPlace(schedule, itemsOf(schedule)); !slices.ContainsFunc(left, item.isStall) {
		t.Error("stalls do not say which goroutine they are about, although it matters")
	}
}
