package runtime

import "unsafe"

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
		op := simPolling
		if blocks {
			op = simBlocking
		}
		if place, _ := simPlaceAt(pc); place != 0 {
			simInterleaveAt(gp, place, op, nil)
		}
	}
}

// simOperation is the kind of an interleaving point. The odd ones are those with which a goroutine can poll.
type simOperation uint8

const (
	simBlocking simOperation = iota // on a channel or a mutex
	simPolling
	simWriting // see sim_touch.go
	simReading
)

// simInterleaveAt is simInterleave for a place in the code under test. Servers come here
// millions of times a second, so the common case makes no call and multiplies once.
func simInterleaveAt(gp *g, place uint64, op simOperation, object unsafe.Pointer) {
	b, p := &gp.bubble.sim, gp.bubble.simProcess(gp.sim.process)
	if did := uint8(op&1) * simDidPoll; !gp.sim.activity.spendLittle(p, b.turns, did) {
		simSpend(gp, simCostOfOperation, did)
	}
	if op < simWriting && b.anyWaits() {
		if b.passed++; b.passed > simPatience && (gp.sim.locks == 0 || b.passed > simPatienceLocked) {
			Gosched()
			return
		}
	}
	odds, s := b.odds[simChooseStall], &gp.sim.stalls
	if span := uint64(p.monotonic) >> simSpanBits; span != s.span { // also without odds, see simRedraw
		s.span, s.salt, s.made, s.declined.n = span, simMix(gp.sim.id, span)|1, 0, 0
	}
	if odds == 0 && !b.replay {
		return
	}
	if object != nil {
		p.touched.add(object, gp.sim.id, op == simWriting)
	}
	if op >= simWriting {
		place += uint64(op) << 1 // a line can have a read, a write and a channel operation
	}
	chance, before := place, uint64(0) // stalls at this place in this span
	for _, at := range s.places[:s.made] {
		if at == place {
			before++
			chance = simMix(place, before) | 1
		}
	}
	if b.replay || uint32((chance^b.seed<<1)*s.salt>>48) < odds {
		simChooseToStall(gp, place, before, op, object != nil)
	}
}

// simStalls are those of a goroutine in one span of virtual time.
type simStalls struct {
	span     uint64
	salt     uint64 // odd; a place times the salt is a random number
	made     int
	places   [simMostStalls]uint64 // of those that it has made
	declined simDeclined
}

// simChooseToStall lets a goroutine stall at a place that the odds of the run have picked, unless the
// odds are lower for this goroutine, place or object. A replay calls it for every place.
func simChooseToStall(gp *g, at, before uint64, op simOperation, touches bool) {
	b, p, s := &gp.bubble.sim, gp.bubble.simProcess(gp.sim.process), &gp.sim.stalls
	place := at // as schedules name it
	if op >= simWriting {
		place = simMix(at-uint64(op)<<1, uint64(op&1)) | 1
	}
	key := simMix(simMix(place, gp.sim.id), s.span<<24^before)
	if s.made == simMostStalls || !b.replay && s.declined.has(key) {
		return
	}
	odds := uint32(simCertain) >> (gp.sim.activity.stalls / simFreeStalls)
	if touches && !b.replay {
		odds >>= p.touched.rarity()
	}
	var here *uint8 // stalls of a test at this place, which become rarer so that hot places do not slow it down
	if p.stalled != nil {
		here = &p.stalled[place>>8%uint64(len(p.stalled))]
		odds >>= *here / 2
	}
	v, given := b.choose(odds, key, simLongestStall+1), uint64(0)
	if v == 0 && b.replay && b.logged < len(b.log) {
		v, given = simFindStall(gp, place)
	}
	if v != 0 {
		s.places[s.made] = at
		s.made++
		if here != nil {
			*here = min(*here+1, 200)
		}
		c := b.record(gp, key, simChooseStall, v)
		c.place, c.given = place, given
		c.stack()
		gp.sim.activity.stalls = min(gp.sim.activity.stalls+1, 200)
		simDelay(gp, 1000<<v)
	} else if !b.replay {
		s.declined.add(key)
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

func (d *simDeclined) addAll() { d.n = len(d.keys) }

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
