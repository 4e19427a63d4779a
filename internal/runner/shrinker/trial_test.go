package shrinker

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// eagerWorkers run a candidate as soon as they get it. Every third run is lost.
type eagerWorkers struct {
	count, started int
	run            Runner
}

func (w *eagerWorkers) Count() int { return w.count }

func (w *eagerWorkers) Start(c Candidate) func() (Trial, bool) {
	w.started++
	x, ok := w.run(c.Schedule, c.Options), w.started%3 != 0
	return func() (Trial, bool) { return TrialOf(x), ok }
}

// capricious returns the configuration of a failure that needs three of 60 faults. A quarter of the
// schedules with them pass all the same, so the result depends on each step of the search.
func capricious(work, budget time.Duration) Config {
	whole := &fault.Schedule{Duration: time.Minute}
	for i := range 60 {
		whole.Faults = append(whole.Faults, power(fmt.Sprint("power#", i), time.Duration(i), "n1"))
	}
	return Config{Schedule: whole, Failure: broken, Work: work, Budget: budget, Run: func(s *fault.Schedule, _ RunOptions) *run.Result {
		x := &run.Result{System: &run.System{ProgramWork: work, History: new(history.History), Schedule: func() *fault.Schedule { return s }}}
		has := func(id string) bool {
			return slices.ContainsFunc(s.Faults, func(f fault.Fault) bool { return f.ID == id })
		}
		lucky := len(s.Faults) < len(whole.Faults) && sha256.Sum256(s.Encode())[0]%4 == 0
		if has("power#7") && has("power#31") && has("power#50") && !lucky {
			x.Failure = broken
		}
		return x
	}}
}

// Neither the number of workers nor the speed of the machine changes a search.
func TestSameResultOnEveryMachine(t *testing.T) {
	for _, runs := range []time.Duration{15, 40, 150, 300, 1000} {
		search := func(workers int, realTime time.Duration) (text string) {
			synctest.Test(t, func(t *testing.T) {
				c := capricious(time.Second, forRuns(runs))
				pool, inner := &eagerWorkers{count: workers, run: c.Run}, c.Run
				c.Workers, c.Run = pool, func(s *fault.Schedule, o RunOptions) *run.Result { time.Sleep(realTime); return inner(s, o) }
				s := New(c)
				best := s.search()
				text = fmt.Sprintf("%d runs, complete %v: %s", s.Runs, best.complete, scheduleOf(best.before, best.entries).Encode())
				if workers > 0 && pool.started == 0 {
					t.Errorf("a budget of %d runs: the workers had nothing to do", runs)
				}
			})
			return text
		}
		want := search(0, 0)
		for _, workers := range []int{1, 2, 15} {
			if got := search(workers, 1500*time.Millisecond); got != want {
				t.Errorf("a budget of %d runs, %d workers: %s\nwant %s", runs, workers, got, want)
			}
		}
	}
}

// A slow machine takes the same steps. Only a watchdog ends the search early, and the result says so.
func TestRealTimeIsOnlyAWatchdog(t *testing.T) {
	search := func(eachRun time.Duration) (runs int, wasStopped bool) {
		synctest.Test(t, func(*testing.T) {
			c := capricious(time.Second, time.Minute)
			inner := c.Run
			c.Run = func(s *fault.Schedule, o RunOptions) *run.Result { time.Sleep(eachRun); return inner(s, o) }
			s := New(c)
			s.search()
			runs, wasStopped = s.Runs, s.budget.capped
		})
		return runs, wasStopped
	}
	want, _ := search(0)
	if runs, wasStopped := search(10 * time.Second); runs != want || wasStopped {
		t.Errorf("a slow machine makes %d runs, and is stopped: %v; want %d runs", runs, wasStopped, want)
	}
	if runs, wasStopped := search(10 * time.Minute); runs >= want || !wasStopped {
		t.Errorf("runs that nearly hang: %d runs, and the search is stopped: %v", runs, wasStopped)
	}
}
