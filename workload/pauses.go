package workload

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// The first run pauses servers, and sees which writes still succeed. That shows the takeover and the [topology]. A pause is the
// slowest fault to notice, because it resets no connection.

// recovery is what has become of the writes during a pause.
type recovery struct {
	first, last time.Duration // until some piece was written, and until the last of those was; 0 if none was
	wasUneven   bool          // a piece has failed at every server after another piece had been written
	stalled     []piece       // were never written
}

// showsShards reports whether some pieces have needed much longer than others.
func (seen recovery) showsShards() bool { return seen.wasUneven && seen.last > 2*seen.first }

// tryPauses pauses each server that has replicas, and then some pairs of servers.
func (r *rehearsal) tryPauses() {
	if r.opt.Takeover > 0 && !r.opt.promises(Progress) {
		return
	}
	// An administrative operation may have caused an election, and a shard may still have its first one.
	seen := r.awaitWrites(nil, r.pauseLimit())
	if seen.first == 0 {
		return
	}
	if seen.wasUneven {
		r.lessons.start = max(r.lessons.start, seen.last)
	}
	r.simulator(func() { r.pools = r.findPools() })
	for i, pool := range r.pools {
		hasReplicas := len(pool) > 2 || i == 0 && len(pool) > 1
		if hasReplicas && !r.pauseThirds(pool) && r.pauseEach(pool) && r.opt.promises(Progress) && r.opt.Quorum == 0 && r.toleratedOf(pool) > 1 {
			r.pausePairs(pool)
		}
	}
}

// pauseLimit returns how long the first run waits for a takeover.
func (r *rehearsal) pauseLimit() time.Duration {
	switch {
	case r.opt.Takeover > 0:
		return r.stallLimit()
	case !r.opt.promises(Progress): // only the length of a run depends on it
		return 3 * time.Minute
	}
	return longestTakeover
}

// stallLimit returns how long the first run waits for writes once it knows a takeover.
func (r *rehearsal) stallLimit() time.Duration { return timesOf(r.opt, r.lessons, r.lease).within }

// largestSmallPool is up to how many servers the first run can afford to pause each one, and each pair.
const largestSmallPool = 7

// pauseThirds pauses a large pool in three parts. It reports whether all pieces have done without each part, and have recovered
// together. Single servers and pairs can then show nothing more.
func (r *rehearsal) pauseThirds(pool []*kernel.Node) (isEachReplaced bool) {
	size := (len(pool) + 2) / 3
	if len(pool) <= largestSmallPool || size > r.toleratedOf(pool) {
		return false
	}
	var takeover time.Duration
	for victims := range slices.Chunk(pool, size) {
		seen := r.pause(r.stallLimit(), victims...)
		if len(seen.stalled) > 0 || seen.showsShards() {
			return false
		}
		takeover = max(takeover, seen.first)
	}
	r.lessons.takeover = max(r.lessons.takeover, takeover)
	return true
}

// pauseEach reports whether every piece works without any one server of a pool.
func (r *rehearsal) pauseEach(pool []*kernel.Node) (isEachReplaced bool) {
	t := &r.lessons.topology
	isEachReplaced = true
	for _, victim := range pool {
		seen := r.pause(r.pauseLimit(), victim)
		if seen.first == 0 { // the long outages of the search show that
			t.hasStalled = true
			return false
		}
		hasStalledPieces := len(seen.stalled) > 0
		isEachReplaced = isEachReplaced && !hasStalledPieces
		r.lessons.takeover = max(r.lessons.takeover, seen.first)
		if seen.showsShards() {
			r.lessons.takeover, t.shardTakeover = max(r.lessons.takeover, seen.last), max(t.shardTakeover, seen.last)
		}
		// A lock that stalls alone shows no shards. It would fail as the only workload too.
		stalled := slices.DeleteFunc(seen.stalled, piece.isLock)
		if len(stalled) > 0 && r.opt.promises(Progress) && !r.isCopied(stalled[0], victim, pool) {
			t.hasSoleOwners, t.tolerated = true, 1
			t.forwards = t.forwards || r.isForwarded(stalled[0], victim)
		} else if hasStalledPieces {
			t.hasStalled = true
		}
	}
	return isEachReplaced
}

// pausePairs finds out whether each piece has only some servers of a pool. A pool that survives no pair at all is not excused,
// because a test must say so with [Options.Quorum].
func (r *rehearsal) pausePairs(pool []*kernel.Node) {
	const mostPairs = largestSmallPool * (largestSmallPool - 1) / 2
	t := &r.lessons.topology
	tried, hasWorked, hasStalled := 0, false, false
	for i, first := range pool {
		for _, second := range pool[i+1:] {
			if tried++; tried <= mostPairs && (!hasWorked || !hasStalled) {
				seen := r.pause(r.stallLimit(), first, second)
				hasWorked, hasStalled = hasWorked || seen.first > 0, hasStalled || len(seen.stalled) > 0
			}
		}
	}
	switch hasShards := t.shardTakeover > 0; {
	case hasWorked && hasStalled, hasShards && tried > mostPairs:
		t.tolerated = 1
	case hasShards && r.toleratedOf(pool) > 2:
		t.tolerated = 2
	}
}

