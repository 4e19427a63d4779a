package search

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// onePreemption samples the schedules that differ from the default schedule by one preemption.
//
// It is for a test whose bounded search does not cover one preemption, because helper goroutines have too many orders.
// Two transactions of database/sql are enough for that. Seeds do not make up for it if the goroutines use files:
// the latencies of the disk then decide their order.
type onePreemption struct {
	*enumeration
	waiting []simgo.Alternative
	leave   time.Duration // the work that is left to the seeds; 0 before the first run
}

func (p *onePreemption) Next(left time.Duration) *Run {
	isCovered := p.covered.Exhaustive || p.covered.Preemptions > 0
	if !p.canGoOn() || isCovered || p.draws&simgo.DrewIO == 0 || p.hasStatements() {
		return nil
	}
	if p.leave == 0 {
		p.leave = max(left/2, 1)
		p.waiting = slices.DeleteFunc(p.ofDefault, func(a simgo.Alternative) bool { return !a.Preempts })
		enumerate.Shuffle(p.waiting, p.baseSeed<<1|1) // never the natural order, which begins with the test's setup
	}
	if len(p.waiting) == 0 || left <= p.leave {
		return nil
	}
	return p.propose([]kernel.Choice{p.waiting[0].Choice})
}

func (p *onePreemption) Learn(o *Outcome) {
	p.observe(o)
	p.waiting, p.isOver = p.waiting[1:], o.Failed
}

// Claim adds nothing, because a sample covers nothing.
func (p *onePreemption) Claim(*Claim) {}
