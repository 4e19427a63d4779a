package classify

import (
	"runtime"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// fakeTest stands in for an ordinary test and its simulation, so that verdicts can be tested without a build.
type fakeTest struct {
	fails   func(conditions) bool
	failure *kernel.Failure // nil for a failed check

	timers      []simgo.Overtaker // fire during a stall
	stallInTest bool              // the stalled goroutine is in a test file
	stuck       runtime.Frame     // where that goroutine then waits forever
}

// conditions are what a fake test can observe of its schedule.
type conditions struct {
	switched, unlucky bool
	stall             time.Duration
	clocksStopped     bool
}

func always(conditions) bool           { return true }
func ifSwitched(c conditions) bool     { return c.switched }
func unlessSwitched(c conditions) bool { return !c.switched }
func ifUnlucky(c conditions) bool      { return c.unlucky }
func ifOvertaken(c conditions) bool    { return c.stall > 100*time.Microsecond }
func ifLate(c conditions) bool         { return ifOvertaken(c) && !c.clocksStopped }

var (
	aSwitch = kernel.Choice{Point: "go/test/switch", Value: 1}
	aStall  = kernel.Choice{Point: "go/test/stall", Value: 13} // about 8 ms

	testsSleep = simgo.Overtaker{At: "pool_test.go:5"}
	testsPoll  = simgo.Overtaker{At: "pool_test.go:6", Repeats: true}
	codesTimer = simgo.Overtaker{At: "pool.go:7", InCode: true}

	inCode = runtime.Frame{Function: "example.com/pool.Get", File: "/src/pool.go", Line: 9}

	deadlock   = waiting(simgo.KindDeadlock, false)
	leak       = waiting(simgo.KindLeak, false)
	behindLeak = waiting(simgo.KindDeadlock, true)
)

func waiting(kind string, behindLeak bool) *kernel.Failure {
	facts := &kernel.Facts{BehindLeak: behindLeak, Waits: []kernel.Wait{{Stack: []runtime.Frame{inCode}}}}
	return &kernel.Failure{Kind: kind, Check: kind, Message: "goroutines wait", Facts: facts}
}

func failedCheck(message string) *kernel.Failure {
	return &kernel.Failure{Kind: failure.KindUser, Check: "TestPool", Message: message}
}

// try makes one run. Odd seeds switch goroutines, and a third of the seeds draw unlucky numbers.
func (ft fakeTest) try(c run.Config) *run.Result {
	schedule := c.Replay
	if schedule == nil {
		schedule = &fault.Schedule{Seed: c.Seed}
		if c.Seed%2 == 1 {
			schedule.Choices = []kernel.Choice{aSwitch}
		}
	}
	seen := conditions{unlucky: c.Seed%3 == 1, clocksStopped: c.StopClocks}
	system := &run.System{
		Sim:      kernel.New(kernel.Config{Level: c.Level}),
		Schedule: func() *fault.Schedule { return schedule },
		Words:    run.Words{ProgramOrigin: ft.origin, PacerOf: func(string) string { return "" }},
	}
	for _, choice := range schedule.Choices {
		seen.switched = seen.switched || simgo.IsSwitch(choice)
		if simgo.IsStall(choice) {
			seen.stall = simgo.StallTime(choice)
			system.Stalled, system.Overtakers, system.Tally.Stuck = true, ft.timers, ft.stuck
		}
	}
	switch {
	case !ft.fails(seen):
		return &run.Result{System: system}
	case ft.failure == nil:
		return &run.Result{System: system, Failure: failedCheck("it is wrong")}
	}
	return &run.Result{System: system, Failure: ft.failure}
}

func (ft fakeTest) origin(kernel.Choice) simgo.Origin {
	if ft.stallInTest {
		return simgo.Origin{At: "pool_test.go:3"}
	}
	return simgo.Origin{At: "pool.go:3"}
}

// search tries schedules in the order of a real search, and returns the first failure that is not known.
func (ft fakeTest) search(known *Known) (found finding.Finding, failed bool) {
	execute := known.Filter(func(c run.Config, _ time.Time) *run.Result { return ft.try(c) })
	for _, c := range []run.Config{
		{Replay: &fault.Schedule{}},
		{Replay: &fault.Schedule{Choices: []kernel.Choice{aSwitch}}},
		{Replay: &fault.Schedule{Choices: []kernel.Choice{aStall}}},
		{Seed: 1},
	} {
		if execute(c, time.Time{}).Failure != nil {
			x := ft.try(recording(c))
			return FindingOf(x.Failure, Classify(ft.try, x, x.Failure)), true
		}
	}
	return finding.Finding{}, false
}
