package search

import (
	"time"

	"github.com/hmdsefi/faultline/simgo"
)

// stalls enumerates the schedules that have one stall.
//
// A test that is too large for a stall in all orders still gets each stall in the default order. That finds nearly
// every sleep that is too short. Seeds would find such a flaw on some later day, after an unrelated change.
type stalls struct {
	*enumeration
	search simgo.Reduction
}

// stallScope says in which orders of the goroutines stalls are tried.
type stallScope bool

const (
	inAllOrders    stallScope = false
	inDefaultOrder stallScope = true
)

func newStalls(e *enumeration, scope stallScope) *stalls {
	return &stalls{enumeration: e, search: simgo.Reduction{Stalls: true, InOrder: scope == inDefaultOrder}}
}

func (s *stalls) Next(time.Duration) *Run {
	seesTime := s.timed || s.draws&simgo.DrewClock != 0
	if !s.canGoOn() || !seesTime || s.found.LongestStall == 0 || s.covered.Stall > 0 {
		return nil
	}
	s.covered.Timers = s.timed
	if s.stallsAreMoot || s.search.Complete() {
		if s.timed { // otherwise nothing can overtake a goroutine
			s.covered.Timers, s.covered.Stall = s.search.InOrder, s.found.LongestStall
		}
		return nil
	}
	isInReach := s.search.InOrder || s.covered.Exhaustive && s.timed
	if !isInReach || s.search.GaveUp() {
		return nil
	}
	return s.proposeGuided(&s.search)
}

func (s *stalls) Learn(o *Outcome) {
	s.observe(o)
	s.isOver = o.Failed
}

// Claim adds nothing to the claim of the enumeration.
func (s *stalls) Claim(*Claim) {}
