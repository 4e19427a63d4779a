package faultline

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline/internal/unit"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/sweep"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Test runs an ordinary test under many schedules of its goroutines. It is used like
// [testing/synctest.Test]:
//
//	func TestPool(t *testing.T) {
//		faultline.Test(t, func(t *testing.T) { … })
//	}
//
// Test enumerates the schedules of f in order of their number of preemptions, and then runs random
// schedules, for simulated work worth about two CPU seconds. A pass logs how far it got.
//
// In each run, f runs to its end on a node of its own, with virtual time from January 1, 2026, a
// private disk and a loopback network. It can read the files of its module, such as testdata. Its
// [testing.T] is new in each run, and supports subtests and cleanups.
//
// A run fails if f does, if f can never continue, or if it leaves a goroutine that waits for something
// that no other goroutine can reach. Failures shrink, replay and pin like those of [Run].
//
// What f prints and logs is shown for one run with -v, and for a replay. A failure shows its log.
//
// Each run begins with a copy of the package variables as they are when Test is called. It shares what
// they point at, the variables of test files, and the variables that f captures. So create all mutable
// state inside f, especially channels, timers and goroutines.
func Test(t *testing.T, f func(t *testing.T)) {
	t.Helper()
	TestWith(t, Options{}, f)
}

// TestWith is [Test] with options. Duration limits the virtual time of f, by default to a year. With
// that default, f also fails if it waits ten minutes while other goroutines keep working. No faults are
// injected, so QuietFor has no effect.
func TestWith(t *testing.T, opt Options, f func(t *testing.T)) {
	t.Helper()
	if f == nil {
		t.Fatal("faultline: Test is given no function")
	}
	if opt.Preemptions < 0 {
		t.Fatalf("faultline: Options.Preemptions is %d; it must not be negative", opt.Preemptions)
	}
	runTest(t, opt, unit.Test{Name: t.Name(), Body: f}, new(protocol.Outcome))
}

// runTest sweeps a test. It first runs the test once with the default schedule, to see whether the test
// skips itself. For a test without a Body it returns what the test needs that is not simulated,
// and how it has failed without that. It notes in outcome what a test that passes has covered.
func runTest(t *testing.T, opt Options, test unit.Test, outcome *protocol.Outcome) (notSimulated, failure string) {
	t.Helper()
	if testbinary.Starter() == os.Getppid() { // else the process that has started this one has counted it
		sweep.CountOrdinary()
	}
	ContinueSimulated(t)
	if opt.Duration == 0 && test.Body != nil {
		test.Patience = unit.DefaultPatience
	}
	opt.Duration = cmp.Or(opt.Duration, 365*24*time.Hour)
	opt.Leaks, opt.QuietFor = cmp.Or(opt.Leaks, FailOnLeaks), -1
	opt.NoCryptoSeed = true // the simulated runtime seeds it for programs
	test.Limit = opt.Duration
	set, _ := env.Read(env.Environ()) // newSweep reports what is wrong
	first := true
	setup := func(w *World) {
		// What the test prints is shown once: of the first run with -v, or of a replay.
		switch w.addTest(test); {
		case w.test == nil || set.LiveLogs || w.debugger != nil:
		case set.OwnSeeds():
			w.programs.runtime.Silent = !first || !testing.Verbose() || env.WorkerOf != ""
		default:
			w.programs.logs.Display = logs.Plain
		}
		first = false
	}
	ordinary := &sweep.Ordinary{Preemptions: opt.Preemptions}
	opt.Preemptions = 0
	s := newSweep(t, opt, setup, env.Environ(), ordinary)
	if protocol.Debugging != nil { // breakpoints are for the replay alone
		s.Run()
		return "", ""
	}
	opt, _ = opt.overriddenBy(set).complete()
	x := runConfig{Config: run.Config{Replay: &fault.Schedule{}, Silent: true}, opt: opt, setup: setup}.execute(s.Deadline())
	switch {
	case x.world == nil:
		t.Fatalf("faultline: %s\n%s", x.Failure.Message, x.Failure.Stack)
	case x.SetupErr != nil:
		t.Fatal(x.SetupErr)
	case x.Failure != nil && test.Body == nil:
		if why := x.world.test.NotSimulated(); why != "" {
			return why, x.Failure.Message
		}
	case x.Failure != nil:
	case x.world.test.Skipped() && test.Body == nil && x.world.test.NotSimulated() != "":
		return x.world.test.NotSimulated(), ""
	case x.world.test.Skipped():
		_, _ = fmt.Fprintln(t.Output(), x.world.test.Log(nil))
		t.SkipNow()
	case env.WorkerOf == "":
		if log := x.world.test.Log(nil); log != "" && testing.Verbose() {
			_, _ = fmt.Fprintln(t.Output(), log)
		}
	}
	s.Charge(&x.Result)
	s.Run()
	s.ReportRace(x.Failure) // a race in something that is set up on first use is not in later runs
	outcome.Schedules = s.Schedules()
	for _, r := range slices.Concat(x.System.Tally.Remarks, s.Remarks()) {
		outcome.Warnings = append(outcome.Warnings, r.Text)
	}
	return "", ""
}

// addTest adds the node that runs a test.
func (w *World) addTest(test unit.Test) {
	if !w.simulatePrograms() {
		return
	}
	w.startIn2026()
	w.opt.Duration = test.Limit // shrinking must not shorten it
	w.programs.files.Show(gotest.Directories())
	test.OnFail = w.debugger.Fail
	test.Refused = func() bool { return len(w.programs.files.Refused())+len(w.programs.net.Refused()) > 0 }
	w.test, w.programs.test, w.checked = &test, true, true
	w.attach(&Node{world: w}, w.sim.AddNode(unit.Node, test.Program(w.sim, w.programs.runtime)))
}

// The command faultline test links this package into the test binaries of any module.
func init() {
	if s := protocol.CurrentSuite(); s != nil && simgo.Available() {
		unit.Suite(func(t *testing.T) { runExisting(t, s) })
	}
}

// runExisting sweeps an existing test, and records how that ends.
func runExisting(t *testing.T, s *protocol.Suite) {
	t.Helper()
	outcome := protocol.Outcome{Package: gotest.Find(t.Name()).Package, Test: t.Name()}
	record := func(o protocol.Outcome) {
		if env.WorkerOf != "" {
			return
		}
		if err := s.Record(o); err != nil {
			fmt.Fprintln(os.Stderr, "faultline:", err)
		}
	}
	record(protocol.Outcome{Package: outcome.Package, Test: outcome.Test, Failed: true, Unfinished: true})
	returned := false // or else it has panicked, failed or been skipped
	defer func() {
		outcome.Failed, outcome.Skipped = t.Failed() || !returned && !t.Skipped(), t.Skipped()
		record(outcome)
	}()
	opt := Options{VaryStart: true}
	if s.WarnOnLeaks {
		opt.Leaks = WarnOnLeaks
	}
	test := unit.Test{Name: t.Name(), Run: s.Run, Skip: s.Skip, Patience: max(s.Timeout, unit.DefaultPatience)}
	if outcome.NotSimulated, outcome.Failure = runTest(t, opt, test, &outcome); outcome.NotSimulated != "" {
		t.Skip("not simulated: " + outcome.NotSimulated)
	}
	returned = true
}
