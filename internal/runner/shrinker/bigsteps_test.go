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

// TestBigSteps shrinks runs of which only 40 fit into the budget.
func TestBigSteps(t *testing.T) {
	const last = 99 * time.Second
	failure := &kernel.Failure{Kind: "user", Check: "balance", Message: "it is wrong", Time: kernel.Time(last)}
	for _, c := range []struct {
		name   string
		needed []int // the faults that must be there
		most   int   // faults that may be left
	}{
		{"no fault", nil, 0},
		{"a late fault", []int{97}, 1},
		{"two late faults", []int{90, 95}, 2},
		{"an early fault", []int{21}, 1},
		{"two early faults", []int{5, 40}, 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			schedule := &fault.Schedule{Duration: 100 * time.Second, Choices: []kernel.Choice{
				{Point: choice.Clients, Value: int64(choice.LoadListedThenFree)}}}
			for i := range 100 {
				at := time.Duration(i) * time.Second
				schedule.Faults = append(schedule.Faults, power(fmt.Sprint("power#", i), at, "n1"))
				schedule.Choices = append(schedule.Choices,
					kernel.Choice{Point: "work/c/op", N: uint64(i), Value: int64(at), Time: kernel.Time(at)},
					kernel.Choice{Point: "net/a>b/drop", N: uint64(i), Value: 1, Time: kernel.Time(at)})
			}
			longest := kernel.Time(0)
			s := New(Config{Schedule: schedule, Failure: failure, Work: time.Second, Budget: forRuns(40)})
			s.Run = func(schedule *fault.Schedule, o RunOptions) *run.Result {
				longest = max(longest, o.Until)
				there := map[string]bool{}
				for _, f := range schedule.Faults {
					there[f.ID] = true
				}
				for _, n := range c.needed {
					if !there[fmt.Sprint("power#", n)] {
						return working(nil)
					}
				}
				return working(failure)
			}
			small := s.search()
			if n := small.left(); n.Faults > c.most || n.Choices > 0 {
				t.Errorf("%v are left after %d runs, want at most %d faults", n, s.Runs, c.most)
			}
			for _, n := range c.needed {
				wantKept(t, small, fmt.Sprint("power#", n))
			}
			if longest == 0 {
				t.Error("no run ends after the time of the failure")
			}
		})
	}
}

// wantKept checks that a shrunk schedule has a fault that the failure needs.
func wantKept(t *testing.T, small outcome, id string) {
	t.Helper()
	faults := scheduleOf(small.before, small.entries).Faults
	if !slices.ContainsFunc(faults, func(f fault.Fault) bool { return f.ID == id }) {
		t.Errorf("%s is lost; the faults are %v", id, faults)
	}
}

// TestMoveForward shrinks a failure that a fault causes one second later.
func TestMoveForward(t *testing.T) {
	failed := func(after time.Duration) *kernel.Failure {
		return &kernel.Failure{Kind: "user", Check: "balance", Message: "it is wrong", Time: kernel.Time(after + time.Second)}
	}
	schedule := &fault.Schedule{Duration: time.Minute, Quiet: 40 * time.Second, Choices: []kernel.Choice{}, Faults: []fault.Fault{power("a", 32*time.Second, "n1")}}
	s := New(Config{Schedule: schedule, Failure: failed(32 * time.Second), Budget: forRuns(60)})
	s.Run = func(schedule *fault.Schedule, _ RunOptions) *run.Result {
		if len(schedule.Faults) == 0 || schedule.Faults[0].At < 10*time.Second {
			return working(nil)
		}
		return working(failed(schedule.Faults[0].At))
	}
	small := s.shrinkInBigSteps(outcome{entries: itemsOf(schedule), before: schedule, failure: s.Failure})
	after := scheduleOf(small.before, small.entries)
	if len(after.Faults) != 1 || after.Faults[0].At != 16*time.Second || after.Quiet != 24*time.Second || after.Duration != 44*time.Second {
		t.Errorf("the fault is at %v, the quiet phase from %v to %v", after.Faults, after.Quiet, after.Duration)
	}
	if small.failure.Time != kernel.Time(17*time.Second) {
		t.Errorf("the run fails at %v", small.failure.Time)
	}
}

