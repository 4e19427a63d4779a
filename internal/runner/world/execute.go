package world

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/fate"
	"github.com/hmdsefi/faultline/internal/runner/mutant"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/internal/runner/world/connections"
	"github.com/hmdsefi/faultline/internal/runner/world/draws"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/internal/runner/world/watchdog"
	"github.com/hmdsefi/faultline/kernel"
)

// Result is how a run has ended.
type Result struct {
	run.Result
	World *World // nil if the run hangs, because another goroutine still uses it
}

// execution is a run in progress.
type execution struct {
	World
	recipe     Recipe
	conditions run.Conditions // of the experiment; zero without one

	progress atomic.Uint64          // events that have begun, for the watchdog
	now      atomic.Int64           // the virtual time of the last one; only with the simulated runtime
	activity atomic.Pointer[string] // what runs outside of events, for the watchdog

	connections *connections.Watcher // nil unless the run looks for leaks
	census      *census              // nil unless the recipe asks for it
	follower    *fate.Follower       // likewise
	next        run.Next             // event before which the run has stopped
	goroutine   error                // a callback or proc has started one

	overdue    overdue
	wasOverdue bool // at any time
	hasGivenUp bool // the recipe's patience has ended the run
}

// Execute makes the run, after the first start of its system if it needs one. It abandons the run at the deadline,
// unless that is zero.
func (r Recipe) Execute(deadline time.Time) *Result {
	r.First = cmp.Or(r.First, &startup.First{})
	if run.IsBaselineSchedule(r.Replay) {
		r.Replay, r.OfBaseline = nil, true
	}
	if r.OfBaseline {
		r.Baselines = Baselines{} // so the run ends after its setup, which shows the outline
	}
	if r.Baselines == nil {
		return r.executeAlone(deadline)
	}
	if s := protocol.CurrentSuite(); s != nil && s.Timeout == 0 && deadline.IsZero() && protocol.Debugging == nil {
		deadline = time.Now().Add(unit.DefaultPatience) // faultline test gives each run what go test gives a package
	}
	e := newExecution(r)
	x := e.watch(deadline)
	if x.World != nil && e.Plan.IsShortened {
		if e.mayHaveFailedForItsLength(x) {
			return e.repeatAtFullLength(r, x, deadline)
		}
		e.warnOfLength(x)
	}
	var broken *Result
	switch {
	case needsSubstitute(&x.Result):
		return r.substitute(x, deadline)
	case x.World == nil || x.SetupErr != nil || x.Failure != nil:
		return x
	case e.needsFirstStart():
		broken = r.makeFirstStart(deadline)
	case r.OfBaseline && e.needsBaseline():
		return r.executeBaseline(e.outline, deadline)
	case r.OfBaseline:
		x.SetupErr = errNoBaseline
		return x
	case e.needsBaseline() && r.hasWaitedForBaseline:
		x.SetupErr, x.IsFinal = errChangingOutline, true
		return x
	case e.needsBaseline():
		broken, r.hasWaitedForBaseline = r.makeBaseline(e.outline, deadline), true
	default:
		return x
	}
	if broken != nil {
		return broken
	}
	return r.executeReseeded(deadline)
}

// executeAlone makes a run that belongs to no search. Nobody else would report its baseline, so a failed baseline takes its place.
func (r Recipe) executeAlone(deadline time.Time) *Result {
	r.Baselines = Baselines{}
	x := r.Execute(deadline)
	if x.Failure != nil || x.BaselineFailure == nil {
		return x
	}
	r.Replay, r.Experiment, r.Branches, r.OfBaseline = nil, nil, nil, true
	return r.executeReseeded(deadline)
}

// needsFirstStart reports whether the setup has shown that the run must wait for a first start.
func (e *execution) needsFirstStart() bool {
	return e.Startup.Exists() && !e.recipe.First.Done() && !e.recipe.isFirstStart
}

