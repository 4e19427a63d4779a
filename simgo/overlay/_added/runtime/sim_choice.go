package runtime

// simLog has the choices of the current event that were not the default. There is one simulation at a time.
var simLog [1 << 14]simChoice

// hasRoom reports whether another choice can be recorded.
func (b *simBubble) hasRoom() bool {
	if b.logged < len(simLog) {
		return true
	}
	simExplored.partial = true
	return false
}

// choose makes the choice with this key, below n, with odds of 65,536 against the default. When there is no room to record one
// it is the default, since a replay could not repeat another.
func (b *simBubble) choose(odds uint32, key uint64, n uint32) uint32 {
	if !b.hasRoom() {
		return 0
	}
	if b.replay {
		return min(b.slot(key).value, n-1)
	}
	if r := simMix(b.seed, key); uint32(r%simCertain) < odds {
		return 1 + uint32(r>>32)%(n-1)
	}
	return 0
}

// simCertain is the odds of a choice that is never the default.
const simCertain = 1 << 16

// chooseCounted makes a choice of this kind for a goroutine. The goroutine's counter names the choice.
func (b *simBubble) chooseCounted(gp *g, kind, counter, n uint32) (v uint32, c *simChoice) {
	if gp.sim.process == 0 {
		simExplored.partial = true
		return 0, nil
	}
	key := simMix(simMix(uint64(counter)+1, gp.sim.id), simCount(gp, counter))
	if kind == simChoosePick && b.algorithm != simInOrder && !b.replay && b.hasRoom() {
		v = b.drawPick(key)
	} else {
		v = b.choose(b.odds[kind], key, n)
	}
	if b.explores && b.hasRoom() {
		v = simExplored.choice(gp, key, kind, n, v)
	}
	if v != 0 {
		c = b.record(gp, key, kind, v)
	}
	return v, c
}

// choosePick chooses how many goroutines are passed over. first has waited for longest.
func (b *simBubble) choosePick(first *g) uint32 {
	if b.switchTo != 0 {
		return b.indexOf(b.switchTo)
	}
	v, c := b.chooseCounted(first, simChoosePick, simChoosePick, b.waiting)
	if c != nil {
		c.setNext(b.waitingAt(v))
	}
	return v
}

// setNext notes the goroutine that a choice lets run.
func (c *simChoice) setNext(gp *g) { c.next, c.nextOrdinal = gp.gopc, gp.sim.ordinal }

// record adds a choice to those that the simulator takes.
func (b *simBubble) record(gp *g, key uint64, kind, v uint32) *simChoice {
	c := &simLog[b.logged]
	b.logged++
	*c = simChoice{key: key, process: gp.sim.process, kind: uint16(kind), value: v, started: gp.gopc, ordinal: gp.sim.ordinal}
	c.task = gp.sim.task
	c.bubbleTime, c.inBubble = gp.sim.member.elapsed()
	c.betweenTimers, c.exiting = gp.sim.member.drives != nil, gp.sim.exiting
	return c
}

// takeChoices empties the log and returns what was in it.
func (b *simBubble) takeChoices() []simChoice {
	list := simLog[:b.logged]
	b.logged = 0
	return list
}

// giveChoices sets the choices of a replay.
func (b *simBubble) giveChoices(list []simChoice) {
	b.given = make([]simChoice, round2(int32(2*len(list)+1)))
	for _, c := range list {
		*b.slot(c.key) = c
	}
	simExplored.begin(len(list))
}

// slot returns where a choice is in the hash table, or where it would be.
func (b *simBubble) slot(key uint64) *simChoice {
	for i := key; ; i++ {
		if c := &b.given[i&uint64(len(b.given)-1)]; c.value == 0 || c.key == key {
			return c
		}
	}
}

// stack sets the stack of a choice, from the code of the program on, if the run keeps stacks.
func (c *simChoice) stack() {
	if !getg().bubble.sim.stacks {
		return
	}
	var pcs [16]uintptr
	list := pcs[:callers(1, pcs[:])]
	for len(list) > 1 && simCodeAt(list[0]).caller != list[0] {
		list = list[1:]
	}
	copy(c.pcs[:], list)
	c.user = simUsersLine()
}

// locate sets the stack of a choice at a visit. In the standard library, the code under test can be far up the stack.
func (c *simChoice) locate(v *simVisits) {
	if v.at == 0 || !getg().bubble.sim.stacks {
		c.stack()
		return
	}
	c.pcs[0], c.inside, c.user = v.at, v.inner, simUsersLine()
	if v.inner {
		call, _ := simFindCall()
		if c.pcs[1] = call.from; call.from == 0 {
			c.pcs[1] = getg().sim.cleanup
		}
	}
}
