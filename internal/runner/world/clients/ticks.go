package clients

import (
	"iter"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

// OperationsAtTicks is like [Process.Operations] for a client that decides by itself when to work. At each tick, due says
// how many operations begin, and whether the loop goes on.
//
// due may look at the faults. A replay ignores it while the schedule lists operations, so shrinking can remove a fault
// and keep the operations that it has provoked. due is called in a replay too, so that it has the same state afterward.
func (c *Process) OperationsAtTicks(tick time.Duration, due func() (count int, goesOn bool)) iter.Seq[int] {
	return func(yield func(int) bool) {
		k := c.set.opsOf(c.node.Name())
		for !c.set.sim.Unwinding() {
			c.Sleep(tick - c.set.sim.Now().Sub(0)%tick)
			count, goesOn := due()
			if !goesOn {
				return
			}
			for ; k.isDue(count > 0) && k.next(c); count-- {
				if !yield(k.begin(c)) {
					return
				}
			}
		}
	}
}

// isDue reports whether the next operation begins now. isWanted says that the client would begin one by itself.
func (k *clientOps) isDue(isWanted bool) bool {
	s := k.set
	switch {
	case k.isReseeded():
		return isWanted && s.sim.Now() >= s.plan.Reseed.At
	case len(k.scheduled) > 0:
		return kernel.Time(k.scheduled[0].Value) <= s.sim.Now()
	case s.load == choice.LoadListed, s.load == choice.LoadListedThenQuiet:
		s.leftOut = s.leftOut || isWanted
		return false
	}
	return isWanted
}
