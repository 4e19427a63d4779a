package world

import (
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/fate"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/connections"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/watchdog"
	"github.com/hmdsefi/faultline/kernel"
)

// simulate builds the system and takes it through the phases of the run.
func (e *execution) simulate() {
	r := &e.recipe
	defer e.Sim.Close()
	if r.Contents {
		e.Sim.OnCall(func(kernel.Site) {}) // watched calls add their source lines to the trace
		defer e.Programs.KeepStacks()
	}
	if r.Census {
		e.Sim.OnCall(e.census.noteCall)
	}
	if !e.build() || e.Sim.Err() != nil || e.needsFirstStart() || e.needsBaseline() || e.baseline.Mistake != nil {
		return
	}
	var goroutines *watchdog.Goroutines
	if r.Goroutines && !r.Options.AllowGoroutines && !e.Programs.Any() { // programs may start them
		goroutines = watchdog.WatchGoroutines(e.Sim)
	}
	if e.Startup.Exists() {
		e.startUp()
		if r.isFirstStart || e.Startup.IsVoid() {
			return
		}
	}
	if r.Overtime != nil {
		e.Checks.RunOvertime(r.Overtime)
		return
	}
	e.Backoff.HasServed = true
	result := e.runToEnd()
	e.goroutine = goroutines.End()
	if e.goroutine == nil && (!e.isBaseline || result.Reason != kernel.StopAsked) {
		e.judge(result)
	}
}

// build runs the user's setup; a panic or t.FailNow in it is the run's failure.
func (e *execution) build() (ok bool) {
	defer func() {
		if ok {
			return
		}
		message, kind := "the setup called t.FailNow, t.Fatal or runtime.Goexit", kernel.KindFatal
		if v := recover(); v != nil {
			message, kind = fmt.Sprint(v), kernel.KindPanic
		}
		e.Sim.Fail(kernel.Failure{Kind: kind, Check: failure.SetupCheck, Message: message, Stack: string(debug.Stack())})
	}()
	e.recipe.Setup(&e.World)
	e.Machines.EndSetup()
	e.Checks.EndSetup()
	e.watchCalls()
	if len(e.recipe.Follow) > 0 {
		e.follower = fate.Follow(e.Machines, e.Programs.Runtime, e.recipe.Follow)
	}
	if e.Startup.Exists() {
		e.Startup.Arm(e.recipe.isFirstStart)
	} else {
		e.arm()
	}
	return true
}

// watchCalls makes programs announce their calls, if the run needs that. It comes before the programs start, so that
// a call has the same site however late its fault is armed.
func (e *execution) watchCalls() {
	if e.recipe.Activities {
		e.Machines.Injector.WatchActivities()
	}
	if !e.Programs.Any() || e.Programs.Test != nil {
		return
	}
	if e.Plan.NeedsCalls() {
		e.Machines.Injector.WatchCalls()
	}
	if failOnLeaks := e.recipe.Options.FailOnLeaks; failOnLeaks || e.conditions.OnlySurveys {
		e.connections = connections.Watch(e.Machines, failOnLeaks, e.Programs.AddRemark)
	}
}

// arm plans the faults and the deadlines.
func (e *execution) arm() {
	if e.IsBusy != nil && e.Checks.HoldAtAnyLength() && !e.recipe.Options.FailOnLeaks {
		e.Plan.EndWithVerdict()
	}
	if err := e.Plan.Arm(); err != nil {
		e.Sim.Misuse(err)
		return
	}
	e.Checks.ArmDeadlines()
}

// startUp runs the start-up phase, and then arms the faults and starts the clients.
func (e *execution) startUp() {
	if e.Plan.MayDrawHang() { // only a connection that is watched from its start announces calls
		stop := e.Sim.OnCall(func(kernel.Site) {})
		defer stop()
	}
	if !e.Startup.Run(e.recipe.Until) {
		return
	}
	if e.recipe.isFirstStart {
		e.endFirstStart()
		return
	}
	e.arm()
	for _, client := range e.Machines.Group(machines.Clients) {
		client.Start()
	}
}

