package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// This file says what each operation accesses, for the reduced search. Two steps may be swapped if
// their accesses do not conflict. When in doubt, an operation writes.
//
// Three kinds of objects get fewer conflicts, because of an assumption that nearly always holds. A run that
// breaks one reports an exception for the object's class, and the search begins again with that exception.

// simObjectKind tells apart the objects at one address.
type simObjectKind uint8

const (
	simIsOther   simObjectKind = iota
	simIsChannel               // or the receivers of a channel without a buffer
	simIsSenders               // of such a channel
	simIsMutex                 // a Mutex, or the Mutex of an RWMutex
	simIsReaders               // the rest of an RWMutex
	simIsWaitGroup
	simIsAtomic
)

// These variables stand for state that has no address in the program.
var (
	simEverything byte // every step reads it, so a step that writes it conflicts with all others
	simSimulator  byte // files, sockets, the output and the log of the test
	simTicks      byte // the clock, if it advances at each reading
)

// simRecords reports whether the operation of the calling goroutine belongs to a recorded step. Operations within
// the simulator do not, because the whole call writes simSimulator.
//
//go:nosplit
func simRecords() bool {
	return simRecorded.inStep && getg().sim.process != 0 && getg().sim.inSimulator == 0
}

// simAccesses records an access, if the run is recorded.
//
//go:nosplit
func simAccesses(object unsafe.Pointer, kind simObjectKind, mode uint8) {
	if simRecords() {
		simRecordAccess(object, kind, mode)
	}
}

func simRecordAccess(object unsafe.Pointer, kind simObjectKind, mode uint8) {
	if !simIsOnStack(object) {
		simRecorded.add(simRecorded.object(object, kind), simStepAccess{mode: mode})
	}
}

// simIsAboutToAccess is called before the visit of an operation. It numbers the object early, so that it is
// known by its number when the goroutine becomes a sleeper.
//
//go:nosplit
func simIsAboutToAccess(object unsafe.Pointer, kind simObjectKind) {
	if simRecords() && object != nil && !simIsOnStack(object) {
		simRecorded.object(object, kind)
	}
}

// simIsOnStack reports whether an object is on the stack of the caller, where nobody else can reach it.
func simIsOnStack(object unsafe.Pointer) bool {
	s := getg().stack
	return uintptr(object) >= s.lo && uintptr(object) < s.hi
}

// simModeOf returns the mode of an operation that either reads or writes.
func simModeOf(writes bool) uint8 {
	if writes {
		return simModeWrite
	}
	return simModeRead
}

// simRoleAt returns the role of the function for which the function at pc does an operation.
func simRoleAt(pc uintptr) simRole {
	_, at := simPlaceAt(pc)
	return simSiteAt(at).role
}

// simUses records that the standard library reads or writes an object.
//
//go:linkname simUses
func simUses(object unsafe.Pointer, writes bool) { simAccesses(object, simIsAtomic, simModeOf(writes)) }

// simTouchAtomic is simTouch for an atomic operation on a value of this size.
//
//go:linkname simTouchAtomic
func simTouchAtomic(object unsafe.Pointer, size, pc uintptr, writes bool) (again bool) {
	if !simRecords() {
		return simTouch(object, pc, writes)
	}
	return simTouchRecorded(object, size, pc, writes, writes)
}

// simSwaps is simTouchAtomic for a compare-and-swap. Random search takes it for a read: goroutines poll with
// it, and it makes an earlier check safe.
//
//go:linkname simSwaps
func simSwaps(object unsafe.Pointer, size, pc uintptr) (again bool) {
	if !simRecords() {
		return simTouch(object, pc, false)
	}
	return simTouchRecorded(object, size, pc, false, true)
}

func simTouchRecorded(object unsafe.Pointer, size, pc uintptr, looksLikeWrite, writes bool) (again bool) {
	var upper unsafe.Pointer // the code under test can also use each half of a 64-bit value on its own
	if !simSiteAt(pc).trusted {
		if size == 8 && object != nil {
			upper = add(object, 4)
		}
		simIsAboutToAccess(object, simIsAtomic)
		simIsAboutToAccess(upper, simIsAtomic)
	}
	if again = simTouch(object, pc, looksLikeWrite); simRecords() {
		simRecordAtomic(object, pc, writes)
	}
	if upper != nil {
		simAccesses(upper, simIsAtomic, simModeOf(writes))
	}
	return again
}

// simRecordAtomic records an atomic operation of the function at pc.
func simRecordAtomic(object unsafe.Pointer, pc uintptr, writes bool) {
	if role := simRoleAt(pc); role != simRoleSilent && (writes || role != simRoleLazy) {
		simRecordAccess(object, simIsAtomic, simModeOf(writes))
	}
}

