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
	if !gp.simCanYield() {
		return nil
	}
	gp.sim.hooks++
	return gp
}

//go:nosplit
func (gp *g) simCanYield() bool {
	return gp.sim.process != 0 && gp.bubble != nil && gp.bubble.sim.on && gp.sim.inSimulator == 0 &&
		gp.m.curg == gp && gp.m.locks == 0 && gp.m.mallocing == 0
}

// simInterleave is called before the function at pc uses a channel, which is nil for a select. blocks says
// whether the operation can wait. Here another goroutine can go first. The goroutine can also stall, as if
// another program had the processor: code takes no virtual time, so two requests would otherwise never overlap.
//
// Like the other interleaving points, it reports whether simAfter is to be called after the operation.
func simInterleave(c *hchan, pc uintptr, blocks bool) (again bool) {
	if gp := simInProgram(); gp != nil {
		op := simPolling
		if blocks {
			op = simBlocking
		}
		simIsAboutToAccess(unsafe.Pointer(c), simIsChannel)
		if place, at := simPlaceAt(pc); place != 0 {
			again = simInterleaveAt(gp, place, at, op, unsafe.Pointer(c))
			if simRecorded.inStep {
				simRecorded.direct = !simRecorded.begun
			}
			return again
		}
		simInLibraryCall(gp)
	}
	return false
}

// simAfterGo is the interleaving point after the go statement at pc.
func simAfterGo(pc uintptr) {
	if gp := simInProgram(); gp != nil {
		if place, at := simPlaceAt(pc); place != 0 {
			gp.sim.hooks++ // the statement has run
			simInterleaveAt(gp, place, at, simBlocking, nil)
			gp.sim.hooks = 0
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

// simInterleaveAt is an interleaving point in the code under test. Servers come here
// millions of times a second, so the common case makes no call and multiplies once.
func simInterleaveAt(gp *g, place uint64, pc uintptr, op simOperation, object unsafe.Pointer) (again bool) {
	b, p := &gp.bubble.sim, gp.bubble.simProcess(gp.sim.process)
	if did := uint8(op&1) * simDidPoll; !gp.sim.activity.spendLittle(p, b.turns, did) {
		simSpend(gp, simCostOfOperation, did)
	}
	if b.counts {
		simVisit(gp, p, place, pc, op, object)
	}
	if op < simWriting && b.anyWaits() {
		if b.passed++; b.passed > simPatience && (gp.sim.locks == 0 || b.passed > simPatienceLocked) {
			b.impatient = true
			Gosched()
			return b.after
		}
	}
	odds, s := b.odds[simChooseStall], &gp.sim.stalls
	if span := uint64(p.monotonic) >> simSpanBits; span != s.span { // also without odds, see simRedraw
		s.span, s.salt, s.made, s.declined.n = span, simMix(gp.sim.id, span)|1, 0, 0
	}
	if odds == 0 && !b.replay || b.explores {
		return b.after
	}
	touches := op >= simWriting && object != nil
	if touches {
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
		simChooseToStall(gp, place, before, op, touches)
	}
	return b.after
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
	var c simChoice
	if !b.replay {
		c.value = b.drawStallTime(p, simStallOdds(gp, p, place, touches), key)
	} else if b.hasRoom() {
		if c.value = b.slot(key).value; c.value == 0 {
			c = simFindPlaced(gp, p, place>>32, false)
		}
	}
	if c.value = b.limitStall(c.value); c.value != 0 {
		s.places[s.made] = at
		s.made++
		made := b.record(gp, key, simChooseStall, c.value)
		made.place, made.given = place, c.given
		made.stack()
		simStallFor(gp, p, place, c.value)
	} else if !b.replay {
		s.declined.add(key)
	}
}

// simStallOdds returns the odds that a stall which the seed has picked takes place. touches says that
// the operation is the latest in p.touched.
func simStallOdds(gp *g, p *simProcess, place uint64, touches bool) uint32 {
	odds := uint32(simCertain) >> (gp.sim.activity.stalls / simFreeStalls)
	if touches && !gp.bubble.sim.replay {
		odds >>= p.touched.rarity()
	}
	if p.stalled != nil { // stalls of a test become rarer at each place, so that hot places do not slow it down
		odds >>= *p.stallsAt(place) / 2
	}
	return odds
}

func (p *simProcess) stallsAt(place uint64) *uint8 {
	return &p.stalled[place>>8%uint64(len(p.stalled))]
}

// simStallFor stalls a goroutine. v is the value of the choice.
func simStallFor(gp *g, p *simProcess, place uint64, v uint32) {
	if p.stalled != nil {
		*p.stallsAt(place) = min(*p.stallsAt(place)+1, 200)
	}
	gp.sim.activity.stalls = min(gp.sim.activity.stalls+1, 200)
	simDelay(gp, simStallTime(v))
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

// simFindPlaced returns the choice of a replay for the first goroutine that comes by a place. Its value is 0 if
// there is none. A switch applies only if the turn is contested.
func simFindPlaced(gp *g, p *simProcess, place uint64, contested bool) simChoice {
	for i := range p.stalls {
		if s := &p.stalls[i]; !s.met && s.place == place && s.from <= gp.bubble.now && (s.kind == simChooseStall || contested) {
			s.met = true
			return simChoice{kind: s.kind, value: s.value, given: s.number}
		}
	}
	return simChoice{}
}
