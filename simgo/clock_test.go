package simgo_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// TestSpinning polls the clock with timers of a nanosecond. Time passes all the same, and
// short timers are exact again when the loop is over.
func TestSpinning(t *testing.T) {
	const work = 100 * time.Millisecond
	for name, wait := range map[string]func(){
		"Sleep": func() { time.Sleep(time.Nanosecond) },
		"After": func() { <-time.After(time.Nanosecond) },
		"AfterFunc": func() {
			done := make(chan struct{})
			time.AfterFunc(time.Nanosecond, func() { close(done) })
			<-done
		},
	} {
		var loop, after time.Duration
		w := simulate(t, kernel.Config{MaxEvents: 5000}, func(w *world) {
			w.AddNode("n1", w.rt.Main(func() {
				start := time.Now()
				for time.Since(start) < work {
					wait()
				}
				loop = time.Since(start)
				time.Sleep(time.Microsecond)
				start = time.Now()
				for range 100 {
					wait()
				}
				after = time.Since(start)
			}))
		}, runFor(time.Second))
		w.mustPass(t)
		if loop < work || loop > work+50*time.Microsecond {
			t.Errorf("%s: the loop has ended after %v (0: never), want about %v", name, loop, work)
		}
		if after != 100*time.Nanosecond {
			t.Errorf("%s: 100 waits after the loop take %v, want 100ns", name, after)
		}
	}
}

// TestWokenByAnotherProcess wakes a process that has been idle, and resets its timer from another
// process. The runtime must bring the clocks and the timers of the idle process up to date.
func TestWokenByAnotherProcess(t *testing.T) {
	var waited [2]time.Duration
	simulate(t, kernel.Config{}, func(w *world) {
		timers, wake := make(chan *time.Timer), make(chan bool)
		w.AddNode("idle", w.rt.Main(func() {
			began, timer := time.Now(), time.NewTimer(time.Hour)
			timers <- timer
			<-wake
			waited[0] = time.Since(began)
			<-timer.C
			waited[1] = time.Since(began)
		}))
		w.AddNode("busy", w.rt.Main(func() {
			timer := <-timers
			time.Sleep(time.Second)
			wake <- true
			time.Sleep(time.Second)
			timer.Reset(time.Second)
		}))
	}, runFor(time.Minute)).mustPass(t)
	if want := [2]time.Duration{time.Second, 3 * time.Second}; waited != want {
		t.Errorf("the idle process has waited %v, want %v", waited, want)
	}
}

func TestFiredTimersHaveTheirLines(t *testing.T) {
	w := simulate(t, kernel.Config{}, func(w *world) {
		w.rt.CountTimers()
		w.AddNode("n1", w.rt.Main(func() { testprogram.Tickers(false) }))
	}, runFor(time.Second))
	w.mustPass(t)
	var counts []int
	for line, n := range w.rt.FiredTimers() {
		if line.Function == "Tickers" {
			counts = append(counts, n)
		}
	}
	if slices.Sort(counts); len(counts) != 2 || counts[0] != 1 || counts[1] < 100 {
		t.Errorf("the timers are %v, want one sleep and the ticks of 8 tickers", w.rt.FiredTimers())
	}
}
