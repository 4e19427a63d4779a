package runtime

// simPatience is how many interleaving points a goroutine passes in one turn, while
// others can run, before it has to let them: it may be waiting for one in a loop. While
// it holds a lock it gets simPatienceLocked, since whoever is killed with a lock that
// processes share stops them all.
const (
	simPatience       = 100
	simPatienceLocked = 10_000
)

// simMostStalls is how often a goroutine stands still at most in one span of virtual time. A
// stall is found again by its place and by how many there were at that place before, so that
// shrinking can take away the others.
const simMostStalls = 8

// simFreeStalls is after how many stalls in a row further ones become half as likely. A hot
// loop would otherwise run ten thousand times slower than on any machine.
const simFreeStalls = 6

// simInProgram returns the calling goroutine if it runs a simulated program and may be put to
// sleep. Otherwise it returns nil.
//
//go:nosplit
func simInProgram() *g {
	gp := getg()
	if gp.sim.process == 0 || !simOn(gp.bubble) || gp.sim.inSimulator != 0 || gp.m.curg != gp || gp.m.locks != 0 || gp.m.mallocing != 0 {
		return nil
	}
	return gp
}

// simInterleave is called where goroutines may interleave: before operations on
// channels and mutexes, and behind go statements. Code takes no virtual time, so what
// two requests do would never overlap. Here a goroutine can stand still for a while, as
// if another program had the processor. pc is a return address in the function that
// does the operation, and blocks says whether the operation can wait.
func simInterleave(pc uintptr, blocks bool) {
	if gp := simInProgram(); gp != nil {
		if place, _ := simPlaceAt(pc); place != 0 {
			simInterleaveAt(gp, place, blocks)
		}
	}
}

// simInterleaveAt is simInterleave for a place in the code under test.
func simInterleaveAt(gp *g, place uint64, blocks bool) {
	simSpend(gp, simCostOfOperation, simPollsIf(!blocks))
	b := &gp.bubble.sim
	if b.anyWaits() {
		if b.passed++; b.passed > simPatience && (gp.sim.locks == 0 || b.passed > simPatienceLocked) {
			Gosched()
			return
		}
	}
	if b.odds[simChooseStall] != 0 || b.replay {
		simMayStall(gp, place, 0)
	}
}

// simMayStall lets a goroutine stall at a place. rare is how many times the odds of the run are halved.
func simMayStall(gp *g, place uint64, rare uint32) {
	b, span := &gp.bubble.sim, simSpan(gp)
	before := uint64(0) // stalls at this place in this span
	if gp.sim.stalls != 0 {
		if span != gp.sim.stallSpan {
			gp.sim.stalls = 0
		}
		for _, p := range gp.sim.stalled[:gp.sim.stalls] {
			if p == place {
				before++
			}
		}
	}
	// Nearly always the draw says no, and simChooseToStall could only lower the odds.
	if key := simMix(simMix(place, gp.sim.id), span<<24^before); b.replay || simHits(simMix(b.seed, key), b.odds[simChooseStall]) {
		if span != gp.sim.stallSpan {
			gp.sim.stallSpan, gp.sim.declined.n = span, 0
		}
		simChooseToStall(gp, place, key, b.odds[simChooseStall]>>rare)
	}
}

// simChooseToStall is the slow path of simMayStall. key names the choice.
func simChooseToStall(gp *g, place, key uint64, odds uint32) {
	b := &gp.bubble.sim
	if gp.sim.stalls == simMostStalls || !b.replay && gp.sim.declined.has(key) {
		return
	}
	var here *uint8 // stalls of a test at this place, which become rarer so that hot places do not slow it down
	if counts := gp.bubble.simProcess(gp.sim.process).stalled; counts != nil {
		here = &counts[place>>8%uint64(len(counts))]
		odds >>= *here / 2
	}
	v, given := b.choose(odds>>(gp.sim.activity.stalls/simFreeStalls), key, simLongestStall+1), uint64(0)
	if v == 0 && b.replay && b.logged < len(b.log) {
		v, given = simFindStall(gp, place)
	}
	if v != 0 {
		gp.sim.stalled[gp.sim.stalls] = place
		gp.sim.stalls++
		if here != nil {
			*here = min(*here+1, 200)
		}
		c := b.record(gp, key, simChooseStall, v)
		c.place, c.given = place, given
		c.stack()
		gp.sim.activity.stalls = min(gp.sim.activity.stalls+1, 200)
		simDelay(gp, 1000<<v)
	} else if !b.replay {
		gp.sim.declined.add(key)
	}
}

// simDeclined has the stalls of one span that a goroutine did not make because the odds were lowered.
// The odds can rise again, but the answer must stay: a replay makes a stall at its first chance.
type simDeclined struct {
	n    int
	keys [16]uint32
}

// has reports whether a stall is declined. A full list declines every stall.
func (d *simDeclined) has(key uint64) bool {
	for _, k := range d.keys[:d.n] {
		if k == uint32(key) {
			return true
		}
	}
	return d.n == len(d.keys)
}

func (d *simDeclined) add(key uint64) {
	d.keys[d.n] = uint32(key)
	d.n++
}

// simFindStall returns the value and the number of the stall that a goroutine which comes by
// a place has to make, or 0.
func simFindStall(gp *g, place uint64) (value uint32, number uint64) {
	list := gp.bubble.simProcess(gp.sim.process).stalls
	for i := range list {
		if s := &list[i]; !s.met && s.place == place>>32 && s.from <= gp.bubble.now {
			s.met = true
			return s.value, s.number
		}
	}
	return 0, 0
}