// simObservesAll is called before the function at pc counts or lists goroutines.
func simObservesAll(pc uintptr) {
	if simulated() && simSiteAt(pc).role != simRoleSimulator {
		simExplored.observes = true
		simMayPoll()
		simBeforeLibrary()
		simAccesses(unsafe.Pointer(&simEverything), simIsOther, simModeWrite)
	}
}

// Mutexes. The assumption is that nobody has to wait for a mutex, because the search passes over a goroutine
// until its mutex is free. The search then has one schedule for each order in which goroutines get the mutex.
// It also assumes that nobody looks whether the mutex is locked. Then an unlock can follow the step
// before it at once, so it needs no decision.

// simIsLocked reports whether a simulated goroutine has a Mutex.
func simIsLocked(mutex unsafe.Pointer) bool {
	state := *(*int32)(mutex)
	return state&(simMutexLocked|simMutexStarving) != 0 && state&simMutexOutside == 0
}

// simWouldWait reports whether a goroutine is at the visit before a Lock that would have to wait.
func (gp *g) simWouldWait() bool {
	return gp.sim.wants != 0 && simIsLocked(unsafe.Pointer(gp.sim.wants))
}

// simOffsetOfReaderCount is where an RWMutex counts its readers. The count is negative if there is a writer.
const simOffsetOfReaderCount = 16

// simOrdersLocks reports whether the order of the locks and unlocks of the function at pc can matter.
func simOrdersLocks(pc uintptr) bool { return simSiteAt(pc).role != simRoleSilent }

// simPrepareLock is called before the visit of a Lock or an RLock. It returns the number of steps so far.
func simPrepareLock(gp *g, mutex unsafe.Pointer, how uint8) (steps int) {
	if how != simLocked {
		simIsAboutToAccess(mutex, simIsReaders)
	} else if simRecorded.object(mutex, simIsMutex).exceptions&simExceptWait == 0 {
		gp.sim.wants = uintptr(mutex)
	}
	return len(simRecorded.steps)
}

// simRecordLock is called after that visit, if there was one.
func simRecordLock(gp *g, mutex unsafe.Pointer, how uint8, steps int) {
	r := &simRecorded
	guarded := gp.sim.wants != 0 && len(r.steps) > steps
	if how == simReads {
		mode := uint8(simModeCommute)
		if *(*int32)(add(mutex, simOffsetOfReaderCount)) < 0 {
			mode = simModeRead // it waits, and can take the place of a reader that is being woken
		}
		r.add(r.object(mutex, simIsReaders), simStepAccess{mode: mode})
		return
	}
	o := r.object(mutex, simIsMutex)
	if simIsLocked(mutex) {
		r.assume(o, simExceptWait)
	}
	if guarded {
		r.add(o, simStepAccess{mode: simModeAcquire})
	} else if !r.accessed(o) {
		r.add(o, simStepAccess{mode: simModeWrite})
	}
}

// simRecordUnlock records an Unlock or an RUnlock.
func simRecordUnlock(mutex unsafe.Pointer, how uint8) {
	r := &simRecorded
	if how == simReads {
		simRecordAccess(mutex, simIsReaders, simModeCommute)
		simRecordAccess(mutex, simIsReaders, simModeSignal)
	} else if o := r.object(mutex, simIsMutex); !r.accessed(o) {
		r.add(o, simStepAccess{mode: simModeRelease})
	}
}

// simPrepareUnlock is called before the visit of an unlock. simGoroutine.unlocks must be cleared after it.
func simPrepareUnlock(gp *g, mutex unsafe.Pointer) {
	gp.sim.unlocks = simRecords() && simRecorded.object(mutex, simIsMutex).exceptions&simExceptTry == 0
}

// simBeforeWriterUnlocks is the first visit of RWMutex.Unlock. The unlock of its Mutex has another.
//
//go:linkname simBeforeWriterUnlocks
func simBeforeWriterUnlocks(rw unsafe.Pointer, pc uintptr) {
	if gp := getg(); simulated() && gp.bubble.sim.counts {
		if place, _ := simPlaceAt(pc); place != 0 {
			simPrepareUnlock(gp, rw)
			simOnlyVisit(rw, pc, true)
			gp.sim.unlocks = false
		}
	}
}

// simTriesLock is called by TryLock and TryRLock. readers says that it is the latter.
//
//go:linkname simTriesLock
func simTriesLock(mutex unsafe.Pointer, readers bool) {
	if !simRecords() {
		return
	}
	simRecorded.assume(simRecorded.object(mutex, simIsMutex), simExceptTry|simExceptWait)
	if readers {
		simRecordAccess(mutex, simIsReaders, simModeWrite)
	} else {
		simRecordAccess(mutex, simIsMutex, simModeWrite)
	}
}

