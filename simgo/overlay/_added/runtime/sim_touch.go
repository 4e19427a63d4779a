package runtime

import (
	"internal/byteorder"
	"internal/runtime/sys"
	"unsafe"
)

// Goroutines also interleave at atomic operations, close, len of a channel, WaitGroup, Cond,
// sync.Map, TryLock, timers and contexts. Most of these are harmless, such as those on counters, so
// a stall there is likely only if the recent history of the object makes a race plausible.

// simTouches are the objects that a process has used last. Holding them keeps their addresses from
// being used again, so the garbage collector has no influence on what is found here.
type simTouches struct {
	tags [16]byte // a hash of each object
	next uint32
	list [16]simTouched
}

type simTouched struct {
	object unsafe.Pointer
	hidden uintptr // the object, during a search for leaks
	by     uint64  // the goroutine that has used it last
	read   bool    // that goroutine only read it
	shared bool    // two goroutines have used it
}

// How much less likely a stall is than at a mutex, as a shift.
const (
	simRareIfChecked = 0 // the goroutine has read the object, and now changes it
	simRareIfShared  = 1
	simRareIfPrivate = 4
)

// note records a use of an object and returns how rare a stall before it is.
func (l *simTouches) note(object unsafe.Pointer, by uint64, writes bool) (rare uint32) {
	tag := byte(uint32(uintptr(object)) * 0x9e3779b1 >> 24)
	for slots := simMatches(l.tags[:8], tag) | simMatches(l.tags[8:], tag)<<8; slots != 0; slots &= slots - 1 {
		t := &l.list[sys.TrailingZeros32(slots)%len(l.list)]
		if t.object != object {
			continue
		}
		checked := writes && t.read && t.by == by
		t.by, t.read, t.shared = by, !writes, t.shared || t.by != by
		switch {
		case checked:
			return simRareIfChecked
		case t.shared:
			return simRareIfShared
		}
		return simRareIfPrivate
	}
	i := l.next % uint32(len(l.list))
	l.tags[i], l.list[i] = tag, simTouched{object: object, by: by, read: !writes}
	l.next++
	return simRareIfPrivate
}

// simMatches compares eight tags at once. The result has a bit for each equal tag, and rarely for another tag.
func simMatches(tags []byte, tag byte) uint32 {
	const ones, gather = 0x0101010101010101, 0x0102040810204080
	v := byteorder.LEUint64(tags) ^ uint64(tag)*ones
	return uint32((v - ones) &^ v >> 7 & ones * gather >> 56)
}

// simTouch is called before the function at pc reads or changes an object. Only direct calls from
// the code under test count.
//
//go:linkname simTouch
func simTouch(object unsafe.Pointer, pc uintptr, writes bool) {
	if gp := simInProgram(); gp != nil {
		s := simSlotOf(pc)
		if s.pc != uint32(pc) { // simSiteAt is too large to be inlined
			s = simFindSite(pc)
		}
		if !s.trusted {
			simTouchAt(gp, object, s.place, writes)
		}
	}
}

// simTouchSync is simTouch for operations that package sync may call for the code under test, as
// WaitGroup.Done calls Add.
//
//go:linkname simTouchSync
func simTouchSync(object unsafe.Pointer, pc uintptr, writes bool) {
	if gp := simInProgram(); gp != nil {
		if place, _ := simPlaceAt(pc); place != 0 && place != simPlaceOfCaller {
			simTouchAt(gp, object, place, writes)
		}
	}
}

// simBeforeClose is called before the function at pc closes a channel. A channel is closed once, so
// it has no history that could tell whether a stall is worth it.
func simBeforeClose(pc uintptr) { simTouchSync(nil, pc, true) }

// simBeforeCancel is called before the function at pc cancels a context. The place is that whole
// function, because the line of a deferred call depends on the build: optimized code makes the call
// from the line that returns, and with the race detector the runtime makes it from the last line.
//
//go:linkname simBeforeCancel
func simBeforeCancel(object unsafe.Pointer, pc uintptr) {
	if gp := simInProgram(); gp != nil {
		if place, at := simPlaceAt(pc); place != 0 && place != simPlaceOfCaller {
			simTouchAt(gp, object, simCodeAt(at).function, true)
		}
	}
}

// simTouchAt lets a goroutine stall at a place. A nil object gets the full odds.
func simTouchAt(gp *g, object unsafe.Pointer, place uint64, writes bool) {
	simSpend(gp, simCostOfOperation, simPollsIf(!writes))
	b := &gp.bubble.sim
	if b.odds[simChooseStall] == 0 && !b.replay {
		return
	}
	rare := uint32(0)
	if object != nil && !b.replay {
		rare = gp.bubble.simProcess(gp.sim.process).touched.note(object, gp.sim.id, writes)
	}
	// A line can have a read, a write and a channel operation. Each is a place of its own.
	simMayStall(gp, simMix(place, uint64(simPollsIf(!writes)))|1, rare)
}
