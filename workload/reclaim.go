package workload

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
)

// An acquire that fails shows no stall. An owner whose outcome is unknown may hold the lock, such owners may wait for it in a queue,
// and a rate limit may have spent its share on other calls. So one client rules all that out, while the other clients rest.

// reclaim releases the lock for each owner that may hold it, and then acquires it. A working cluster confirms all of that. No other
// step comes between the tries of one step, so the next call that a rate limit admits is the right one.
func (l *lock) reclaim(a *attempt) (failed []result, isDone bool) {
	var owners []string
	write := l.acquire
	a.simulator(func() {
		if l.keeps(l.holder) {
			write = l.releaseForNobody
		} else {
			owners = l.possibleHolders()
		}
	})
	for _, owner := range owners {
		if failed, isDone = a.insist(func(_, _ string) operation { return l.release(owner) }); !isDone {
			return failed, false
		}
	}
	return a.insist(func(id, _ string) operation { return write(id) })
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
	s, o, rest := p.lockShard, p.outages, p.times.within/4
	isResting := o.isSilent && o.hasWritten
	p.isLockOverdue = !isResting && p.now() < p.quiet() && p.now()-max(s.confirmedAt, o.silenceEnded) >= rest
	if p.isLockOverdue {
		calmSince, isCalm := p.calm(p.sufficesFor(s))
		p.isLockOverdue = isCalm && p.now()-calmSince >= rest
	}
	if !p.isLockOverdue {
		s.failures = 0
		return
	}
	p.lockProbedAt = p.now()
	for _, other := range p.shards {
		if other != s { // nobody writes it meanwhile, so its bound stands still
			other.failingSince += p.times.tick
		}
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
	a := &attempt{
		caller:   me,
		round:    round,
		id:       me.id(round),
		patience: p.times.within / 4,
		isWanted: p.isProbingLock,
	}
	began := p.now()
	p.simulator(func() { a.servers = p.serversToProbe() })
	if failed, _ := p.lock.reclaim(a); len(failed) > 0 {
		p.simulator(func() { p.lockShard.noteFailure(began, failed) })
		me.client.Sleep(p.lessons.lockWait)
	}
}

// serversToProbe leaves out the servers that are away, because each call there may wait for its timeout. A probe that follows a
// failure calls them too.
func (p *progress) serversToProbe() []string {
	isAway := func(node string) bool { return p.outages.away[slices.Index(p.names, node)] }
	if connected := slices.DeleteFunc(slices.Clone(p.called()), isAway); len(connected) > 0 && p.lockShard.failures == 0 {
		return connected
	}
	return p.called()
}
