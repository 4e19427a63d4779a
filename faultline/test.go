package faultline

import (
	"cmp"
	"errors"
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
	"github.com/hmdsefi/faultline/internal/runner/triage"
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
		sweep.CountOrdinary()
	}
	ContinueSimulated(t)
	test := unit.Test{Name: t.Name(), Body: f}
	if opt.Duration == 0 {
		test.Patience = unit.DefaultPatience
	}
	o := newOrdinaryTest(t, opt, test)
	if protocol.Debugging != nil { // breakpoints are for the replay alone
		skipIfUnavailable(t, o.newSweep().Run())
		return
	}
	x := o.runDefault()
	o.endIfBroken(x)
	if x.Failure == nil {
		o.showLog(x, func(string) bool { return true })
	}
	o.search(x) // another schedule may fail before a skip
	if x.Failure == nil && x.world.test.Skipped() && !t.Failed() {
		t.SkipNow()
	}
}

// ordinaryTest is a test whose body, or whose existing function, runs as the only program of a simulation.
type ordinaryTest struct {
	t    *testing.T
	opt  Options
	set  *env.Settings
	test unit.Test
	plan sweep.Ordinary

	servers *LocalServer      // may be nil
	wanted  *protocol.Failure // ends the search, and no other failure counts; may be nil

	shown bool // what the test prints has been shown
}