// simRecordResume is called by a goroutine that was woken at a semaphore. It can find that another
// goroutine has taken its token, and then waits again at once.
func simRecordResume(sema *uint32, reason waitReason) {
	at := unsafe.Pointer(sema)
	switch {
	case reason == waitReasonSyncMutexLock && getg().sim.locking == simLocksDescriptor:
		simRecordAccess(at, simIsOther, simModeWrite)
	case reason == waitReasonSyncMutexLock:
		simRecordAccess(add(at, -simWaitsAt[simLocked]), simIsMutex, simModeWrite)
	case reason == waitReasonSyncRWMutexRLock:
		simRecordAccess(add(at, -simWaitsAt[simReads]), simIsReaders, simModeCommute)
	case reason == waitReasonSyncRWMutexLock:
		simRecordAccess(add(at, -simWaitsAt[simWrites]), simIsReaders, simModeAwait)
	case simPlainReason(reason) == waitReasonSyncWaitGroupWait:
		wg := add(at, -simOffsetOfGroupSema)
		simWaitsForZero(wg, false)
		simRecordAccess(wg, simIsWaitGroup, simModeAwait)
	}
}

// WaitGroups. The assumption is that the counter cannot become negative, and that it grows only while nobody
// waits or is about to. Then the order of all its operations does not matter. Package simgo checks most of that.

// simOffsetOfGroupSema is where a WaitGroup has its semaphore.
var simOffsetOfGroupSema uintptr = 8

// simAddsTo is called before a WaitGroup with this counter and these waiters is added to.
//
//go:linkname simAddsTo
func simAddsTo(wg unsafe.Pointer, delta int, counter int32, waiters bool) {
	if !simRecords() {
		return
	}
	r := &simRecorded
	o := r.object(wg, simIsWaitGroup)
	if delta > 0 && waiters {
		r.assume(o, simExceptOverlap)
	}
	if int(counter)+delta < 0 {
		r.assume(o, simExceptOverlap|simExceptNegative)
	}
	switch {
	case o.exceptions&simExceptOverlap == 0:
		r.add(o, simStepAccess{mode: simModeAdd, delta: int32(delta), counter: counter})
	case delta > 0, o.exceptions&simExceptNegative != 0:
		r.add(o, simStepAccess{mode: simModeWrite})
	default:
		r.add(o, simStepAccess{mode: simModeCommute})
	}
	if delta < 0 {
		r.add(o, simStepAccess{mode: simModeSignal})
	}
}

// simWaitsForZero is called when WaitGroup.Wait looks at the counter. passes says that it is zero.
//
//go:linkname simWaitsForZero
func simWaitsForZero(wg unsafe.Pointer, passes bool) {
	if !simRecords() {
		return
	}
	r := &simRecorded
	o := r.object(wg, simIsWaitGroup)
	if passes && r.begun { // the earlier part of the step need not wait for the counter
		r.assume(o, simExceptOverlap)
	}
	overlapped := o.exceptions&simExceptOverlap != 0
	if overlapped { // a Wait that does not pass can take the wakeup of an earlier Wait
		r.add(o, simStepAccess{mode: simModeOf(!passes)})
	} else {
		r.add(o, simStepAccess{mode: simModeCheck})
	}
	if passes && !overlapped {
		r.add(o, simStepAccess{mode: simModeAwait})
	}
}

// simRecordNotify is called before a Cond is signaled. That changes nothing if nobody waits.
func simRecordNotify(l *notifyList) {
	simAccesses(unsafe.Pointer(l), simIsOther, simModeOf(l.wait.Load() != l.notify))
}

// simBeforeOnce is called before a sync.Once is asked whether it is done. The code under test
// has a visit only if it is not.
//
//go:linkname simBeforeOnce
func simBeforeOnce(done unsafe.Pointer) {
	if !simulated() || !getg().bubble.sim.counts {
		return
	}
	pc := sys.GetCallerPC()
	if place, _ := simPlaceAt(pc); place == 0 {
		simBeforeLibrary()
	}
	if simRecords() {
		simRecordAtomic(done, pc, false)
	}
}

// simOnceIsDone is called before a sync.Once is marked as done.
//
//go:linkname simOnceIsDone
func simOnceIsDone(done unsafe.Pointer) {
	if simRecords() {
		simRecordAtomic(done, sys.GetCallerPC(), true)
	}
}

// simBeforeOutside is called before a program calls the simulator or C code. Goroutines can share any state there.
func simBeforeOutside() {
	simBeforeLibrary()
	simRecorded.turnAside()
	simAccesses(unsafe.Pointer(&simSimulator), simIsOther, simModeWrite)
}
