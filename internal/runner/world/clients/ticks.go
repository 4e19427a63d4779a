package clients

import (
	"iter"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
)

// OperationsAtTicks is like [Process.Operations] for a client that decides by itself when to work. At each tick, due says
// how many operations begin, and whether the loop goes on. It may be called in a callback, so it must not wait.
//
// due may look at the faults. A replay ignores it while the schedule lists operations, so shrinking can remove a fault
// and keep the operations that it has provoked. due is called in a replay too, so that it has the same state afterward.
func (c *Process) OperationsAtTicks(tick time.Duration, due func() (count int, goesOn bool)) iter.Seq[int] {
	return func(yield func(int) bool) {
		k := c.set.opsOf(c.node.Name())
		count, goesOn := 0, true
		isNeeded := func() bool {
			count, goesOn = due()
			return !goesOn || k.isDue(count > 0)
		}
		for !c.set.sim.Unwinding() {
			if c.sleepUntilTick(tick, isNeeded); !goesOn {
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

// sleepUntilTick returns at the first tick at which isNeeded reports true. Most ticks bring no work, so a client in ordinary Go
// leaves that question to the simulator. Its goroutine, and its package variables, then stay where they are.
func (c *Process) sleepUntilTick(tick time.Duration, isNeeded func() bool) {
	untilTick := func() time.Duration { return tick - c.set.sim.Now().Sub(0)%tick }
	if c.proc != nil {
		for c.proc.Sleep(untilTick()); !isNeeded() && !c.set.sim.Unwinding(); {
			c.proc.Sleep(untilTick())
		}
		return
	}
	defer programs.Leave(c.set.programs.Enter())
	needed := make(chan struct{})
	var timer *kernel.Timer
	timer = c.node.AfterFunc(untilTick(), func() {
		if isNeeded() {
			close(needed)
		} else {
			timer.Reset(untilTick())
		}
	})
	<-needed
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
