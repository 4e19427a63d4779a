package workload

import (
	"fmt"
	"slices"
	"time"
)

// attempt is the work of a probe that wants to see one write succeed. A single call at each server would prove little, because a
// rate limit may refuse it.
type attempt struct {
	*caller
	round    int
	id       string        // makes the values unique
	servers  []string      // that it calls
	patience time.Duration // for each step; with 0, each server gets one call
	isWanted func() bool   // runs within the simulator; the attempt ends when it returns false
	tries    int
}

// step returns a new write for a server, or its substitute. It runs within the simulator.
type step func(id, node string) operation

// insist makes one step at the servers in turn, until a server confirms it or the patience ends. In that case failed has the last
// call at each server. The likeliest server gets the first try and the last.
func (a *attempt) insist(next step) (failed []result, isDone bool) {
	var first int
	a.simulator(func() { first = max(slices.Index(a.servers, a.accepting()), 0) })
	servers := slices.Concat(a.servers[first:], a.servers[:first])
	for began := a.now(); ; {
		isLast := len(failed) > 0 && a.now()-began >= a.patience
		for _, node := range servers {
			got, isWanted := a.try(next, node)
			if !isWanted || got.err == nil {
				return nil, isWanted
			}
			if failed = append(failed, got); len(failed) > len(servers) {
				failed = failed[1:]
			}
			if isLast {
				return failed, false
			}
		}
		if a.patience == 0 {
			return failed, false
		}
		a.client.Sleep(max(shortestTick, (a.now()-began)/16))
	}
}

// try makes one call, unless the attempt is no longer wanted.
func (a *attempt) try(next step, node string) (got result, isWanted bool) {
	var op operation
	a.tries++
	a.simulator(func() { op, isWanted = next(fmt.Sprint(a.id, "-", a.tries), node), a.isWanted() })
	if !isWanted {
		return result{}, false
	}
	return a.call(a.round, op, node), true
}
