package search

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
	"github.com/hmdsefi/faultline/simgo"
)

const (
	// hopeless is how many times the affordable number of schedules must wait before a bound is given up.
	// Up to there, a part of a bound finds more bugs than as many random schedules.
	hopeless = 4
	// usualBound is how many preemptions most bugs need at most. Beyond it, the reduced search comes first.
	usualBound = 2
	// afterthought is what fraction of the budget the bounded search gets once the reduced search is complete.
	afterthought = 12
	// headStart is what fraction of the budget the bounded search gets for itself: after a failure of the reduced
	// search, and if the user has asked for a bound.
	headStart = 3
)

// onlyReducedVariable turns the bounded search off. Our own tests set it, because that search could hide a
// schedule that the reduction loses.
const onlyReducedVariable = "SIMGO_ONLY_REDUCED"

// orders enumerates the orders of a test's goroutines. It has two searches that take turns. The reduced search can
// cover all schedules of a much larger test, but it proves nothing until it is complete. The bounded search runs the
// schedules in order of their number of preemptions, so it finds simple bugs first and always has a claim.
type orders struct {
	*enumeration
	limit  time.Duration  // the work that it has had at first
	learn  func(*Outcome) // takes the outcome of the run that was proposed last
	isDone bool
	err    error // why it has ended before all schedules that were asked for

	bounded      *enumerate.Search
	boundedWork  time.Duration
	boundedExits bool  // it also switches where a goroutine ends
	boundedErr   error // why it cannot go on
	partial      bool  // its last run had too many alternatives

	reduced     simgo.Reduction
	reducedWork time.Duration

	// A failure of the reduced search can have many needless preemptions. It waits while the bounded search looks
	// for a simpler failure.
	deep      *Run
	deepUntil time.Duration // a value of boundedWork
}

func (e *orders) Next(left time.Duration) *Run {
	if e.isOver || e.isDone {
		return nil
	}
	if e.bounded == nil && !e.begin(left) {
		e.end(enumerate.ErrTooLarge)
		return nil
	}
	var r *Run
	switch {
	case e.reducedIsNext(left):
		r, e.learn = e.proposeGuided(&e.reduced), e.learnReduced
		r.Tentative = true
	case e.boundedCanGoOn(left):
		r, e.learn = e.propose(e.bounded.Next()), e.learnBounded
	case e.deep != nil:
		r, e.learn = e.deep, func(o *Outcome) { e.isOver = o.Failed }
		e.deep = nil
	case errors.Is(e.boundedErr, enumerate.ErrNotRepeated):
		e.end(e.boundedErr)
	case e.isHeavy() && e.hasOneSchedule(): // nothing that outlives a run can change that claim
		e.end(nil)
	default:
		r, e.learn = e.propose(nil), e.learnRepeat
		r.IsRequired = true
	}
	return r
}

// begin takes the default schedule as the first run. It reports whether the test is small enough.
func (e *orders) begin(left time.Duration) bool {
	e.limit = left
	isTooLarge := fewRuns*e.Default.Work() > left || e.isHeavy() && !e.hasBound()
	if e.first == nil || isTooLarge && !e.hasOneSchedule() {
		return false
	}
	e.beginBounded(e.found.Exits)
	if !e.found.Exits { // otherwise that run has not listed the switches at the ends of goroutines
		e.record()
	}
	return true
}

// beginBounded begins the bounded search. It begins again when a run shows that the ends of goroutines matter.
func (e *orders) beginBounded(exits bool) {
	e.bounded, e.boundedExits = enumerate.New(int(hopeless*e.limit/e.runWork()), e.baseSeed), exits
}

func (e *orders) Learn(o *Outcome) {
	e.observe(o)
	e.learn(o)
}

func (e *orders) learnBounded(o *Outcome) {
	e.boundedWork += o.Work
	switch {
	case o.Failed:
		e.isOver = true
	case e.found.Exits != e.boundedExits:
		e.beginBounded(true)
	default:
		e.record()
	}
}

// record passes the alternatives of the latest run to the bounded search.
func (e *orders) record() {
	e.boundedErr, e.partial = e.bounded.Record(&e.found), e.found.Partial
	if os.Getenv(onlyReducedVariable) != "" {
		e.boundedErr = enumerate.ErrTooLarge
	}
}

