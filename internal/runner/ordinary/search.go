// Package ordinary searches the schedules of ordinary tests, for faultline.Test and for the command faultline test.
// It decides which runs and sweeps to make. Package faultline makes them.
package ordinary

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/driver"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/simgo"
)

// Search is the search of a test whose body, or whose existing function, runs as the only program of a simulation.
type Search struct {
	T         *testing.T
	Settings  *env.Settings
	Test      unit.Test // each run gets a copy
	Kind      Kind
	Simulator Simulator
	Shown     bool // what the test prints has been shown

	wanted *protocol.Failure // ends the search, and no other failure counts; may be nil
}

// Simulator runs the test of a search.
type Simulator interface {
	// RunOnce runs the test once, outside of a sweep.
	RunOnce(run.Config) *Result
	// NewSweep returns a sweep of the test with the search's kind.
	NewSweep() *driver.Sweep
	// SkipIfUnavailable ends the test if this machine cannot simulate it. It does nothing for nil.
	SkipIfUnavailable(*run.SkipError)
	// AllowEvents limits the events of later runs, but not below the default.
	AllowEvents(n uint64)
	// AllowTime limits the real time of later runs, but not below the default.
	AllowTime(time.Duration)
}

// Result is how a run of the test has ended.
type Result struct {
	run.Result
	Hangs bool       // a watchdog has abandoned the run
	Test  *unit.Test // what the run has seen; nil if it hangs or has not begun
}

// Run searches the body of a faultline.Test.
func (o *Search) Run() {
	t := o.T
	t.Helper()
	if protocol.Debugging != nil { // breakpoints are for the replay alone
		o.runSweep()
		return
	}
	x := o.runDefault()
	o.endIfBroken(x)
	if x.Failure == nil {
		o.showLog(x, func(string) bool { return true })
	}
	skips := x.Failure == nil && x.Test.Skipped()
	test := gotest.Find(t.Name())
	o.readAccepted(test)
	o.reportAccepted(test, o.search(x)) // another schedule may fail before a skip
	if skips && !t.Failed() {
		t.SkipNow()
	}
}

// runSweep makes one sweep of the test.
func (o *Search) runSweep() *driver.Sweep {
	o.T.Helper()
	s := o.Simulator.NewSweep()
	// A program cannot notice the limit, and short runs are faster when no other thread wakes up.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	o.Simulator.SkipIfUnavailable(s.Run())
	return s
}

// runDefault runs the default schedule.
func (o *Search) runDefault() *Result {
	o.Test.IsDefault = true
	defer func() { o.Test.IsDefault = false }()
	return o.Simulator.RunOnce(run.Config{Replay: &fault.Schedule{}, Silent: true})
}

// endIfBroken ends the test if a run has hung or has not begun.
func (o *Search) endIfBroken(x *Result) {
	o.T.Helper()
	switch {
	case x.Hangs:
		o.T.Fatalf("faultline: %s\n%s", x.Failure.Message, x.Failure.Stack)
	case x.SetupErr != nil:
		unavailable, _ := errors.AsType[*run.SkipError](x.SetupErr)
		o.Simulator.SkipIfUnavailable(unavailable)
		o.T.Fatal(x.SetupErr)
	}
}

// showLog shows with -v what the tests have logged that a function selects.
func (o *Search) showLog(x *Result, selects func(test string) bool) {
	if log := x.Test.Log(selects); log != "" && testing.Verbose() && env.WorkerOf == "" {
		_, _ = fmt.Fprintln(o.T.Output(), log)
	}
}

// A search stops after this many failures. A run that accepts failures, or only warns of them, has to find all of them.
const (
	mostFindings         = 10
	mostAcceptedFindings = 50
)

// search sweeps the test, and reports its failures. first is a run of the default schedule. If that run has passed,
// search cuts it down to its outline.
//
// After a failure that does not end the search, another sweep begins for which that failure is known. It has a
// whole budget, so it is the same sweep as that of a later day on which the failure is accepted.
func (o *Search) search(first *Result) (outcome protocol.Outcome) {
	o.T.Helper()
	o.Test.Ending = first.Test.Ending
	if first.Failure == nil {
		*first = Result{Result: *first.Outline()}
	}
	if o.Kind.Large {
		runtime.GC() // the next run then reuses the memory of the default run
	}
	most := mostFindings
	if o.Kind.Accepting || o.Kind.WarnOnTiming {
		most = mostAcceptedFindings
	}
	times := map[finding.Excuse]int{} // that each failure was reported
	for ; ; o.Kind.Again = true {
		x := o.pastKnown(&first.Result)
		o.Kind.Default = x
		s := o.runSweep()
		found := o.Kind.findings
		if s.ReportRace(x.Failure) { // a race in something that is set up on first use is not in later runs
			found = append(found, classify.FindingOf(x.Failure, classify.Verdict{Class: finding.DataRace}))
		}
		outcome.Schedules = s.Summary.Schedules
		for _, r := range slices.Concat(first.System.Tally.Remarks, s.Summary.Remarks) {
			outcome.Warnings = append(outcome.Warnings, r.Text)
		}
		if s.Summary.GivenUp > 0 {
			outcome.Warnings = append(outcome.Warnings, "a random schedule was given up without a verdict, because it took far longer than the default schedule; goroutines spin, or there are very many")
		}
		for _, f := range found {
			excuse := f.Excuse()
			times[excuse]++
			n := times[excuse]
			if n == 1 {
				outcome.Findings = append(outcome.Findings, f)
				o.nameEntriesOfOtherClass(f)
			}
			excuse.Confirmed = n > 1
			o.Kind.Known.Add(excuse)
			endsSearch := f.Class.EndsSearch() && !o.Kind.Accepting || classify.IsWanted(o.wanted, f)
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
func (o *Search) pastKnown(first *run.Result) *run.Result {
	known := o.Kind.Known
	if first.Failure == nil || known.Empty() || first.Failure.Kind == simgo.KindRace && !known.Covers(first) {
		return first
	}
	return o.runPastKnown(run.Config{Replay: &fault.Schedule{}, Silent: true})
}

// runPastKnown runs the test once, outside of a sweep. The run passes if its only failures are known.
func (o *Search) runPastKnown(c run.Config) *run.Result {
	once := func(c run.Config, _ time.Time) *run.Result { return &o.Simulator.RunOnce(c).Result }
	return o.Kind.Known.Filter(once)(c, time.Time{})
}
