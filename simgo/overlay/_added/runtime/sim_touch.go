package runtime

import "unsafe"

// Goroutines also interleave at atomic operations, close, len of a channel, WaitGroup, Cond,
// sync.Map, TryLock, timers and contexts. Most of these are harmless, such as those on counters, so
// a stall there is likely only if the recent history of the object makes a race plausible.

// simTouches are the latest uses of objects by a process. Holding the objects keeps their addresses from
// being used again, so the garbage collector has no influence on what is found here.
type simTouches struct {
	last   uint8 // index of the latest
	list   [simHistory]simTouched
	hidden [simHistory]uintptr // the objects, during a search for leaks
}

const simHistory = 64

type simTouched struct {
	object unsafe.Pointer
	by     uint32 // the goroutine
	writes bool
}

// How much less likely a stall is than at a mutex, as a shift.
const (
	simRareIfChecked = 0 // the goroutine has read the object, and now changes it
	simRareIfShared  = 1
	simRareIfPrivate = 4
)

func (l *simTouches) add(object unsafe.Pointer, by uint64, writes bool) {
	l.last++
	l.list[l.last%simHistory] = simTouched{object, uint32(by), writes}
}

// rarity returns how rare a stall is before the latest use.
func (l *simTouches) rarity() uint32 {
	now := l.list[l.last%simHistory]
	if spanOfHeap(uintptr(now.object)) == nil && !isGoPointerWithoutSpan(now.object) {
		return simRareIfShared // malloc and mmap reuse addresses at times of their own, so the history means nothing
	}
	mayCheck := now.writes
	for age := uint8(1); age < simHistory; age++ {
		switch t := &l.list[(l.last-age)%simHistory]; {
		case t.object != now.object:
		case t.by != now.by:
			return simRareIfShared
		case mayCheck && !t.writes:
			return simRareIfChecked
		default:
			mayCheck = false
		}
	}
	return simRareIfPrivate
}

// simTouch is called before the function at pc reads or changes an object.
//
//go:linkname simTouch
func simTouch(object unsafe.Pointer, pc uintptr, writes bool) (again bool) {
	if gp := simInProgram(); gp != nil {
		s := simSiteAt(pc)
		if !s.trusted {
			return simInterleaveAt(gp, s.place, pc, simOperationOf(writes), object)
		}
		if s.wrapper {
			simMayPoll()
			return simOnlyVisit(object, pc, writes)
		}
		if !s.inMap {
			simMayPollIn(gp, s.role)
			simInLibraryCall(gp)
		}
	}
	return false
}

// simTouchSync is simTouch for operations that package sync may call for the code under test, as
// WaitGroup.Done calls Add.
//
//go:linkname simTouchSync
func simTouchSync(object unsafe.Pointer, pc uintptr, writes bool) (again bool) {
	if gp := simInProgram(); gp != nil {
		if place, at := simPlaceAt(pc); place != 0 && place != simPlaceOfCaller {
			return simInterleaveAt(gp, place, at, simOperationOf(writes), object)
		}
		simInLibraryCall(gp)
	}
	return false
}

// simBeforeClose is called before the function at pc closes a channel. A channel is closed once, so
// it has no history that could tell whether a stall is worth it, and gets the full odds.
func simBeforeClose(c *hchan, pc uintptr) (again bool) {
	simIsAboutToAccess(unsafe.Pointer(c), simIsChannel)
	if again = simTouchSync(nil, pc, true); c != nil && simRecords() {
		simRecordClose(c)
	}
	return again
}

// simBeforeCancel is called before the function at pc cancels a context. The place is that whole
// function, because the line of a deferred call depends on the build: optimized code makes the call
// from the line that returns, and with the race detector the runtime makes it from the last line.
//
//go:linkname simBeforeCancel
func simBeforeCancel(object unsafe.Pointer, pc uintptr) (again bool) {
	if gp := simInProgram(); gp != nil {
		if place, at := simPlaceAt(pc); place != 0 && place != simPlaceOfCaller {
			return simInterleaveAt(gp, simCodeAt(at).function, at, simWriting, object)
		}
	}
	return false
}

// simOperationOf returns the operation that reads or writes an object.
func simOperationOf(writes bool) simOperation {
	if writes {
		return simWriting
	}
	return simReading
}
