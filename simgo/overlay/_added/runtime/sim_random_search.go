package runtime

// The algorithms of random search decide which goroutine runs. Each decision that differs from the default
// scheduler is recorded as a choice, so a replay needs no algorithm. They may starve a goroutine only
// until the log of choices is full: then the default scheduler takes over, and it is fair.
//
//   - Random walk preempts at each visit with fixed odds, and picks any runnable goroutine.
//   - PCT (Burckhardt and others, ASPLOS 2010) runs the goroutine with the highest random priority. At
//     a few visits the running goroutine gets the lowest priority. The paper draws these visits from the known
//     length of a run. Here each visit has the same odds, and seeds vary the odds.
//   - POS (Yuan, Yang and Gu, CAV 2018) gives each operation a random priority. When an operation
//     runs, the operations that race with it get new priorities.

// simWindow is from how many goroutines at the front of the run queue the algorithms choose. The others
// move up in time. A decision would otherwise be slow when thousands of goroutines are runnable.
const simWindow = 64

// drawSwitch returns the goroutine that preempts the running goroutine at its current visit, or nil.
func (b *simBubble) drawSwitch(gp *g, p *simProcess, key uint64) *g {
	wakes := b.wakes && p.sleeper != 0
	if b.algorithm == simInOrder || !b.anyWaits() && !wakes {
		return nil
	}
	r := simMix(b.seed+simSeedOfSwitches, key)
	hit := uint32(r%simCertain) < b.odds[simChooseSwitch]
	switch {
	case wakes && hit:
		b.demote(gp)
		return p.sleeper.ptr()
	case b.waiting == 0:
		return nil
	case b.algorithm == simRandomWalk && hit:
		return b.waitingAt(uint32(r>>32) % min(b.waiting, simWindow))
	case b.algorithm == simRandomWalk:
		return nil
	case b.algorithm == simOperationPriorities:
		gp.sim.priority = simPriority(r)
	case hit:
		b.demote(gp)
	case !b.pushed: // it still has the highest priority
		return nil
	}
	if best, _ := b.highest(); b.priorityOf(best) > b.priorityOf(gp) {
		return best
	}
	return nil
}

// drawPick returns the position in the run queue of the goroutine that runs next.
func (b *simBubble) drawPick(key uint64) uint32 {
	if b.algorithm == simRandomWalk {
		return uint32(simMix(b.seed, key)>>32) % min(b.waiting, simWindow)
	}
	_, i := b.highest()
	return i
}

// highest returns the runnable goroutine with the highest priority, and its position in the run queue.
func (b *simBubble) highest() (best *g, index uint32) {
	b.pushed = false
	for i, gp := uint32(0), b.head.ptr(); gp != nil && i < simWindow; i, gp = i+1, gp.schedlink.ptr() {
		if priority := b.priorityOf(gp); best == nil || priority > best.sim.priority {
			best, index = gp, i
		}
	}
	return best, index
}

// priorityOf returns the priority of a goroutine, and draws it at the first call.
func (b *simBubble) priorityOf(gp *g) uint32 {
	if gp.sim.priority == 0 {
		gp.sim.priority = simPriority(simMix(b.seed+simSeedOfSwitches, gp.sim.id))
	}
	return gp.sim.priority
}

// simPriority makes a priority from a random number. It is above all demoted priorities.
func simPriority(r uint64) uint32 { return uint32(r>>32) | 1<<31 }

// demote gives a goroutine the lowest priority so far.
func (b *simBubble) demote(gp *g) {
	b.demotions++
	gp.sim.priority = 1<<31 - b.demotions
}

// redrawRivals gives new priorities to the pending operations that race with the operation of gp.
func (b *simBubble) redrawRivals(gp *g) {
	if gp.sim.pending == 0 || b.logged == len(simLog) {
		return
	}
	for i, x := 0, b.head.ptr(); x != nil && i < simWindow; i, x = i+1, x.schedlink.ptr() {
		if x.sim.pending == gp.sim.pending && !(x.sim.pendingRead && gp.sim.pendingRead) {
			x.sim.priority = simPriority(simMix(b.seed+x.sim.id, gp.sim.visits.key))
		}
	}
}