func (e *orders) learnReduced(o *Outcome) {
	e.reducedWork += o.Work
	if o.Failed {
		e.deep = &Run{Kind: Enumerated, Choices: e.withAnswers(e.found.Implied), Made: o.Result, IsRequired: true}
		e.deepUntil = e.boundedWork + e.budget/headStart
	}
}

// learnRepeat takes the last run, which repeats the default schedule to see whether something outlives a run.
func (e *orders) learnRepeat(o *Outcome) {
	switch {
	case o.Failed:
		e.isOver = true
	case o.Result.End != e.first.End:
		e.end(enumerate.ErrNotRepeated)
	case e.reduced.Complete() || e.boundedIsComplete():
		e.end(nil)
	default:
		e.end(enumerate.ErrTooLarge)
	}
}

// hasBound reports whether the user has asked for a number of preemptions. With statements, that number counts holds.
func (e *orders) hasBound() bool { return e.Bound >= 0 && !e.hasStatements() }

// boundedIsComplete reports whether the bounded search has run all schedules, or all that the user has asked for.
func (e *orders) boundedIsComplete() bool {
	return e.bounded.Done() || e.hasBound() && e.bounded.Bound >= e.Bound
}

// boundedCanGoOn reports whether the bounded search has a next schedule that is worth its work.
func (e *orders) boundedCanGoOn(left time.Duration) bool {
	switch {
	case e.boundedErr != nil, e.boundedIsComplete(), left <= 0:
		return false
	case e.deep != nil && e.boundedWork >= e.deepUntil:
		return false
	case e.reduced.Complete():
		// The claim is made. A few more schedules show many data races, which the reduction takes to be absent.
		return e.bounded.Bound < usualBound && e.boundedWork < e.budget/afterthought
	}
	return true
}

// reducedIsNext reports whether the reduced search has the next turn.
func (e *orders) reducedIsNext(left time.Duration) bool {
	switch {
	case e.reduced.Complete(), e.reduced.GaveUp(), e.deep != nil, e.boundedIsComplete(), left <= 0:
		return false
	case e.boundedErr != nil:
		return !errors.Is(e.boundedErr, enumerate.ErrNotRepeated)
	case e.hasBound():
		return e.reducedWork+e.budget/headStart < e.boundedWork
	}
	outOfReach := time.Duration(e.bounded.Waiting())*e.runWork() > left
	return outOfReach || e.bounded.Bound >= usualBound || e.reducedWork < e.boundedWork
}

// end notes what the searches have covered. err says why that is not all.
func (e *orders) end(err error) {
	e.isDone, e.err = true, err
	e.isOver = errors.Is(err, enumerate.ErrNotRepeated)
	switch {
	case e.reduced.Complete() && !e.isOver:
		e.covered = protocol.Schedules{Enumerated: e.reduced.Schedules(), Exhaustive: true, Reduced: true}
		e.stallsAreMoot = !e.reduced.StallsMatter()
	case e.isOver, e.bounded == nil, e.bounded.Bound < 0:
		e.covered = protocol.Schedules{Why: err.Error()}
		return
	default:
		e.covered = protocol.Schedules{
			Enumerated:  e.bounded.Schedules,
			Preemptions: e.bounded.Bound,
			Exhaustive:  e.bounded.Done(),
		}
	}
	e.covered.Timers = e.timed
	e.covered.OneGoroutine = e.covered.Exhaustive && !e.concurrent
	e.schedules = max(e.covered.Enumerated, e.bounded.Schedules)
}

// Claim says why the bound that the user has asked for is not complete.
func (e *orders) Claim(c *Claim) {
	if !e.hasBound() || e.err == nil {
		return
	}
	c.Unmet = fmt.Sprintf("the schedules with up to %s cannot all be run: ", human.Plural(e.Bound, "preemption"))
	switch {
	case errors.Is(e.err, enumerate.ErrNotRepeated):
		c.Unmet += "the runs of the test do not repeat exactly; create everything that the test changes inside its body"
	case e.partial:
		c.Unmet += "a run has too many synchronizing operations, or a goroutine spins; " +
			"make the test smaller, and wait on a channel or a lock"
	default:
		c.Unmet += fmt.Sprintf("they need more than %v of simulated work", e.limit)
		if e.covered.Enumerated > 0 {
			c.Unmet += fmt.Sprintf(", and only %v", e.covered)
		}
		c.Unmet += fmt.Sprintf("; lower the bound, make the test smaller, or raise %sBUDGET", env.Prefix)
	}
}