// A slow run ends soon after the time at which it can fail, however much of it is gone.
func TestLastChance(t *testing.T) {
	whole := func(failed time.Duration) *Shrinker {
		s := New(Config{Schedule: &fault.Schedule{Quiet: 20 * time.Second, Duration: 40 * time.Second},
			Failure: &kernel.Failure{Kind: "user", Time: kernel.Time(failed)}})
		s.slow = true
		return s
	}
	for _, c := range []struct{ failed, quiet, duration, want time.Duration }{
		{8 * time.Second, 20 * time.Second, 40 * time.Second, 22 * time.Second},
		{8 * time.Second, 5 * time.Second, 25 * time.Second, 7 * time.Second},
		{24 * time.Second, 20 * time.Second, 40 * time.Second, 30 * time.Second},
		{24 * time.Second, 10 * time.Second, 30 * time.Second, 20 * time.Second},
		{40 * time.Second, 5 * time.Second, 25 * time.Second, 35 * time.Second}, // it fails at its end
	} {
		s := whole(c.failed)
		s.last = &kernel.Failure{Kind: "user", Time: 1} // what was tested before does not matter
		if got := s.lastChance(&fault.Schedule{Quiet: c.quiet, Duration: c.duration}); got != kernel.Time(c.want) {
			t.Errorf("failed at %v; a run of %v ends at %v, want %v", c.failed, c.duration, got, c.want)
		}
	}
	s := whole(time.Second)
	if s.slow = false; s.lastChance(s.Schedule) != 0 {
		t.Error("a fast run ends early")
	}
}

// working returns a run that has done a second of work.
func working(f *kernel.Failure) *run.Result {
	return &run.Result{Failure: f, System: &run.System{ProgramWork: time.Second, Schedule: func() *fault.Schedule { return &fault.Schedule{} }}}
}

// forRuns returns the budget for that many such runs.
func forRuns(n time.Duration) time.Duration { return n * time.Second * workShare }

// Even ten runs remove most of 150 faults, wherever the cause is among them.
func TestFewRunsHalve(t *testing.T) {
	failure := &kernel.Failure{Kind: "final", Check: "mails", Message: "one is lost"}
	for _, needed := range []string{"power#0", "power#80", "power#149"} {
		schedule := &fault.Schedule{Duration: 200 * time.Second}
		for i := range 150 {
			schedule.Faults = append(schedule.Faults, power(fmt.Sprint("power#", i), time.Duration(i)*time.Second, "n1"))
		}
		s := New(Config{Schedule: schedule, Failure: failure, Work: time.Second, Budget: forRuns(10)})
		s.Run = func(schedule *fault.Schedule, _ RunOptions) *run.Result {
			if slices.ContainsFunc(schedule.Faults, func(f fault.Fault) bool { return f.ID == needed }) {
				return working(failure)
			}
			return working(nil)
		}
		small := s.search()
		wantKept(t, small, needed)
		if left := small.left().Faults; left > 150/7 {
			t.Errorf("%d faults are left after %d runs, if %s is the cause", left, s.Runs, needed)
		}
	}
}

// Without the second fault the failure comes later than slow runs last, but it comes.
func TestShortcutsAreDropped(t *testing.T) {
	const late = kernel.Time(30 * time.Second)
	failure := &kernel.Failure{Kind: "user", Check: "c", Time: kernel.Time(4 * time.Second)}
	schedule := &fault.Schedule{Quiet: 3 * time.Second, Duration: 40 * time.Second}
	schedule.Faults = []fault.Fault{power("cause", time.Second, "n1"), power("shortcut", 2*time.Second, "n2")}
	s := New(Config{Schedule: schedule, Failure: failure, Programs: true, Budget: forRuns(20)})
	s.Run = func(schedule *fault.Schedule, o RunOptions) *run.Result {
		has := func(id string) bool {
			return slices.ContainsFunc(schedule.Faults, func(f fault.Fault) bool { return f.ID == id })
		}
		if has("cause") && (has("shortcut") || o.Until == 0 || o.Until > late) {
			return working(failure)
		}
		return working(nil)
	}
	if best := s.dropShortcuts(s.outcomeOf(schedule)); best.left().Faults != 1 || scheduleOf(schedule, best.entries).Faults[0].ID != "cause" {
		t.Errorf("%v are left", scheduleOf(schedule, best.entries).Faults)
	}
}
