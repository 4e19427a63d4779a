package simgo

import (
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

//go:linkname borrowHook runtime.simBorrowHook
var borrowHook func(connection any, isBorrowed bool) //faultline:allow package-var there is one run with programs at a time

// Pools follows the connections that programs take from the pools of database/sql and pgxpool. An open transaction has
// such a connection. It also follows HTTP responses, whose bodies have the connections of net/http.
// Pools serves package scenario, and may change in any release.
type Pools struct {
	runtime *Runtime
	out     []borrowed
	bodies  []*openBody
	callers []*HTTPCaller
}

// borrowed is a connection that is out of its pool.
type borrowed struct {
	connection any
	process    *Process
	goroutine  goroutineKey
	takenAt    *kernel.Code
	since      kernel.Time
}

// WatchPools begins to follow the pools. Call it once in a run.
func (r *Runtime) WatchPools() *Pools {
	pools := &Pools{runtime: r}
	borrowHook = func(connection any, isBorrowed bool) {
		pools.out = slices.DeleteFunc(pools.out, func(b borrowed) bool { return b.connection == connection })
		if p := Current(); isBorrowed {
			own, route, _ := currentCallers() // only some runs know for whom a library's goroutine works
			pools.out = append(pools.out, borrowed{connection, p, runningGoroutine(), p.CodeOf(Work{own, route}), r.sim.Now()})
		}
	}
	responseHook = pools.onResponse
	return pools
}

func (p *Pools) current() []borrowed {
	p.out = slices.DeleteFunc(p.out, func(b borrowed) bool { return b.process.over })
	return p.out
}

// Takers returns the code that has taken each connection which has been out of its pool since a moment, or for longer.
func (p *Pools) Takers(since kernel.Time) (codes []*kernel.Code) {
	for _, b := range p.current() {
		if b.since <= since {
			codes = append(codes, b.takenAt)
		}
	}
	return codes
}

// Deadlock reports whether each goroutine that has taken a connection since one moment has been waiting for another
// connection since a later moment. It also says where such a goroutine waits.
func (p *Pools) Deadlock(taken, waiting kernel.Time) (wait RequestWait, ok bool) {
	out := slices.DeleteFunc(slices.Clone(p.current()), func(b borrowed) bool { return b.since < taken })
	if len(out) == 0 {
		return RequestWait{}, false
	}
	all := p.runtime.goroutines()
	for _, b := range out {
		i := slices.IndexFunc(all, func(g Goroutine) bool { return b.goroutine == goroutineKey{g.info.process, g.info.ordinal} })
		if i < 0 || all[i].Since > waiting || !all[i].waitsForPool() {
			return RequestWait{}, false
		}
		wait = waitOf(all[i], all)
	}
	return wait, true
}
