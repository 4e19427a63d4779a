package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// watchSockets begins to follow the connections that the servers open.
func (s *system) watchSockets() {
	s.watchCalls(func(site kernel.Site) {
		if site.Op == kernel.OpConnect && s.isServer(site.Node) {
			s.dials = append(s.dials, dial{site, site.Node.Boot()})
		}
	})
}

// dial is a call that has opened a connection.
type dial struct {
	kernel.Site
	boot int
}

// borrowedBefore returns the connections that have been out of their pools since a moment, or for longer.
func (s *system) borrowedBefore(at time.Duration) (held judge.Held) {
	inSimulator(func() {
		for _, code := range s.pools.Takers(kernel.Time(at)) {
			held = append(held, judge.Holding{Line: code.Stack[0].String(), Resource: judge.PooledConnection})
		}
	})
	return held
}

// held returns the connections that are out of their pools, and then the sockets that are open.
// Goroutines count only for subscribers, because a request may start a goroutine that is meant to last.
func (s *system) held() judge.Held {
	held := s.borrowedBefore(s.now())
	inSimulator(func() {
		s.dials = slices.DeleteFunc(s.dials, func(d dial) bool { return d.Call.Closed || d.boot != d.Node.Boot() })
		for _, d := range s.dials {
			held = append(held, judge.Holding{Line: d.Call.Code.Stack[0].String()})
		}
		if s.countsGoroutines {
			for _, line := range s.Programs.Runtime.WaitingLines(s.isServer) {
				held = append(held, judge.Holding{Line: line, Resource: judge.Goroutine})
			}
		}
	})
	return held
}

// withTaker adds to a wait for a pool the line that has taken most of its connections.
func (s *system) withTaker(wait simgo.RequestWait) simgo.RequestWait {
	pooled := s.borrowedBefore(s.now())
	if wait.ForPool && len(pooled) > 0 {
		taker := slices.MaxFunc(pooled, func(a, b judge.Holding) int { return pooled.Count(a) - pooled.Count(b) })
		wait.Summary, wait.Cause = wait.Summary+", which "+taker.Line+" has emptied", taker.Cause()
	}
	return wait
}

// poolDeadlock reports whether all who have taken a connection since a moment have long been waiting for another connection.
func (s *system) poolDeadlock(since time.Duration) (wait simgo.RequestWait, ok bool) {
	const toConnect = 500 * time.Millisecond
	inSimulator(func() { wait, ok = s.pools.Deadlock(kernel.Time(since), kernel.Time(s.now()-toConnect)) })
	return s.withTaker(wait), ok
}
