package simgo

import (
	"fmt"
	"math"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/debugger"
)

// Kinds of failure of programs.
const (
	KindLoop     = "endless loop" // a goroutine runs and never waits
	KindRealIO   = "real I/O"     // a goroutine waits for input or output that is not simulated
	KindDeadlock = "deadlock"     // a goroutine waits for a lock, or a main goroutine for anything, and can never continue
	KindLeak     = "leak"         // another goroutine can never continue
	KindRace     = "data race"    // the race detector has found a data race
)

const defaultStepLimit = 10 * time.Second

// watchdog looks from outside of the simulation whether programs let it go on.
type watchdog struct {
	// These are real times, as time.Duration.
	limit   atomic.Int64
	spent   atomic.Int64 // by the current step
	carried atomic.Int64 // by earlier steps, see endStep

	carriesUntil kernel.Time
}

// endStep is called after each step. A nap lets only a millisecond pass, so a goroutine that computes much between its
// naps could go on for days. The time of a long step that has a nap therefore counts for the steps of the next second too.
func (w *watchdog) endStep(now kernel.Time, hasNap bool) {
	const shareOfLongStep = 10
	switch spent := w.spent.Swap(0); {
	case hasNap && spent >= w.limit.Load()/shareOfLongStep:
		w.carried.Add(spent)
		w.carriesUntil = now.Add(time.Second)
	case now > w.carriesUntil:
		w.carried.Store(0)
	}
}

// isOverLimit notes the time of the current step, and reports whether programs have had their time.
func (w *watchdog) isOverLimit(spent time.Duration) bool {
	w.spent.Store(int64(spent))
	return int64(spent)+w.carried.Load() > w.limit.Load()
}

// setLimit sets the time that programs may take, see [Runtime.StepLimit].
func (w *watchdog) setLimit(limit time.Duration) {
	switch {
	case limit == 0:
		limit = defaultStepLimit
	case limit < 0:
		limit = math.MaxInt64
	}
	w.limit.Store(int64(limit))
}

// start watches until the function that it returns is called.
func (w *watchdog) start(limit time.Duration) (stop func()) {
	w.setLimit(limit)
	done := make(chan struct{})
	go w.watch(done)
	return func() { close(done) }
}

func (w *watchdog) watch(done chan struct{}) {
	interval := min(max(time.Duration(w.limit.Load())/16, time.Millisecond), 100*time.Millisecond)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	clock, watched := cputime.Stopwatch{Interval: interval}, uint64(0)
	for {
		select {
		case <-done:
			return
		case now := <-tick.C:
			switch step := door.step(); {
			case step != watched || step%2 == 0 || debugger.Attached(): // a step may stand at a breakpoint
				watched = step
				clock.Reset(now)
			case w.isOverLimit(clock.Tick(now)):
				door.interrupt(step)
			}
		}
	}
}

// failEndlessStep fails the run for the goroutine that the watchdog has stopped.
func (r *Runtime) failEndlessStep() {
	r.interrupted = true
	f := kernel.Failure{Kind: KindLoop, Check: KindLoop}
	f.Message = fmt.Sprintf("programs have run for %v of real time without letting virtual time pass", time.Duration(r.watchdog.limit.Load()))
	for _, g := range r.Goroutines() {
		if g.info.interrupted {
			f.Node, f.Stack = g.Node.Name(), g.Stack
			f.Message += fmt.Sprintf(", at last %s; %s", g.who(), g.howToGoOn())
			break
		}
	}
	r.sim.Fail(f) // also if the goroutine is unknown: it stands still now, which would look like a deadlock
}

// Interrupted reports whether the watchdog has ended the run, because programs have exceeded [Runtime.StepLimit].
func (r *Runtime) Interrupted() bool { return r.interrupted }

// howToGoOn says what to do about a goroutine that the watchdog has stopped.
func (g *Goroutine) howToGoOn() string {
	innermost, _, _ := strings.Cut(g.Stack, "\n")
	if strings.HasPrefix(innermost, "internal/sync.(*Mutex).lockSlow") || strings.HasPrefix(innermost, "sync.(*RWMutex).sim") {
		return "it waits for a lock that a goroutine outside of the simulation holds; unlock it there before the run, or give programs a lock of their own"
	}
	if a := g.info.activity; (a.did|a.didBefore)&didReadClock != 0 {
		return "it computes and reads the clock, but code takes almost no virtual time; wait for a timer in this loop, or leave the loop out in the test, " +
			"or raise FAULTLINE_TIMEOUT (without package faultline: Runtime.StepLimit) if the work ends by itself"
	}
	return "wait for a timer in this loop, or raise FAULTLINE_TIMEOUT (without package faultline: Runtime.StepLimit) if the work takes that long\n" +
		"if the loop waits for a variable that another goroutine sets, use a channel or a lock; preemption is not simulated, so that goroutine never runs"
}

// checkIO fails the run when a goroutine has waited for real input or output. count is
// how often that was until now.
func (r *Runtime) checkIO(count uint64) {
	if count == r.realIO {
		return
	}
	r.realIO = count
	f := kernel.Failure{Kind: KindRealIO, Check: KindRealIO, Message: "a goroutine has waited for real input or output"}
	for _, g := range r.Goroutines() {
		if g.Reason == waitsForIO {
			f.Node, f.Stack = g.Node.Name(), g.Stack
			f.Message = g.who() + " waits for real input or output"
			break
		}
	}
	f.Message += ", which no seed decides; use what is simulated instead, or leave this out in the test"
	r.sim.Fail(f)
}
