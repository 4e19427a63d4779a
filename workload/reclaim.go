package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
)

// An acquire that fails shows no stall. An owner whose outcome is unknown may hold the lock, such owners may wait for it in a queue,
// and a rate limit may have spent its share on other calls. So one client rules all that out, while the other clients rest.

// reclaim is one attempt to get a lock that nobody else asks for.
type reclaim struct {
	*caller
	lock     *lock
	round    int
	id       string        // makes the owners unique
	servers  []string      // that it calls
	patience time.Duration // for each step
	isWanted func() bool   // runs within the simulator; the attempt ends when it returns false
	tries    int
}

// run releases the lock for each owner that may hold it, and then acquires it. A working cluster confirms all of that. If a step
// fails, failed has its last call at each server.
func (r *reclaim) run() (failed []result, isDone bool) {
	var owners []string
	write := r.lock.acquire
	r.simulator(func() {
		if r.lock.keeps(r.lock.holder) {
			write = r.lock.releaseForNobody
		} else {
			owners = r.lock.possibleHolders()
		}
	})
	for _, owner := range owners {
		if failed, isDone = r.insist(func(string) operation { return r.lock.release(owner) }); !isDone {
			return failed, false
		}
	}
	return r.insist(write)
}

// insist makes one step at the servers in turn, until a server confirms it or the patience ends. No other step comes between, so
// the next call that a rate limit admits is the right one. The likeliest server gets the first try and the last.
func (r *reclaim) insist(step func(id string) operation) (failed []result, isDone bool) {
	var first int
	r.simulator(func() { first = max(slices.Index(r.servers, r.accepting()), 0) })
	servers := slices.Concat(r.servers[first:], r.servers[:first])
	for began := r.now(); ; {
		isLast := len(failed) > 0 && r.now()-began >= r.patience
		for _, node := range servers {
			got, isWanted := r.try(step, node)
			if !isWanted || got.err == nil {
				return nil, isWanted
			}
			failed = append(failed[max(len(failed)+1-len(servers), 0):], got)
			if isLast {
				return failed, false
			}
		}
		r.client.Sleep(max(shortestTick, (r.now()-began)/16))
	}
}

// try makes one call, unless the attempt is no longer wanted. Each acquire has an owner of its own.
func (r *reclaim) try(step func(id string) operation, node string) (got result, isWanted bool) {
	var op operation
	r.tries++
	r.simulator(func() { op, isWanted = step(fmt.Sprint(r.id, "-", r.tries)), r.isWanted() })
	if !isWanted {
		return result{}, false
	}
	return r.call(r.round, op, node), true
}

// longestLockWait is how long a server may let an acquire wait after its client has given up.
const longestLockWait = 90 * time.Second

// measureWait finds out how long a server lets an acquire wait while an owner holds the lock. It then frees the lock.
func (l *lock) measureWait(r *rehearsal, owner string) {
	if r.mistake != nil {
		return
	}
	rival := r.call(0, l.acquire(r.nextID()), r.accepting())
	r.succeed(l.release(owner))
	rivals := []result{rival}
	switch took := rival.Return.Time - rival.Invoke.Time; {
	case took < shortestTakeover:
	case rival.Status != history.Unknown:
		r.lessons.lockWait = roundUp(took)
	default: // the client has given up, so only the next acquire shows whether the server has too
		r.client.Sleep(time.Second)
		next := r.call(0, l.acquire(r.nextID()), r.accepting())
		if next.Status == history.Unknown {
			r.lessons.lockWait = longestLockWait
		}
		rivals = append(rivals, next)
	}
	for _, got := range rivals {
		r.succeed(l.release(elementOf(got.Operation)))
	}
}

// lookAtLock decides whether the lock needs its probe. The other clients get the first part of the bound, also after each fault,
// because they provoke the system.
func (p *progress) lookAtLock() {
	s, o, rest := p.lock, p.outages, p.times.within/4
	isResting := o.isSilent && o.hasWritten
	p.isLockOverdue = !isResting && p.now() < p.quiet() && p.now()-max(s.confirmedAt, o.silenceEnded) >= rest
	if p.isLockOverdue {
		calmSince, isCalm := p.calm(p.sufficesFor(s))
		p.isLockOverdue = isCalm && p.now()-calmSince >= rest
	}
	if p.isLockOverdue {
		p.lockProbedAt = p.now()
	} else {
		s.failures = 0
	}
}

// isProbingLock reports whether the probe of the lock needs the other clients to rest. p may be nil.
func (p *progress) isProbingLock() bool { return p != nil && p.isLockOverdue && p.now() < p.quiet() }

// lockProbesDue returns 1 if a probe of the lock begins at this tick.
func (p *progress) lockProbesDue() int {
	if p.isProbingLock() {
		return 1
	}
	return 0
}

// probeLock reclaims the lock. After a failure it lets the acquires that still wait at the servers run out.
func (p *progress) probeLock(me *caller, round int) {
	attempt := reclaim{
		caller:   me,
		lock:     p.cluster.lock,
		round:    round,
		id:       me.id(round),
		patience: p.times.within / 4,
		isWanted: p.isProbingLock,
	}
	began := p.now()
	p.simulator(func() { attempt.servers = p.called() })
	if failed, _ := attempt.run(); len(failed) > 0 {
		p.simulator(func() { p.lock.noteFailure(began, failed) })
		me.client.Sleep(p.lessons.lockWait)
	}
}
