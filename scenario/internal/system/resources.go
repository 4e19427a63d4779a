package system

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// WatchSockets begins to follow the connections that the servers open.
func (s *System) WatchSockets() {
	s.WatchCalls(func(site kernel.Site) {
		if site.Op == kernel.OpConnect && s.IsServer(site.Node) {
			s.dials = append(s.dials, dial{site, site.Node.Boot()})
		}
	})
}

// dial is a call that has opened a connection.
type dial struct {
	kernel.Site
	boot int
}

// BorrowedBefore returns the connections that have been out of their pools since a moment, or for longer.
func (s *System) BorrowedBefore(at time.Duration) (held judge.Held) {
	InSimulator(func() {
		for _, code := range s.Pools.Takers(kernel.Time(at)) {
			held = append(held, judge.Holding{Line: code.Stack[0].String(), Resource: judge.PooledConnection})
		}
	})
	return held
}

// Held returns the connections that are out of their pools, and then the sockets that are open.
// Goroutines count only for subscribers, because a request may start a goroutine that is meant to last.
func (s *System) Held() judge.Held {
	held := s.BorrowedBefore(s.Now())
	InSimulator(func() {
		s.dials = slices.DeleteFunc(s.dials, func(d dial) bool { return d.Call.Closed || d.boot != d.Node.Boot() })
		for _, d := range s.dials {
			held = append(held, judge.Holding{Line: d.Call.Code.Stack[0].String()})
		}
		if s.CountsGoroutines {
			for _, line := range s.Programs.Runtime.WaitingLines(s.IsServer) {
				held = append(held, judge.Holding{Line: line, Resource: judge.Goroutine})
			}
		}
	})
	return held
}

// withTaker adds to a wait for a pool the line that has taken most of its connections.
func (s *System) withTaker(wait simgo.RequestWait) simgo.RequestWait {
	pooled := s.BorrowedBefore(s.Now())
	if wait.ForPool && len(pooled) > 0 {
		taker := slices.MaxFunc(pooled, func(a, b judge.Holding) int { return pooled.Count(a) - pooled.Count(b) })
		wait.Summary, wait.Cause = wait.Summary+", which "+taker.Line+" has emptied", taker.Cause()
	}
	return wait
}

// PoolDeadlock reports whether all who have taken a connection since a moment have long been waiting for another connection.
func (s *System) PoolDeadlock(since time.Duration) (wait simgo.RequestWait, ok bool) {
	const toConnect = 500 * time.Millisecond
	InSimulator(func() { wait, ok = s.Pools.Deadlock(kernel.Time(since), kernel.Time(s.Now()-toConnect)) })
	return s.withTaker(wait), ok
}

// HandlersOn returns how many request handlers are running on a node.
func (s *System) HandlersOn(node string) (count int) {
	InSimulator(func() { count = s.Programs.Runtime.Handlers(s.Sim.Node(node)) })
	return count
}
