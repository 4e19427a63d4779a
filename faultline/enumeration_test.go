package faultline

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// firstFailure runs a systematic search of a test's body, and returns a replay of the first schedule that fails.
func firstFailure(t *testing.T, search *simgo.Reduction, body func(*testing.T)) *fault.Schedule {
	t.Helper()
	opt, err := Options{QuietFor: -1}.complete()
	if err != nil {
		t.Fatal(err)
	}
	execute := executor(opt, func(w *World) { w.parts.AddTest(unit.Test{Name: "TestX", Limit: time.Hour, Body: body}) })
	found := simgo.Alternatives{Reduction: search}
	for !search.Complete() && !search.GaveUp() {
		s := &fault.Schedule{Choices: []kernel.Choice{{Point: choice.InstantFiles, Value: 1}}}
		if execute(run.Config{Replay: s, Alternatives: &found, Silent: true}, time.Time{}).Failure != nil {
			s.Choices = append(s.Choices, found.Implied...)
			return replayTest(t, s, body).Schedule
		}
	}
	t.Fatalf("all %d schedules pass", search.Schedules())
	return nil
}

func TestStallEndsBetweenTwoTimers(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	s := firstFailure(t, &simgo.Reduction{Stalls: true}, func(t *testing.T) {
		var ticks atomic.Int32
		var counter sync.WaitGroup
		counter.Go(func() {
			tick := time.Tick(time.Millisecond)
			for range 20 {
				<-tick
				ticks.Add(1)
			}
		})
		if ticks.Load() == 11 {
			t.Error("it is eleven")
		}
		counter.Wait()
	})
	i := slices.IndexFunc(s.Choices, simgo.IsStall)
	if s.Expect == nil || i < 0 || simgo.StallTime(s.Choices[i]) != 11001*time.Microsecond {
		t.Errorf("the schedule is %s", s.Encode())
	}
}
