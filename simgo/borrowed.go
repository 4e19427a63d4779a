package simgo

import (
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

//go:linkname borrowHook runtime.simBorrowHook
var borrowHook func(connection any, isBorrowed bool) //faultline:allow package-var there is one run with programs at a time

// Pools follows the connections that programs take from the pools of database/sql and pgxpool. An open transaction has
// such a connection. Pools serves package scenario, and may change in any release.
type Pools struct {
	runtime *Runtime
	out     []borrowed
}

// borrowed is a connection that is out of its pool.
type borrowed struct {
	connection any
	process    *Process
	goroutine  goroutineKey
	takenAt    *kernel.Code
}

// WatchPools begins to follow the pools. Call it once in a run.
func (r *Runtime) WatchPools() *Pools {
	pools := &Pools{runtime: r}
	borrowHook = func(connection any, isBorrowed bool) {
		pools.out = slices.DeleteFunc(pools.out, func(b borrowed) bool { return b.connection == connection })
		if p := Current(); isBorrowed {
			pools.out = append(pools.out, borrowed{connection, p, runningGoroutine(), p.currentCode()})
		}
	}
	return pools
}

func (p *Pools) current() []borrowed {
	p.out = slices.DeleteFunc(p.out, func(b borrowed) bool { return b.process.over })
	return p.out
}

// Takers returns the code that has taken each connection which is still out of its pool.
func (p *Pools) Takers() (codes []*kernel.Code) {
	for _, b := range p.current() {
		codes = append(codes, b.takenAt)
	}
	return codes
}

// AreDeadlocked reports whether every goroutine with a connection has been waiting for another connection since a moment.
func (p *Pools) AreDeadlocked(since kernel.Time) bool {
	if len(p.current()) == 0 {
		return false
	}
	var waiting []goroutineKey
	for _, g := range p.runtime.goroutines() {
		if g.Since <= since && g.waitsForPool() {
			waiting = append(waiting, goroutineKey{g.info.process, g.info.ordinal})
		}
	}
	return !slices.ContainsFunc(p.out, func(b borrowed) bool { return !slices.Contains(waiting, b.goroutine) })
}
