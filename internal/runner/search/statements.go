package search

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
	"github.com/hmdsefi/faultline/simgo"
)

// statements enumerates the orders of a test's statements. Most races of a test with a database are between those, and
// the switches inside a driver would drown them. So the goroutines keep their default order here. All orders with one
// hold come first, then those with two, and so on.
type statements struct {
	*enumeration
	holds   *enumerate.Search
	err     error           // why it cannot go on
	states  map[uint64]bool // whose holds have been listed
	classes map[uint64]bool // of the orders that have run
	partial bool            // some hold was ended early
	claim   protocol.Schedules
}

func newStatements(e *enumeration) *statements {
	const mostWaiting = 100_000 // orders; far more than any budget affords
	return &statements{
		enumeration: e,
		holds:       enumerate.New(mostWaiting, e.baseSeed),
		states:      map[uint64]bool{},
		classes:     map[uint64]bool{},
	}
}

func (e *statements) Next(time.Duration) *Run {
	if e.isOver || !e.hasStatements() || e.err != nil || e.isDone() {
		return nil
	}
	return &Run{Kind: Enumerated, Choices: e.holds.Next()}
}

// isDone reports whether all orders have run, or all that the user has asked for.
func (e *statements) isDone() bool { return e.holds.Done() || e.Bound >= 0 && e.holds.Bound >= e.Bound }

func (e *statements) Learn(o *Outcome) {
	if o.Failed {
		e.isOver = true
		return
	}
	bound := e.holds.Bound
	e.err = e.holds.Record(e.alternativesOf(o.Result.System.Statements))
	switch {
	case errors.Is(e.err, enumerate.ErrNotRepeated):
		e.isOver, e.claim, e.covered.Why = true, protocol.Schedules{}, e.err.Error()
	case e.holds.Bound > bound:
		e.claim = protocol.Schedules{
			Statements:  true,
			Enumerated:  len(e.classes),
			Preemptions: e.holds.Bound,
			Exhaustive:  e.holds.Done() && !e.partial,
			Sequential:  len(e.states) == 0,
		}
	}
}

func (e *statements) Claim(c *Claim) {
	c.Schedules = e.claim
	if e.Bound < 0 || len(e.classes) == 0 || e.isDone() {
		return
	}
	why := enumerate.ErrTooLarge
	if e.err != nil {
		why = e.err
	}
	c.Unmet = fmt.Sprintf("the orders of statements with up to %s cannot all be run: %v; lower the bound, or raise %sBUDGET",
		human.Plural(e.Bound, "hold"), why, env.Prefix)
}

// alternativesOf returns the holds that a run could have added. It leaves out those that an equivalent order has listed,
// with no more holds.
func (e *statements) alternativesOf(order *local.Order) *simgo.Alternatives {
	e.classes[order.Class()], e.partial = true, e.partial || order.Partial
	found := &simgo.Alternatives{Path: order.Path}
	slices.SortStableFunc(order.Forks, func(a, b local.Fork) int { return enumerate.FalseFirst(a.OfAnswer, b.OfAnswer) })
	for _, fork := range order.Forks {
		if !e.states[fork.State] {
			e.states[fork.State] = true
			found.List = append(found.List, simgo.Alternative{Choice: fork.Hold, Preempts: true, Path: fork.Path})
		}
	}
	return found
}
