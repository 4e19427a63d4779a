package simgo_test

import (
	"os"
	"os/exec"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// withCounters is the argument that makes the real test process start the counters before main.
const withCounters = "with-counters"

var timerCount, syscallCount atomic.Int64

func init() {
	if slices.Contains(os.Args, withCounters) {
		time.AfterFunc(0, countTimers)
		go countSyscalls()
	}
}

func countTimers() {
	timerCount.Add(1)
	time.AfterFunc(time.Millisecond, countTimers)
}

func countSyscalls() {
	for {
		sleepInSyscall(time.Millisecond)
		syscallCount.Add(1)
	}
}

// sleepInSyscall lets real time pass, without a wait that the scheduler sees.
func sleepInSyscall(d time.Duration) {
	pause := syscall.NsecToTimespec(d.Nanoseconds())
	_ = syscall.Nanosleep(&pause, nil) // a signal may end it early
}

// What an initializer of the real process has started must stop during a simulation, because it would see the package
// variables of a node. It must continue afterward.
func TestInitGoroutinesStop(t *testing.T) {
	if !slices.Contains(os.Args, withCounters) {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestInitGoroutinesStop$", "-test.timeout=2m", withCounters)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	for what, count := range map[string]*atomic.Int64{"timers": &timerCount, "system calls": &syscallCount} {
		for range 3 {
			var before, after int64
			simulate(t, kernel.Config{Seed: 1}, func(w *world) { w.AddNode("n1", w.rt.Main(func() {})) }, func(*world) {
				before = count.Load()
				sleepInSyscall(30 * time.Millisecond)
				after = count.Load()
			}).mustPass(t)
			if after != before {
				t.Errorf("%d %s were counted during a simulation", after-before, what)
			}
			// If the counter does not continue, the timeout ends the test here.
			for count.Load() == after {
				time.Sleep(time.Millisecond)
			}
		}
	}
}