// newOrdinaryTest ends the test if an option or a variable is wrong.
func newOrdinaryTest(t *testing.T, opt Options, test unit.Test) *ordinaryTest {
	t.Helper()
	o := &ordinaryTest{t: t, test: test, plan: sweep.Ordinary{Preemptions: opt.Preemptions, Known: new(triage.Known)}}
	opt.Duration = cmp.Or(opt.Duration, 365*24*time.Hour)
	opt.Leaks, opt.QuietFor = cmp.Or(opt.Leaks, FailOnLeaks), -1
	opt.NoCryptoSeed = true // the simulated runtime seeds it for programs
	o.servers, opt.With, opt.Preemptions = opt.With, nil, 0
	o.opt, o.test.Limit, o.test.Known = opt, opt.Duration, o.plan.Known.Recognizes
	var err error
	if o.set, err = env.Read(env.Environ()); err == nil {
		_, err = opt.overriddenBy(o.set).complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	o.plan.MaxDelay, o.plan.VaryStart = opt.overriddenBy(o.set).MaxDelay, opt.VaryStart
	return o
}

// setup builds the system of a run. What the test prints is shown once: of the first run with -v, or of a replay.
func (o *ordinaryTest) setup(w *World) {
	w.addTest(o.test)
	w.addLocalServers(o.servers)
	switch {
	case w.test == nil || o.set.LiveLogs || w.debugger != nil:
	case o.set.OwnSeeds():
		w.programs.runtime.Silent = o.shown || !testing.Verbose() || env.WorkerOf != ""
	default:
		w.programs.logs.Display = logs.Plain
	}
	o.shown = true
}

// run runs the test once, outside of a sweep.
func (o *ordinaryTest) run(c run.Config) *runResult {
	opt, _ := o.opt.overriddenBy(o.set).complete() // newOrdinaryTest has checked them
	x := runConfig{Config: c, opt: opt, setup: o.setup}.execute(sweep.Deadline(o.t))
	o.plan.UsedServer = o.plan.UsedServer || x.System != nil && x.System.Tally.UsedServer
	return x
}

// runDefault runs the default schedule.
func (o *ordinaryTest) runDefault() *runResult {
	o.test.IsDefault = true
	defer func() { o.test.IsDefault = false }()
	return o.run(run.Config{Replay: &fault.Schedule{}, Silent: true})
}

// endIfBroken ends the test if a run has hung or has not begun.
func (o *ordinaryTest) endIfBroken(x *runResult) {
	o.t.Helper()
	switch {
	case x.world == nil:
		o.t.Fatalf("faultline: %s\n%s", x.Failure.Message, x.Failure.Stack)
	case x.SetupErr != nil:
		unavailable, _ := errors.AsType[*run.SkipError](x.SetupErr)
		skipIfUnavailable(o.t, unavailable)
		o.t.Fatal(x.SetupErr)
	}
}

// showLog shows with -v what the tests have logged that a function selects.
func (o *ordinaryTest) showLog(x *runResult, selects func(test string) bool) {
	if log := x.world.test.Log(selects); log != "" && testing.Verbose() && env.WorkerOf == "" {
		_, _ = fmt.Fprintln(o.t.Output(), log)
	}
}

func (o *ordinaryTest) newSweep() *sweep.Sweep {
	o.t.Helper()
	return newSweep(o.t, o.opt, o.setup, env.Environ(), &o.plan)
}

// A search stops after this many failures. A run that accepts failures has to find all of them.
const (
	mostFindings         = 10
	mostAcceptedFindings = 50
)

// search sweeps the test, and reports its failures. first is a run of the default schedule.
//
// After a failure that does not end the search, another sweep begins for which that failure is known. It has a
// whole budget, so it is the same sweep as that of a later day on which the failure is accepted.
func (o *ordinaryTest) search(first *runResult) (outcome protocol.Outcome) {
	o.t.Helper()
	o.test.Ending = first.world.test.Ending
	most := mostFindings
	if o.plan.Accepting {
		most = mostAcceptedFindings
	}
	times := map[protocol.Excuse]int{} // that each failure was reported
	for ; ; o.plan.Again = true {
		x := o.pastKnown(&first.Result)
		s := o.newSweep()
		s.Charge(x)
		skipIfUnavailable(o.t, s.Run())
		s.ReportRace(x.Failure) // a race in something that is set up on first use is not in later runs
		outcome.Schedules = s.Schedules()
		for _, r := range slices.Concat(first.System.Tally.Remarks, s.Remarks()) {
			outcome.Warnings = append(outcome.Warnings, r.Text)
		}
		if s.GivenUp() > 0 {
			outcome.Warnings = append(outcome.Warnings, "a random schedule was given up without a verdict, because it took far longer than the default schedule; goroutines spin, or there are very many")
		}
		found := s.Findings()
		for _, f := range found {
			excuse := f.Excuse()
			times[excuse]++
			n := times[excuse]
			if n == 1 {
				outcome.Findings = append(outcome.Findings, f)
			}
			excuse.Confirmed = n > 1
			o.plan.Known.Add(excuse)
			endsSearch := f.Class.EndsSearch() && !o.plan.Accepting || triage.IsWanted(o.wanted, f)
			isUnavoidable := n > 2
			outcome.Cut = outcome.Cut || isUnavoidable || endsSearch
		}
		if len(found) == 0 {
			return outcome
		}
		if outcome.Cut = outcome.Cut || !s.CanRepeat() || len(outcome.Findings) >= most; outcome.Cut {
			return outcome
		}
	}
}

// pastKnown returns a run of the default schedule that has no known failure. first is such a run with any failure.
func (o *ordinaryTest) pastKnown(first *run.Result) *run.Result {
	known := o.plan.Known
	if first.Failure == nil || known.Empty() || first.Failure.Kind == simgo.KindRace && !known.Covers(first) {
		return first
	}
	return o.runPastKnown(run.Config{Replay: &fault.Schedule{}, Silent: true})
}

// runPastKnown runs the test once, outside of a sweep. The run passes if its only failures are known.
func (o *ordinaryTest) runPastKnown(c run.Config) *run.Result {
	return o.plan.Known.Filter(func(c run.Config, _ time.Time) *run.Result { return &o.run(c).Result })(c, time.Time{})
}

// addTest adds the node that runs a test.
func (w *World) addTest(test unit.Test) {
	if !w.simulatePrograms() {
		return
	}
	w.startIn2026()
	w.opt.Duration = test.Limit // shrinking must not shorten it
	w.programs.files.Show(gotest.Directories())
	if test.SeesRealFiles {
		w.programs.files.Reveal()
	}
	test.MayGiveUp = w.replay == nil
	test.OnFail = w.debugger.Fail
	w.test, w.programs.test, w.checked = &test, &test, true
	node := w.sim.AddNode(unit.Node, test.Program(w.sim, w.programs.runtime))
	test.Machine = unit.Machine{Node: node, Files: w.programs.files, Net: w.programs.net}
	w.attach(&Node{world: w}, node)
}
