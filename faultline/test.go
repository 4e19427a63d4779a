package faultline

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/ordinary"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/internal/testpattern"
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
// that no other goroutine can reach, or that ticks forever although it ends in the default schedule.
// Failures shrink, replay and pin like those of [Run]. A report begins with the
// class of its failure. The search goes on after a leak or a timing failure, because those often hide bugs.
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
	if testbinary.Starter() == os.Getppid() { // else the process that has started this one has counted it
		ordinary.Count()
	}
	ContinueSimulated(t)
	test := unit.Test{Name: t.Name(), Body: f}
	if opt.Duration == 0 {
		test.Patience = unit.DefaultPatience
	}
	newSearch(t, opt, test).Run()
}

// defaultTestDuration limits the virtual time of an ordinary test. The command faultline test has no other limit.
const defaultTestDuration = 365 * 24 * time.Hour

// checkSimulated returns an error unless a test calls [Test] or [Run] in a subtest, or on the way to it. It finds that
// out in a simulation, where the test reaches nothing real, and where such a call ends it. With -short, a test that
// skips itself skips t.
func checkSimulated(t *testing.T, test func(*testing.T), subtest string) error {
	t.Helper()
	ContinueSimulated(t)
	search := newSearch(t, Options{}, unit.Test{
		Name:          t.Name(),
		Body:          test,
		Run:           testpattern.Exact(subtest),
		Patience:      unit.DefaultPatience,
		SeesRealFiles: true,
	})
	search.Shown = true
	x := search.Simulator.RunOnce(run.Config{Replay: &fault.Schedule{}, Silent: true})
	switch {
	case x.SetupErr != nil:
		return x.SetupErr
	case x.Failure != nil && strings.Contains(x.Failure.Message, protocol.OwnSimulation):
		return nil
	case x.Failure != nil:
		return fmt.Errorf("in a simulation it fails before any call of faultline.Test: %s", x.Failure.Message)
	case testing.Short() && x.Test.Skipped():
		t.Skip("faultline: the original test skips itself")
	}
	return errors.New("in a simulation it ends without a call of faultline.Test")
}

// ordinaryTest makes the runs of a search.
type ordinaryTest struct {
	ordinary.Search
	opt     Options
	servers *LocalServer // may be nil
}

// newSearch returns the search of an ordinary test. It ends the test if an option or a variable is wrong.
func newSearch(t *testing.T, opt Options, test unit.Test) *ordinary.Search {
	t.Helper()
	o := new(ordinaryTest)
	o.Search = ordinary.Search{
		T:         t,
		Test:      test,
		Kind:      ordinary.Kind{Preemptions: opt.Preemptions, Known: new(classify.Known)},
		Simulator: o,
	}
	opt.Duration = cmp.Or(opt.Duration, defaultTestDuration)
	opt.Leaks, opt.QuietFor = cmp.Or(opt.Leaks, FailOnLeaks), -1
	opt.NoCryptoSeed = true // the simulated runtime seeds it for programs
	o.servers, opt.With, opt.Preemptions = opt.With, nil, 0
	if o.servers != nil { // as on loopback, the bytes are not hashed: a test may store a stack trace, whose addresses vary
		opt.Net.NoDigest = true
	}
	o.opt, o.Test.Limit, o.Test.Known = opt, opt.Duration, o.Kind.Known.Recognizes
	var err error
	if o.Settings, err = env.Read(env.Environ()); err == nil {
		_, err = opt.overriddenBy(o.Settings).complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	o.Kind.MaxDelay, o.Kind.VaryStart = opt.overriddenBy(o.Settings).MaxDelay, opt.VaryStart
	return &o.Search
}

// setup builds the system of a run. What the test prints is shown once: of the first run with -v, or of a replay.
func (o *ordinaryTest) setup(w *World) {
	w.parts.AddTest(o.Test)
	w.addLocalServers(o.servers)
	switch {
	case w.parts.Programs.Test == nil || o.Settings.LiveLogs || w.parts.Debugger != nil:
	case o.Settings.OwnSeeds():
		w.parts.Programs.Runtime.Silent = o.Shown || !testing.Verbose() || env.WorkerOf != ""
	default:
		w.parts.Programs.Logs.Display = logs.Plain
	}
	o.Shown = true
}

// RunOnce implements [ordinary.Simulator].
func (o *ordinaryTest) RunOnce(c run.Config) *ordinary.Result {
	opt, _ := o.opt.overriddenBy(o.Settings).complete() // newSearch has checked them
	x := runConfig{Config: c, opt: opt, setup: o.setup}.execute(driver.Deadline(o.T))
	o.Kind.UsedServer = o.Kind.UsedServer || x.System != nil && x.System.Tally.UsedServer
	if x.world == nil {
		return &ordinary.Result{Result: x.Result, Hangs: true}
	}
	return &ordinary.Result{Result: x.Result, Test: x.world.parts.Programs.Test}
}

// NewSweep implements [ordinary.Simulator].
func (o *ordinaryTest) NewSweep() *driver.Sweep {
	o.T.Helper()
	return newSweep(o.T, &o.Kind, o.opt, o.setup, env.Environ())
}

// SkipIfUnavailable implements [ordinary.Simulator].
func (o *ordinaryTest) SkipIfUnavailable(unavailable *run.SkipError) {
	o.T.Helper()
	skipIfUnavailable(o.T, unavailable)
}

// AllowEvents implements [ordinary.Simulator].
func (o *ordinaryTest) AllowEvents(n uint64) { o.opt.MaxEvents = max(defaultMaxEvents, n) }

// AllowTime implements [ordinary.Simulator].
func (o *ordinaryTest) AllowTime(d time.Duration) { o.opt.Timeout = max(defaultTimeout, d) }