// makeFirstStart fills r.First. It returns nil, or a run that has hung or has a wrong setup.
func (r Recipe) makeFirstStart(deadline time.Time) (broken *Result) {
	defer mutant.Prepare()()
	r.Config, r.isFirstStart = run.Config{Seed: startup.FirstSeed, Silent: true, Release: r.Release}, true
	x := r.executeReseeded(deadline)
	if x.TimeoutReason != "" || x.SetupErr != nil {
		return x
	}
	r.First.Finish(x.Failure)
	if !r.First.IsSaved() {
		return nil
	}
	// Another seed must configure the same system, and must be able to start from the disks.
	r.Seed, r.Options.ColdStarts = startup.FirstSeed+1, -1
	again := r.executeReseeded(deadline)
	if again.TimeoutReason == "" && again.Failure != nil && again.Failure.Kind == failure.KindStartup && r.First.DropOrder() {
		again = r.executeReseeded(deadline)
	}
	if again.TimeoutReason != "" {
		*r.First = startup.First{}
		return again
	}
	switch {
	case !x.World.Programs.HasSameCommands(again.World.Programs):
		r.First.Discard("the arguments, variables or files of a command differ between seeds")
	case again.SetupErr != nil:
		r.First.Discard("a start from the saved disks fails: " + again.SetupErr.Error())
	case again.Failure != nil:
		r.First.Discard("a start from the saved disks fails: " + failure.Headline(again.Failure))
	}
	return nil
}

// executeReseeded makes the run after another run has used crypto/rand.
func (r Recipe) executeReseeded(deadline time.Time) *Result {
	if !r.Options.NoCryptoSeed {
		draws.Reseed(r.Seed)
	}
	return r.Execute(deadline)
}

// watch performs the run on its own goroutine and watches it in real time. If the code under test
// calls t.FailNow, only that goroutine ends, and the kernel records it as the run's failure.
func (e *execution) watch(deadline time.Time) *Result {
	if !e.recipe.Options.NoCryptoSeed {
		defer draws.SeedCrypto(e.Sim)()
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		if e.Programs.Runtime != nil {
			defer e.Services.Begin()()
		}
		e.Programs.Run(e.simulate)
	}()
	e.Debugger.AwaitHang(done, &e.progress)
	if reason := watchdog.Watch(done, &e.progress, &e.activity, e.recipe.Options.Timeout, deadline); reason != "" {
		defer e.Programs.Abandon() // the result needs the stacks first
		return e.abandon(reason)
	}
	e.Programs.FlushOutput()
	return e.result()
}

// publishTime lets the watchdog's goroutine see the virtual time. A run that hangs keeps the simulated runtime, so no second
// run can find out when it has hung.
func (e *execution) publishTime(cfg *kernel.Config) {
	next := cfg.Switch
	cfg.Switch = func(n *kernel.Node) {
		if now := int64(e.Sim.Now()); now != e.now.Load() {
			e.now.Store(now)
		}
		if next != nil {
			next(n)
		}
	}
}

// waitsInCallback explains a check, a role or a state that hangs. It takes its name, and what it waits for.
const waitsInCallback = `the function of %q waits for %s, but no virtual time passes until it returns
let the program keep its state in a variable, guard it with a mutex, and read that variable there`

// abandon returns the result of a run that hangs.
func (e *execution) abandon(reason string) *Result {
	x, activity := &Result{}, e.activity.Load()
	if err := e.Programs.Refusal(); err != nil { // the callback tries again and again
		reason = err.Error() + "\n" + reason
	}
	stack := watchdog.StuckStacks()
	if name, what := e.Programs.Tried(), watchdog.WaitOf(stack); name != nil && what != "" {
		reason = fmt.Sprintf(waitsInCallback, *name, what) + "\n" + reason
	}
	x.TimeoutReason, x.Begun = reason, e.progress.Load()
	x.InFinalCheck = activity != nil && activity != watchdog.Preparing
	x.Failure = &kernel.Failure{
		Kind:    failure.KindTimeout,
		Check:   failure.KindTimeout,
		Time:    kernel.Time(e.now.Load()),
		Event:   x.Begun,
		Message: reason,
		Stack:   stack,
	}
	return x
}

