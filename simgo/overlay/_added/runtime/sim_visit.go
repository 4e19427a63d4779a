package runtime

import "unsafe"

// A visit is one execution of an interleaving point. At each visit a goroutine can be preempted in
// favor of another runnable goroutine, or it can stall. A stalled goroutine only lacks a processor, so it can
// preempt too, which ends its stall. This is how two requests that arrive apart come to take turns.
//
// A visit is named by its goroutine, its function, and the number of earlier visits to that function
// in the current burst. A burst ends when the goroutine waits for virtual time to pass. So a schedule
// stays valid when lines move, when other functions change, and when other choices are removed.

// simVisits counts the visits of a goroutine in its current burst.
type simVisits struct {
	since     int64  // when the burst began, as in simActivity
	burst     uint64 // identifies the goroutine and the burst
	key, name uint64 // of the latest visit; the name leaves out the goroutine and the burst
	counts    [16]simVisitCount
	others    uint32 // visits to the functions that found no slot

	// For a visit in the standard library, see sim_library.go.
	at          uintptr // the call from the code under test, or an inner point
	inner, sent bool    // it is an inner point, and the point after a write to a socket
}

// simVisitCount is the number of visits to a function.
type simVisitCount struct{ function, count uint32 }

// simVisitProbes is how many slots in a row a function can be in.
const simVisitProbes = 4

// next counts a visit to the function at pc. bursts is the counter of the goroutine for such visits.
func (v *simVisits) next(gp *g, pc uintptr, bursts uint32) {
	if v.since != gp.sim.activity.since || v.burst == 0 {
		*v = simVisits{since: gp.sim.activity.since, burst: simMix(gp.sim.id+uint64(bursts-simBursts), simCount(gp, bursts))}
	}
	function, count := simSiteAt(pc).function, &v.others
	for i := range uint32(simVisitProbes) {
		if c := &v.counts[(function+i)%uint32(len(v.counts))]; c.function == function || c.count == 0 {
			c.function, count = function, &c.count
			break
		}
	}
	*count++
	v.key = simMix(v.burst, uint64(function)<<32|uint64(*count))
	v.name = simVisitMark | uint64(function)<<12 | uint64(*count)%(1<<11)<<1
}

// nameFor names the latest visit for a schedule that does not say which goroutine it means. The name
// includes the function with the go statement, because a closure counts as the function around it.
func (v *simVisits) nameFor(gp *g) uint64 {
	return v.name ^ simMix(simCodeAt(gp.gopc).function, 1)>>32<<12 // mixed, or equal functions would cancel out
}

// simVisit is called before an operation, or after a go statement.
func simVisit(gp *g, p *simProcess, place uint64, pc uintptr, op simOperation, object unsafe.Pointer) {
	b := &gp.bubble.sim
	gp.sim.visits.next(gp, pc, simBursts)
	gp.sim.call, gp.sim.beginsCall = simCall{from: pc, visited: true}, false
	if op >= simWriting && p.isTest() && (b.library != 0 || b.countsLibrary) { // a context or a timer goes on to its locks
		call, _ := simFindCall()
		gp.sim.call.target = call.target
	}
	touches := op >= simWriting && object != nil
	if touches && b.visitStalls != 0 && !b.replay {
		p.touched.add(object, gp.sim.id, op == simWriting)
	}
	if b.replay || b.visitStalls != 0 || p.sleeper != 0 || b.anyWaits() {
		gp.sim.pending, gp.sim.pendingRead = uintptr(object), op == simReading
		simDecideVisit(gp, p, &gp.sim.visits, place, touches)
		if b.algorithm == simOperationPriorities && !b.replay {
			b.redrawRivals(gp)
		}
	}
	gp.sim.pending, gp.sim.hooks = 0, 1 // the operation follows
}

// simOnlyVisit is an interleaving point that costs no work and does not count toward simPatience. So a
// schedule that was recorded without this point keeps its meaning.
//
//go:linkname simOnlyVisit
func simOnlyVisit(object unsafe.Pointer, pc uintptr, writes bool) (again bool) {
	gp := simInProgram()
	if gp == nil || !gp.bubble.sim.counts {
		return false
	}
	place, at := simPlaceAt(pc)
	if place == 0 || place == simPlaceOfCaller {
		simInLibraryCall(gp)
		return false
	}
	simVisit(gp, gp.bubble.simProcess(gp.sim.process), place, at, simOperationOf(writes), object)
	return gp.bubble.sim.after
}

// simAfter is called after an operation whose interleaving point has asked for it. A switch here matters
// when the goroutine goes on to use plain memory that the operation has published.
//
//go:linkname simAfter
func simAfter() {
	if gp := simInProgram(); gp != nil {
		v := &gp.sim.visits
		v.key, v.name = simMix(v.key, 1), v.name|1
		simDecideVisit(gp, gp.bubble.simProcess(gp.sim.process), v, v.name>>4, false)
	}
}

