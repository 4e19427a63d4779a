package search

import (
	"time"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/report"
)

// Claim is what a search has covered.
type Claim struct {
	Budget    time.Duration      // that the strategies have shared
	Schedules protocol.Schedules // of an ordinary test
	Accounts  report.Accounts    // of the systematic searches of a system
	Unmet     string             // why a bound that the user has asked for is not complete; may be empty

	// These fields say what the searches that can be finished have left.
	FirstRound, All Remainder
}

// Remainder is the unfinished part of an enumeration.
type Remainder struct {
	Runs   int           // 0 if nothing is left
	Budget time.Duration // an estimate of the whole budget that also affords these runs; 0 if nothing is left

	work time.Duration
}

// Leave notes a run that was not made. work is an estimate, which includes the runs that it would have led to.
func (c *Claim) Leave(isInFirstRound bool, work time.Duration) {
	c.All.add(work)
	if isInFirstRound {
		c.FirstRound.add(work)
	}
}

func (r *Remainder) add(work time.Duration) {
	r.Runs++
	r.work += work
}

// estimate sets the budget for enumerations that have done some work, and that get a share of the budget. It adds
// a margin for runs that are not known yet, and rounds the result so that it is easy to type.
func (r *Remainder) estimate(done time.Duration, percent int) {
	if r.Runs == 0 {
		return
	}
	const margin = 150 // percent
	budget, unit := (done+r.work)/time.Duration(percent)*margin, time.Second
	if budget > time.Minute {
		unit = time.Minute
	}
	r.Budget = budget.Truncate(unit) + unit
}
