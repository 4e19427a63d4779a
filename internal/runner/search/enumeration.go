package search

import (
	"math/bits"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// enumeration is what the strategies of an ordinary test have learned about it. Each strategy varies something that
// the strategies before it have held fixed.
type enumeration struct {
	Test
	budget   time.Duration
	baseSeed uint64
	isOver   bool // a run has failed, runs do not repeat, or another process enumerates

	first     *run.Result         // of the default schedule, with its alternatives; nil if the test is too large
	ofDefault []simgo.Alternative // of that run
	readings  []time.Duration     // of the clock, in that run
	perRun    time.Duration       // work of each run that its outcome does not count

	found      simgo.Alternatives // of the latest run
	timed      bool               // a stall can reorder the timers of some run
	concurrent bool               // some run has had a second goroutine
	draws      simgo.Draws        // of all runs, without those that have been enumerated since

	covered       protocol.Schedules // of the goroutines
	schedules     int                // that the largest enumeration has had
	stallsAreMoot bool               // no schedule has a place at which a stall can matter
}

// The typical CPU time of what the outcome of a run does not count.
const (
	operationWork  = 30 * time.Nanosecond
	stepWork       = 300 * time.Nanosecond // of an operation in a reduced search
	allocationWork = 100 * time.Nanosecond
	kibibyteWork   = 200 * time.Nanosecond
)

// fewRuns is how many runs a budget must afford for an enumeration to begin.
const fewRuns = 10

// propose returns the run that has these choices, and lists its alternatives.
func (e *enumeration) propose(choices []kernel.Choice) *Run {
	e.found.Reduction = nil
	return &Run{Kind: Enumerated, Choices: e.withAnswers(choices), Alternatives: &e.found}
}

// withAnswers returns a copy of some choices. If statements overlap, their answers arrive together. Otherwise each
// goroutine would be done with its answer before the next answer came.
func (e *enumeration) withAnswers(choices []kernel.Choice) []kernel.Choice {
	choices = slices.Clone(choices)
	if e.statementsOverlap() {
		choices = append(choices, local.Gather())
	}
	return choices
}

// proposeGuided returns the run whose choices a reduction makes.
func (e *enumeration) proposeGuided(search *simgo.Reduction) *Run {
	r := e.propose(nil)
	e.found.Reduction = search
	return r
}

// observe learns from a run that has listed its alternatives, and completes its work.
func (e *enumeration) observe(o *Outcome) {
	guide := e.found.Reduction
	o.Work += e.perRun
	if guide != nil {
		o.Work += time.Duration(e.found.Operations) * stepWork
	}
	if guide == nil || !guide.Stalls { // a stall lets time pass in any test
		e.timed = e.timed || e.found.Timed && e.found.Operations > 0
	}
	e.concurrent = e.concurrent || e.found.Concurrent
	e.draws |= e.found.Draws
}

// canGoOn reports whether there is a default schedule to vary.
func (e *enumeration) canGoOn() bool { return e.first != nil && !e.isOver }

// runWork returns the work of the default schedule.
func (e *enumeration) runWork() time.Duration { return e.first.Work() + e.perRun }

// isHeavy reports whether one run takes the whole budget.
func (e *enumeration) isHeavy() bool { return e.Default.Work()+e.perRun >= e.budget }

// hasOneSchedule reports whether the default schedule has had one goroutine and no alternative.
func (e *enumeration) hasOneSchedule() bool {
	return !e.concurrent && len(e.ofDefault) == 0 && !e.found.Partial && !e.found.Exits
}

// isComplete reports whether all orders of the goroutines have run, also with each stall that can matter.
func (e *enumeration) isComplete() bool {
	return e.canGoOn() && e.covered.Exhaustive && !e.covered.Timers
}

// defaultSchedule runs the default schedule, to list its alternatives and to estimate the work of a run.
type defaultSchedule struct{ *enumeration }

func (d *defaultSchedule) Next(time.Duration) *Run {
	isTooLarge := fewRuns*d.Default.Work() > d.budget && d.Bound < 0
	if d.isOver || d.first != nil || isTooLarge {
		return nil
	}
	r := d.propose(nil)
	r.Measured = true
	return r
}

func (d *defaultSchedule) Learn(o *Outcome) {
	d.first, d.readings, d.isOver = o.Result.Outline(), d.found.Readings, o.Failed
	d.ofDefault = slices.Clone(d.found.List)
	d.perRun = time.Duration(d.found.Operations)*operationWork + o.Allocations.work()
	d.observe(o)
	o.Work += d.perRun // of the run before the plan
}

// Claim adds what all strategies have covered of the goroutines.
func (d *defaultSchedule) Claim(c *Claim) {
	if c.Schedules.Statements {
		c.Schedules.Goroutines = new(d.covered)
	} else {
		c.Schedules = d.covered
	}
}

// work estimates the CPU time of code that allocates this much. Allocations vary a little between processes, so they
// count in powers of two, and not at all if they are few.
func (a Allocations) work() time.Duration {
	work := time.Duration(a.Objects)*allocationWork + time.Duration(a.Bytes>>10)*kibibyteWork
	if work < time.Millisecond/2 {
		return 0
	}
	return 1 << bits.Len64(uint64(work))
}
