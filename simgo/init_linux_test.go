package simgo_test

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// Each of these arguments makes the real test process start some endless work before main.
const (
	withTimers   = "with-timers"
	withSyscalls = "with-syscalls"
	withSignals  = "with-signals"
)

// How many rounds of that work have begun and ended.
var roundsBegun, roundsEnded atomic.Int64

var realSignals = make(chan os.Signal, 1)

func init() {
	if slices.Contains(os.Args, withTimers) {
		time.AfterFunc(0, workInTimers)
	}
	if slices.Contains(os.Args, withSyscalls) {
		go workInSyscalls()
	}
	if slices.Contains(os.Args, withSignals) {
		signal.Notify(realSignals, syscall.SIGUSR1)
	}
}

// workInTimers starts the next round in the middle of its own round, so that some round is always in progress.
func workInTimers() {
	roundsBegun.Add(1)
	sleepInSyscall(time.Millisecond)
	time.AfterFunc(0, workInTimers)
	sleepInSyscall(time.Millisecond)
	roundsEnded.Add(1)
}

func workInSyscalls() {
	for {
		roundsBegun.Add(1)
		sleepInSyscall(time.Millisecond)
		roundsEnded.Add(1)
	}
}

// sleepInSyscall lets real time pass, without a wait that the scheduler sees.
func sleepInSyscall(d time.Duration) {
	left := syscall.NsecToTimespec(d.Nanoseconds())
	for {
		if err := syscall.Nanosleep(&left, &left); !errors.Is(err, syscall.EINTR) {
			return
		}
	}
}

// continuesWith reports whether this process has the argument. If not, it runs the test in a process that does.
func continuesWith(t *testing.T, argument string) bool {
	t.Helper()
	if slices.Contains(os.Args, argument) {
		return true
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=2m", argument)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

// checkWorkStops checks that the work stops during a simulation, where it would see the package variables of a node.
// It returns how many rounds were stopped halfway.
func checkWorkStops(t *testing.T) (unfinished int64) {
	t.Helper()
	var before, after int64
	simulate(t, kernel.Config{Seed: 1}, func(w *world) { w.AddNode("n1", w.rt.Main(func() {})) }, func(*world) {
		before = roundsEnded.Load()
		sleepInSyscall(30 * time.Millisecond)
		after = roundsEnded.Load()
		unfinished = roundsBegun.Load() - after
	}).mustPass(t)
	if after != before {
		t.Errorf("%d rounds have ended during a simulation", after-before)
	}
	// If the work does not continue, the timeout ends the test here.
	for roundsEnded.Load() == after {
		time.Sleep(time.Millisecond)
	}
	return unfinished
}

func TestInitGoroutineStopsAfterASyscall(t *testing.T) {
	if !continuesWith(t, withSyscalls) {
		return
	}
	for range 3 {
		checkWorkStops(t)
	}
}

// A callback may hold a lock, so the simulation lets it finish. A busy machine can make a callback too slow for that.
func TestInitTimersStopBetweenCallbacks(t *testing.T) {
	if !continuesWith(t, withTimers) {
		return
	}
	const tries, wanted = 50, 10
	finished := 0
	for try := 0; try < tries && finished < wanted; try++ {
		if checkWorkStops(t) == 0 {
			finished++
		}
	}
	if finished < wanted {
		t.Errorf("only %d of %d simulations have let the callbacks finish, want %d", finished, tries, wanted)
	}
}

// An initializer can start the goroutine that receives signals. Ctrl-C must still reach the test during a simulation.
func TestInitDoesNotStopSignals(t *testing.T) {
	if !continuesWith(t, withSignals) {
		return
	}
	received, pid := realSignals, os.Getpid()
	// After a first signal, that goroutine is sure to have started.
	if err := syscall.Kill(pid, syscall.SIGUSR1); err != nil {
		t.Fatal(err)
	}
	<-received
	simulate(t, kernel.Config{Seed: 1}, func(w *world) { w.AddNode("n1", w.rt.Main(func() {})) }, func(*world) {
		if err := syscall.Kill(pid, syscall.SIGUSR1); err != nil {
			t.Error(err)
		}
		const mostTries = 30_000
		for try := 0; len(received) == 0 && try < mostTries; try++ {
			sleepInSyscall(time.Millisecond)
		}
		if len(received) == 0 {
			t.Error("no signal has arrived during the simulation")
		}
	}).mustPass(t)
}