// pause pauses some servers until each piece has been written without them, and then lets them catch up.
func (r *rehearsal) pause(limit time.Duration, victims ...*kernel.Node) recovery {
	for _, victim := range victims {
		r.strike(victim.Pause)
	}
	seen := r.awaitWrites(victims, limit)
	for _, victim := range victims {
		r.strike(victim.Resume)
	}
	r.client.Sleep(max(2*seen.last, time.Second))
	if seen.first > 0 && len(seen.stalled) > 0 || len(victims) > 1 {
		r.awaitWrites(nil, limit)
	}
	return seen
}

// strike does something to a node, in an event of its own.
func (r *rehearsal) strike(f func()) {
	r.simulator(func() { r.parts.Sim.After(0, f) })
	r.client.Sleep(time.Microsecond)
}

// awaitWrites writes each piece at the servers other than the victims. It gives up at the limit. It does so sooner if only some
// keys are left, because the victims may be their only servers.
func (r *rehearsal) awaitWrites(victims []*kernel.Node, limit time.Duration) (seen recovery) {
	seen.stalled = r.pieces()
	isWritten := map[object]bool{}
	isOfUnwritten := func(p piece) bool { return !isWritten[p.object] }
	for began := r.now(); len(seen.stalled) > 0 && r.now()-began < limit; {
		next := seen.stalled[0]
		if seen.stalled = seen.stalled[1:]; !r.tryPiece(next, victims, max(shortestPause, (r.now()-began)/16)) {
			seen.stalled, seen.wasUneven = append(seen.stalled, next), seen.first > 0
			continue
		}
		seen.last = max(r.now()-began, 1)
		seen.first = cmp.Or(seen.first, seen.last)
		if isWritten[next.object] = true; len(victims) > 0 && !slices.ContainsFunc(seen.stalled, isOfUnwritten) {
			limit = min(limit, max(r.stallLimit(), time.Minute+10*seen.last))
		}
	}
	return seen
}

// tryPiece reports whether some server confirms a write of a piece. A failure takes at least step. The timeouts grow with it, so a
// request that hangs spoils a measurement only a little.
func (r *rehearsal) tryPiece(p piece, victims []*kernel.Node, step time.Duration) bool {
	defer func(timeout time.Duration) { r.timeout = timeout }(r.timeout)
	r.timeout = max(step, 8*r.lessons.latency)
	isVictim := func(node string) bool {
		return slices.ContainsFunc(victims, func(n *kernel.Node) bool { return n.Name() == node })
	}
	if p.isLock() {
		return r.tryLock(slices.DeleteFunc(slices.Clone(r.called()), isVictim), step)
	}
	began, node := r.now(), r.accepting()
	for range r.called() {
		if !isVictim(node) && r.call(0, r.writeOf(p, r.nextID()), node).err == nil {
			return true
		}
		node = r.after(node)
	}
	r.client.Sleep(max(began+step-r.now(), 0))
	return false
}

// tryLock reports whether some of the servers grants the lock. Its patience grows with step, and so outlasts any rate limit.
func (r *rehearsal) tryLock(servers []string, step time.Duration) bool {
	if len(servers) == 0 {
		r.client.Sleep(step)
		return false
	}
	_, isDone := r.lock.reclaim(&attempt{
		caller:   r.caller,
		id:       r.nextID(),
		servers:  servers,
		patience: 4 * step,
		isWanted: func() bool { return true },
	})
	return isDone
}

// isCopied reports whether a server passes the writes of a piece on to its pool. If it does, the piece has stalled for
// lack of a failover, and not for lack of a replica. It compares the messages with those of an idle time.
func (r *rehearsal) isCopied(p piece, owner *kernel.Node, pool []*kernel.Node) bool {
	const writes, pause = 20, 100 * time.Millisecond
	sentDuring := func(f func()) (sent int) {
		r.simulator(func() { r.traffic.focus = &focus{from: owner, to: pool} })
		f()
		r.simulator(func() { sent = take(&r.traffic.focus).sent })
		return sent
	}
	began, confirmed := r.now(), 0
	busy := sentDuring(func() {
		for range writes {
			r.simulator(func() { r.confirmer = owner.Name() }) // so nothing is forwarded
			if r.tryPiece(p, nil, time.Second) {
				confirmed++
			}
			r.client.Sleep(pause)
		}
	})
	took := r.now() - began
	idle := sentDuring(func() { r.client.Sleep(took) })
	return busy > idle+confirmed/2
}

// isForwarded reports whether a server other than its owner confirms a write of a piece.
func (r *rehearsal) isForwarded(p piece, owner *kernel.Node) bool {
	return r.tryPiece(p, []*kernel.Node{owner}, time.Second)
}