// result collects what reports, replays and shrinking need of a run that has ended.
func (e *execution) result() *Result {
	x := &Result{World: &e.World}
	x.System = &run.System{
		Sim:           e.Sim,
		Injector:      e.Machines.Injector,
		Schedule:      func() *fault.Schedule { return e.Plan.Schedule(e.Clients.Choices()) },
		Scripted:      e.Plan.ScriptIDs(),
		HasColdStarts: e.Startup.Exists() && e.recipe.Options.ColdStarts > 0,
		Evidence:      run.Evidence{Descriptions: e.Descriptions, Groups: e.Machines.Groups(), Disks: e.Machines.Disks},
	}
	x.SetupErr = cmp.Or(e.Sim.Err(), e.Programs.Refusal(), e.goroutine)
	x.IsFinal, x.BaselineFailure = e.Startup.NeverEnds(), e.baseline.failure
	if r := e.baseline; r.isDone && r.Mistake != nil {
		x.SetupErr, x.IsFinal = r.Mistake, true
	}
	e.Programs.Report(&x.Result)
	e.Services.Report(x.System)
	e.Plan.Report(x.System)
	e.Clients.Report(x.System)
	e.Checks.Report(x.System, e.Plan.Branches)
	x.System.Tally.Checked = x.System.Tally.Checked || e.IsBusy != nil || e.Plan.Workload != nil
	if test := e.Programs.Test; test != nil {
		test.Tally(&x.System.Tally)
		e.describeLocalServers(&x.Result)
	}
	// Checks and clients are made for the run's length, so they do not judge its overtime.
	if e.connections == nil || !e.connections.BrokeInOvertime() {
		x.Failure = e.Sim.Failure()
	}
	e.addViolations(x)
	shorten(x.Failure)
	x.Begun, x.Next = e.Sim.Event(), e.next
	x.End = e.soFar()
	e.dateBack(x)
	x.IsOverlong = x.End.Events > e.recipe.Options.MaxEvents
	return x
}

// addViolations adds what a workload has found wrong in a failed run, and the fates if the run has followed them. A panic
// here must not lose the failure.
func (e *execution) addViolations(x *Result) {
	if x.Failure == nil || e.Plan.Workload == nil {
		return
	}
	defer func() {
		if v := recover(); v != nil {
			x.Failure.Message += fmt.Sprintf("\nits values were not followed, because of a bug in faultline: %v", v)
		}
	}()
	x.Violations = e.Plan.Workload.Violations(x.Failure)
	if e.follower != nil {
		x.Fates = e.follower.Fates(&x.System.Evidence)
	}
}

// maxMessage is how many bytes of a failure's message are kept.
const maxMessage = 64 << 10

// shorten truncates a very long message, which would be compared, printed and written many times.
func shorten(f *kernel.Failure) {
	if f != nil && len(f.Message) > maxMessage {
		f.Message = strings.ToValidUTF8(f.Message[:maxMessage], "") + fmt.Sprintf("… (%d bytes in all)", len(f.Message))
	}
}

// AddsPrograms calls the setup on a world that is thrown away, to see whether it adds
// ordinary Go programs. A setup that fails will do so again in the first run.
func (r Recipe) AddsPrograms() bool {
	found := false
	r.First = &startup.First{}
	r.onFirstProgram = func() {
		found = true
		runtime.Goexit() // the answer is known
	}
	e := newExecution(r)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() { _ = recover() }()
		defer e.Sim.Close()
		r.Setup(&e.World)
	}()
	hangs := watchdog.Watch(done, &e.progress, &e.activity, r.Options.Timeout, time.Time{}) != ""
	return !hangs && found // the first run reports a hang
}
