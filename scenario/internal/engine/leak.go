package engine

import (
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// count adds counts of resources to the history, and reports whether it still passes.
func (p *player) count(load *judge.Load) bool {
	p.record.Add(&judge.Op{Move: moveOf(judge.RoleCount), Load: load})
	return p.check()
}

// keptFor returns the pooled connections, the response bodies and the handlers that the servers
// have kept for at least some time.
func (c *client) keptFor(length time.Duration) judge.Held {
	s := c.system
	since := s.now() - length
	held := s.borrowedBefore(since)
	inSimulator(func() {
		for _, line := range s.pools.OpenBodies(kernel.Time(since), s.isServer) {
			held = append(held, judge.Holding{Resource: judge.ResponseBody, Line: line.String()})
		}
		if !c.hasGivenUp { // Listing goroutines is slow, and a handler that has responded is over.
			return
		}
		for _, line := range s.Programs.Runtime.WaitingHandlers(kernel.Time(since), s.isServer) {
			held = append(held, judge.Holding{Resource: judge.Handler, Line: line.String()})
		}
	})
	return held
}

// confirmLeak repeats the failed call of the run, before any retry can make the request take another
// path. A leak takes one more resource each time.
func (p *player) confirmLeak() {
	const repeats = 2
	load := &judge.Load{Subject: judge.AnyJob, How: "when a call fails", IsAfterFault: true}
	load.Samples = []judge.Held{p.model.heldAtRest, p.keptFor(0)}
	if p.struck.Role == judge.RoleStep {
		load.Steps = []int{p.struck.Index}
	}
	for range repeats {
		var disarm func()
		inSimulator(func() { disarm = p.system.Machines.Injector.RepeatFailedCall() })
		if got := p.perform(p.struck); got != nil {
			load.Subject = got.Request
		}
		time.Sleep(max(p.model.settle, p.model.timeForJobs(p.system.timers(), longestWait))) // The call may be a job's.
		inSimulator(disarm)
		load.Samples = append(load.Samples, p.keptFor(p.model.settle/2))
	}
	load.Waited = p.system.poll(p.limitOf(p.model.leaseTime()), func() bool {
		load.Left = p.keptFor(p.model.settle / 2)
		return len(load.Left.Beyond(p.model.heldAtRest)) == 0
	})
	p.count(load)
}
