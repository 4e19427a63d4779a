package sweep

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo"
)

// isComplete reports whether all orders of a test's goroutines have run, also with each stall that can matter.
func isComplete(covered *protocol.Schedules) bool { return covered.Exhaustive && !covered.Timers }

// searchStalls runs the schedules that have one stall, and adds them to the claim. It returns the schedule that
// fails, if one does.
//
// A test that is too large for all of those schedules still gets each stall in the default order. That finds nearly
// every sleep that is too short. Seeds would find such a flaw on some later day, after an unrelated change.
func (e *systematic) searchStalls(t *testing.T, covered *protocol.Schedules) *attempt {
	t.Helper()
	seesTime := e.timed || e.draws&simgo.DrewClock != 0
	if !seesTime || e.found.LongestStall == 0 {
		return nil
	}
	claim := func(inAllOrders bool) {
		if e.timed { // otherwise nothing can overtake a goroutine
			covered.Timers, covered.Stall = !inAllOrders, e.found.LongestStall
		}
	}
	covered.Timers = e.timed
	if e.reduced.Complete() && !e.reduced.StallsMatter() {
		claim(true)
		return nil
	}
	if covered.Exhaustive && e.timed {
		all := &simgo.Reduction{Stalls: true}
		if failed := e.runStalls(t, all, e.searchShare()); failed != nil || all.Complete() {
			claim(true)
			return failed
		}
	}
	inOrder := &simgo.Reduction{Stalls: true, InOrder: true}
	failed := e.runStalls(t, inOrder, e.budget.searched+e.budget.borrow())
	if inOrder.Complete() {
		claim(false)
	}
	return failed
}

// runStalls runs a search until it ends, or until the test has done an amount of work.
func (e *systematic) runStalls(t *testing.T, search *simgo.Reduction, limit time.Duration) *attempt {
	t.Helper()
	for !search.Complete() && !search.GaveUp() && e.budget.searched < limit && !e.timeIsOver(t) {
		if x := e.runGuided(search); x.Failure != nil || x.SetupErr != nil {
			return e.failed(t, x, e.found.Implied)
		}
	}
	return nil
}
