package runtime

// A synctest bubble counts its goroutines that do not wait, under a lock and at each change
// of each goroutine, to see when all are at rest. In a simulation the turns tell it: all are at
// rest when nobody is left to get the turn. So the bubble only counts goroutines that begin and
// end, until the simulation is over. With the race detector it counts as usual, because the
// detector learns from that what has happened before. The simulator then keeps the bubble active,
// except in simSettle. Otherwise a simulator that waits for the real machine would be a deadlock.

// uncounted reports whether the bubble need not know of a change in the status of a goroutine.
//
//go:nosplit
func (b *simBubble) uncounted(from, to uint32) bool {
	return b.byTurns && from != _Gdead && from != _Gdeadextra && to != _Gdead && to != _Gdeadextra
}

// simSettle returns when all other goroutines of the bubble wait, and collects the garbage that
// they have left. It reports whether simInterrupt has stopped a goroutine.
func simSettle() (interrupted bool) {
	gp := getg()
	b := &gp.bubble.sim
	if !b.anyWaits() {
		return false
	}
	simSteps.current++
	b.step++
	switch {
	case b.byTurns:
		b.settling.set(gp)
		gopark(nil, nil, waitReasonSynctestWait, traceBlockSynctest, 0)
	case b.keptActive:
		gp.bubble.decActive()
		synctestWait()
		gp.bubble.incActive()
	default:
		synctestWait()
	}
	simSteps.current++
	if b.guided {
		simRecorded.settle()
	}
	interrupted, b.interrupted = b.interrupted, false
	if simGC.due.Load() {
		simCollect()
	}
	return interrupted
}

// simCountWaiting lets the bubble count as usual again. The simulator calls it at the end.
func simCountWaiting() {
	me := getg()
	bubble := me.bubble
	if bubble.sim.keptActive {
		bubble.sim.keptActive = false
		bubble.decActive()
	}
	if !bubble.sim.byTurns {
		return
	}
	stw := stopTheWorld(stwAllGoroutinesStack)
	systemstack(func() {
		bubble.sim.byTurns = false
		bubble.running = 0
		forEachGRace(func(gp *g) {
			if gp.bubble != bubble {
				return
			}
			status := readgstatus(gp) &^ _Gscan
			if gp == me || status != _Gdead && status != _Gdeadextra && (status != _Gwaiting || !bubble.simIdle(gp.waitreason)) {
				bubble.running++
			}
		})
	})
	startTheWorld(stw)
}
