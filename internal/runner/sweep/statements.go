package sweep

import (
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/sweep/enumerate"
	"github.com/hmdsefi/faultline/simgo"
)

// The races of a test with a database are between its statements, and the switches inside a driver would drown them. So
// the systematic search of such a test runs the goroutines in their default order, and enumerates the holds of statements:
// first all orders with one hold, then those with two, and so on.

// statementSearch is that search.
type statementSearch struct {
	*systematic
	states  map[uint64]bool // whose holds have been listed
	classes map[uint64]bool // of the orders that have run
	claim   protocol.Schedules
}

// searchStatements is searchInOrder for a test that sends statements to a local server.
func (s *Sweep) searchStatements(t *testing.T) *attempt {
	t.Helper()
	e := &statementSearch{systematic: &systematic{Sweep: s}, states: map[uint64]bool{}, classes: map[uint64]bool{}}
	failed, err := e.run(t)
	if hasOneOrder := failed == nil && err == nil && len(e.states) == 0; hasOneOrder && s.bound < 0 {
		failed = s.searchSchedules(t) // the goroutines decide the order, as with a pool of one connection
	}
	s.budget.searched = min(s.budget.searched, s.searchShare()) // the seeds keep their share
	if failed != nil {
		return failed
	}
	if errors.Is(err, enumerate.ErrNotRepeated) || errors.Is(err, errCutShort) {
		e.claim = protocol.Schedules{Why: err.Error()}
	}
	s.summary.Schedules = &e.claim
	if s.bound >= 0 && err != nil && !s.late {
		t.Errorf("faultline: the orders of statements with up to %s cannot all be run: %v; lower the bound, or raise %sBUDGET",
			human.Plural(s.bound, "hold"), err, env.Prefix)
	}
	return nil
}

// run runs orders until one fails, all that were asked for have run, or the error says why the search has ended.
func (e *statementSearch) run(t *testing.T) (failed *attempt, err error) {
	t.Helper()
	const mostWaiting = 100_000 // orders; far more than any budget affords
	e.bounded = enumerate.New(mostWaiting)
	for borrowed := e.budget.borrow(); !e.boundedIsComplete(); {
		holds, bound := e.bounded.Next(), e.bounded.Bound
		switch {
		case bound >= 0 && e.budget.searched >= e.workLimit(borrowed):
			return nil, enumerate.ErrTooLarge
		case e.timeIsOver(t):
			return nil, errCutShort
		}
		x := e.opt.Execute(run.Config{Seed: searchSeed, Replay: searchSchedule(holds), Silent: true}, e.deadline)
		e.budget.searched += x.Work()
		e.enumerated++
		if x.Failure != nil || x.SetupErr != nil {
			return e.failed(t, x, holds), nil
		}
		err := e.bounded.Record(e.alternativesOf(x.System.Statements))
		if e.bounded.Bound > bound {
			e.claim = protocol.Schedules{
				Statements:  true,
				Enumerated:  len(e.classes),
				Preemptions: e.bounded.Bound,
				Exhaustive:  e.bounded.Done() && !e.partial,
			}
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// workLimit returns the most work of the search. Most races need one hold, so those orders also get the borrowed work.
func (e *statementSearch) workLimit(borrowed time.Duration) time.Duration {
	limit := e.searchShare()
	switch {
	case e.bound >= 0:
		limit = boundBudget * e.budget.whole
	case e.bounded.Bound < 1:
		limit += borrowed
	}
	if e.hasRaceDetector() { // it does not slow down the server
		limit *= raceCost
	}
	return limit
}

// alternativesOf returns the holds that a run could have added. It leaves out those that an equivalent order has listed,
// with no more holds.
func (e *statementSearch) alternativesOf(order *local.Order) *simgo.Alternatives {
	e.classes[order.Class()], e.partial = true, e.partial || order.Partial
	found := &simgo.Alternatives{Path: order.Path}
	for _, fork := range order.Forks {
		if !e.states[fork.State] {
			e.states[fork.State] = true
			found.List = append(found.List, simgo.Alternative{Choice: fork.Hold, Preempts: true, Path: fork.Path})
		}
	}
	return found
}