// endFirstStart saves what the first start has left, or confirms it after the start that has tried it.
func (e *execution) endFirstStart() {
	switch first := e.recipe.First; {
	case first.Done():
		e.Startup.Confirm()
	case e.Draws.UsesSeed():
		first.Discard("the setup depends on the seed")
	case e.recipe.Options.VaryStart:
		first.Discard("Options.VaryStart is set")
	default:
		e.Startup.Save()
	}
}

// isCutShort reports whether the recipe stops the run at a time before its end.
func (e *execution) isCutShort() bool {
	return e.recipe.Until > 0 && e.recipe.Until < kernel.Time(e.Plan.End)
}

func (e *execution) runToEnd() kernel.Result {
	switch {
	case e.Programs.Test != nil:
		return e.Programs.Test.Simulate(e.recipe.Until)
	case e.isCutShort():
		return e.Sim.RunUntil(e.recipe.Until)
	}
	result := e.Sim.RunUntil(kernel.Time(e.Plan.End))
	e.Backoff.IsOn = true
	return e.awaitChecks(result)
}

// judge decides what it means that the simulation has stopped.
func (e *execution) judge(result kernel.Result) {
	isLimited := e.recipe.Limit > 0 // a recording is cut short
	switch {
	case result.Reason == kernel.StopEvents && isLimited:
		e.next = nextOf(e.Sim)
	case result.Reason == kernel.StopEvents && e.overdue.since > 0 && e.overdueSince() == e.overdue.since:
		e.inspect()
	case result.Reason == kernel.StopEvents:
		e.Sim.Fail(e.tooManyEvents(result.Time))
	case e.Sim.Failure() != nil:
	case result.Reason == kernel.StopTime:
		if !e.isCutShort() {
			e.inspect()
		}
	case !isLimited:
		message := fmt.Sprintf("the run was stopped or closed at %v of its %v, so that its checks cannot judge it; "+
			"do not call Stop or Close of World.Sim, make Options.Duration shorter", result.Time, e.Plan.End)
		e.Sim.Fail(kernel.Failure{Kind: kernel.KindMisuse, Check: kernel.KindMisuse, Message: message})
	}
}

// tooManyEvents returns the failure of a run that has reached Options.MaxEvents.
func (e *execution) tooManyEvents(at kernel.Time) kernel.Failure {
	most, test := e.recipe.Options.MaxEvents, e.Programs.Test
	message := fmt.Sprintf("the run needed more than %d events for %v of its %v; "+
		"look for messages or timers that multiply, or raise Options.MaxEvents", most, at, e.Plan.End)
	if w := e.Plan.Workload; w != nil && w.Unsettled() != nil {
		message = fmt.Sprintf("the run needed more than %d events while it waited for the system to recover; "+
			"raise Options.MaxEvents to wait longer\n%v", most, w.Unsettled())
	}
	if e.census != nil {
		message += e.census.describe(e.Programs.Runtime, most)
	}
	if test == nil {
		return kernel.Failure{Kind: failure.KindLimit, Check: failure.KindLimit, Message: message}
	}
	if test.Body == nil { // its limit follows from the default schedule
		message = fmt.Sprintf("the test has not ended after %d events, which is far more than its default schedule needs", most)
	}
	return e.Programs.Runtime.Stuck(failure.KindLimit, message)
}

// inspect checks a run that has reached its end.
func (e *execution) inspect() {
	quiet := kernel.Time(e.Plan.Quiet)
	if slices.ContainsFunc(e.Machines.Injector.Active(), func(f fault.Fault) bool { return f.IsOutsideCore() }) {
		e.Programs.InspectGoroutines(-1) // the run has ended before its last fault, so a goroutine may rightly wait
	} else {
		e.Programs.InspectGoroutines(quiet)
	}
	e.Checks.RunFinals()
	e.Programs.Remark(quiet)
	e.Startup.Remark()
	e.Services.RemarkOn(e.Machines.Injector, e.Programs.AddRemark)
	if e.Plan.Replay == nil {
		e.Programs.NoteLongTimers(e.Plan.End)
	}
	if e.connections != nil {
		e.connections.Inspect(e.Plan.End - e.Plan.Ready)
	}
}

func nextOf(s *kernel.Sim) run.Next {
	at, node, proc, ok := s.Upcoming()
	n := run.Next{At: at, Proc: proc, Known: ok}
	if node != nil {
		n.Node = node.Name()
	}
	return n
}