// simDecideVisit stalls or preempts a goroutine if the seed or the replayed schedule says so.
func simDecideVisit(gp *g, p *simProcess, v *simVisits, place uint64, touches bool) {
	b := &gp.bubble.sim
	if !b.hasRoom() {
		return
	}
	var c simChoice
	if b.replay {
		c = b.givenAtVisit(gp, p, v)
	} else if c.value = b.drawStall(gp, p, v, place, touches); c.value != 0 {
		c.kind = simChooseStall
	} else if next := b.drawSwitch(gp, p, v.key); next != nil {
		c.kind, c.value = simChooseSwitch, next.simTag()
	}
	if c.kind == simChooseStall {
		c.value = b.limitStall(c.value)
	}
	if c.value == 0 || c.kind == simChooseSwitch && !b.prepareSwitch(p, c.value) {
		return
	}
	made := b.record(gp, v.key, uint32(c.kind), c.value)
	made.visit, made.given = v.nameFor(gp), c.given
	made.locate(v)
	if c.kind == simChooseStall {
		p.sleeper.set(gp)
		simStallFor(gp, p, place, c.value)
		if p.sleeper.ptr() == gp {
			p.sleeper = 0
		}
		return
	}
	made.setNext(b.waitingAt(b.indexOf(c.value)))
	b.switchTo = c.value
	Gosched()
}

// prepareSwitch ends the stall of the goroutine with this tag. It reports whether any goroutine can take the turn.
func (b *simBubble) prepareSwitch(p *simProcess, tag uint32) bool {
	if s := p.sleeper.ptr(); s != nil && (s.simTag() == tag || !b.anyWaits()) && s.timer.stop() {
		p.sleeper = 0
		goready(s, 0)
	}
	return b.anyWaits()
}

// simMeetingStall is the shortest stall that another goroutine may end: 2 ms, in which another request can arrive.
const simMeetingStall = 11

// simStallsAfterSend is the odds of a stall after a write to a socket, in runs that have inner points.
const simStallsAfterSend = simCertain / 4

// drawStall returns the length of a stall at the current visit, or 0.
func (b *simBubble) drawStall(gp *g, p *simProcess, visits *simVisits, place uint64, touches bool) uint32 {
	key, odds := visits.key, b.visitStalls
	if visits.sent {
		odds = simStallsAfterSend
	}
	if uint32((key^b.seed)*simDigestFactor>>24)%simCertain >= odds {
		return 0
	}
	v := b.drawStallTime(p, simStallOdds(gp, p, place, touches), key)
	if v != 0 && b.wakes {
		return max(v, simMeetingStall)
	}
	return v
}

// givenAtVisit returns the choice that a replay has for the current visit. Its value is 0 if there is none.
func (b *simBubble) givenAtVisit(gp *g, p *simProcess, v *simVisits) simChoice {
	if simExplored.visits++; b.guided {
		return simExplored.guidedVisit(gp, v.key)
	}
	if simListsVisits {
		simListVisit(gp, v)
	}
	c, contested := *b.slot(v.key), b.anyWaits() || p.sleeper != 0
	if b.explores && (contested || b.aims()) {
		simExplored.visit(gp, p, v.key, c.value != 0)
	}
	if c.value != 0 && (c.kind == simChooseStall || contested) {
		return c
	}
	if len(p.stalls) == 0 {
		return simChoice{}
	}
	return simFindPlaced(gp, p, v.nameFor(gp), contested)
}

// simListsVisits makes a replay list its visits in place of its alternatives. Package simgo sets it.
//
//go:linkname simListsVisits
var simListsVisits bool

// simListVisit lists a visit, if it is the first to which these lines of the user have led. It leaves out the
// inner points of the standard library.
func simListVisit(gp *g, v *simVisits) {
	callers, _ := simOwnCallers()
	endsHandler := gp.sim.library != nil && v == &gp.sim.library.served
	if !endsHandler && (callers[0] == 0 || v.inner) {
		return
	}
	e, lines := &simExplored, uint64(gp.sim.process)
	for _, pc := range callers {
		lines = simMix(lines, uint64(pc))
	}
	if l := gp.sim.library; l != nil && l.mapWrite != 0 {
		lines, l.mapWrite = simMix(lines, uint64(l.mapWrite)), 0
	}
	for _, earlier := range e.list[:e.listed] {
		if earlier.path == lines {
			return
		}
	}
	e.path = lines
	if e.add(gp, v.key, simChooseStall, 0, simPreempts); !e.partial {
		e.list[e.listed-1].line = callers[0]
	}
}

// simTag is the value of a switch to a goroutine. It is never 0.
func (gp *g) simTag() uint32 { return uint32(simMix(gp.sim.id, 0)>>33) | 1 }

// indexOf returns the position of a goroutine in the run queue. If a replay names a goroutine that is not
// runnable, the first goroutine stands in for it.
func (b *simBubble) indexOf(tag uint32) uint32 {
	for i, gp := uint32(0), b.head.ptr(); gp != nil; i, gp = i+1, gp.schedlink.ptr() {
		if gp.simTag() == tag {
			return i
		}
	}
	return 0
}
