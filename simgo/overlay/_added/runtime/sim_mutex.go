package runtime

import "unsafe"

// simMutex is a sync.Mutex or sync.RWMutex that a goroutine has locked or waits for.
type simMutex struct {
	mutex  unsafe.Pointer // nil for none
	pc     uintptr        // where the program locks it
	how    uint8          // simLocked, simReads or simWrites
	hidden uintptr        // mutex, during a search for leaks
}

// How a goroutine locks a mutex. Package sync has a copy.
const (
	simLocked = iota // a Mutex, or that of an RWMutex, which is its first field
	simReads         // an RWMutex for reading
	simWrites        // an RWMutex for writing
)

// simMutexes are the mutexes of a goroutine. Few hold more than four at once.
type simMutexes struct {
	few  [simFewMutexes]simMutex
	more []simMutex
}

// add adds a mutex and returns its place.
func (l *simMutexes) add(m simMutex) int {
	if l.few[0].mutex == nil {
		l.few[0] = m
		return 0
	}
	return l.addNext(m)
}

func (l *simMutexes) addNext(m simMutex) int {
	for i := range l.few {
		if l.few[i].mutex == nil {
			l.few[i] = m
			return i
		}
	}
	for i := range l.more {
		if l.more[i].mutex == nil {
			l.more[i] = m
			return simFewMutexes + i
		}
	}
	l.more = append(l.more, m)
	return simFewMutexes + len(l.more) - 1
}

// at returns the mutex at a place, or nil behind the last one.
func (l *simMutexes) at(i int) *simMutex {
	switch {
	case i < simFewMutexes:
		return &l.few[i]
	case i < simFewMutexes+len(l.more):
		return &l.more[i-simFewMutexes]
	}
	return nil
}

// find returns a mutex by how it is locked, or nil.
func (l *simMutexes) find(mutex unsafe.Pointer, how uint8) *simMutex {
	for i := range l.few {
		if m := &l.few[i]; m.mutex == mutex && m.how == how {
			return m
		}
	}
	for i := range l.more {
		if m := &l.more[i]; m.mutex == mutex && m.how == how {
			return m
		}
	}
	return nil
}

// simBeforeLock is called before a goroutine locks a mutex, as how says. pc is a return
// address of package sync or of its caller. It returns the result of simOutside.
//
//go:linkname simBeforeLock
func simBeforeLock(mutex unsafe.Pointer, pc uintptr, how uint8) (outside int32) {
	gp := getg()
	if gp.sim.process == 0 || !simOn(gp.bubble) {
		if gp == simTried.g {
			simTriedLocks(mutex, how)
		}
		return simOutside()
	}
	place, pc := simPlaceAt(pc)
	if place == 0 && gp.simCanYield() {
		simMayPollIn(gp, simSiteAt(pc).role)
	}
	steps := 0
	if simRecords() && simOrdersLocks(pc) {
		steps = simPrepareLock(gp, mutex, how)
	}
	if inProgram := simInProgram(); place == 0 {
		simInLibraryCall(inProgram)
	} else if inProgram != nil {
		simInterleaveAt(gp, place, pc, simBlocking, mutex)
	}
	if simRecords() && simOrdersLocks(pc) {
		simRecordLock(gp, mutex, how, steps)
	}
	gp.sim.wants = 0
	gp.sim.locks++
	gp.sim.locking = gp.sim.mutexes.add(simMutex{mutex: mutex, pc: pc, how: how})
	return 0
}

// simHoldsLock is called for a mutex that a goroutine has locked, or will not give up to wait
// for.
//
//go:linkname simHoldsLock
func simHoldsLock(mutex unsafe.Pointer, pc uintptr, how uint8) {
	gp := getg()
	if gp.sim.process == 0 || !simOn(gp.bubble) {
		if gp == simTried.g {
			simTried.mutexes.add(simMutex{mutex: mutex, how: how})
		}
		return
	}
	_, pc = simPlaceAt(pc)
	gp.sim.locks++
	gp.sim.locking = gp.sim.mutexes.add(simMutex{mutex: mutex, pc: pc, how: how})
}

// simBeforeUnlock is called before a goroutine unlocks a mutex. outside says that the mutex may have
// been locked from outside of the simulation.
//
//go:linkname simBeforeUnlock
func simBeforeUnlock(mutex unsafe.Pointer, pc uintptr, how uint8) (outside, again bool) {
	gp := getg()
	if gp.sim.process == 0 || !simOn(gp.bubble) {
		if gp == simTried.g {
			simTriedUnlocks(mutex, how)
		}
		return !simOn(gp.bubble), false
	}
	place, at := simPlaceAt(pc)
	if simInProgram() != nil && place != 0 {
		simPrepareUnlock(gp, mutex)
		again = simInterleaveAt(gp, place, at, simBlocking, mutex)
		gp.sim.unlocks = false
	}
	if simRecords() && simOrdersLocks(at) {
		simRecordUnlock(mutex, how)
	}
	m := &gp.sim.mutexes.few[0]
	if m.mutex != mutex || m.how != how {
		if m = gp.sim.mutexes.find(mutex, how); m == nil {
			gp, m = simLockedElsewhere(mutex, how)
		}
	}
	if m != nil {
		m.mutex = nil
	}
	if gp != nil {
		gp.sim.locks--
	}
	return m == nil, again
}

// simLockedElsewhere returns another goroutine of the process that has locked a mutex, and its
// record of that. The goroutine is nil if it has ended. Both are nil if there was none: the test
// can have locked the mutex. Of several readers it takes the one with the lowest ID.
func simLockedElsewhere(mutex unsafe.Pointer, how uint8) (owner *g, m *simMutex) {
	p := getg().bubble.simProcess(getg().sim.process)
	if m = p.left.find(mutex, how); m != nil {
		return nil, m
	}
	for gp := range p.goroutines {
		if gp.sim.locks == 0 || owner != nil && owner.sim.id < gp.sim.id {
			continue
		}
		for i := 0; gp.sim.mutexes.at(i) != nil; i++ {
			if x := gp.sim.mutexes.at(i); x.mutex == mutex && x.how == how && !gp.simWaitsForMutex(i) {
				owner, m = gp, x
				break
			}
		}
	}
	return owner, m
}

// simMostLeft is how many mutexes of goroutines that have ended a process remembers.
const simMostLeft = 64

// simLeaveLocked remembers the mutexes that the calling goroutine has locked, because it ends.
// Another one may unlock them. If none does, a report says where they were locked.
func simLeaveLocked() {
	gp := getg()
	if gp.sim.locks == 0 || !simulated() {
		return
	}
	left := &gp.bubble.simProcess(gp.sim.process).left
	for i := 0; left.at(simMostLeft) == nil && gp.sim.mutexes.at(i) != nil; i++ {
		if m := gp.sim.mutexes.at(i); m.mutex != nil {
			left.add(*m)
		}
	}
	gp.sim.mutexes = simMutexes{} // the g lives on, and would keep them reachable
}

// simWaitsForMutex reports whether a goroutine waits for the mutex at a place in its mutexes.
func (gp *g) simWaitsForMutex(i int) bool {
	return i == gp.sim.locking && gp.waitreason == simWaitsFor[gp.sim.mutexes.at(i).how]
}

// simWaitsForTurn reports whether a goroutine waits for another one to be done with a descriptor,
// see net.patch.
func (gp *g) simWaitsForTurn() bool {
	return gp.sim.locking == simLocksDescriptor && gp.waitreason == waitReasonSyncMutexLock
}

// simLocksDescriptor stands in simGoroutine.locking for what is no mutex.
const simLocksDescriptor = -1

// simSetWriting is called when a goroutine that has locked the Mutex of an RWMutex begins to
// lock that for writing, and before it has unlocked it.
//
//go:linkname simSetWriting
func simSetWriting(mutex unsafe.Pointer, writes bool) {
	from, to := uint8(simLocked), uint8(simWrites)
	if !writes {
		from, to = to, from
	}
	gp := getg()
	if gp.sim.process == 0 || !simOn(gp.bubble) {
		if gp == simTried.g {
			simTriedUnlocks(mutex, from)
			simTried.mutexes.add(simMutex{mutex: mutex, how: to})
		}
		return
	}
	simAccesses(mutex, simIsReaders, simModeWrite)
	m := gp.sim.mutexes.find(mutex, from)
	if m == nil && !writes {
		_, m = simLockedElsewhere(mutex, from)
	}
	if m != nil {
		m.how = to
	}
}

// What a goroutine did with a mutex when it was killed. Package sync has a copy.
const (
	simHeld = iota
	simQueued
	simWoken
)

// These let others have a mutex of a killed goroutine. Packages internal/sync and sync set
// them.
//
//go:linkname simAbandonMutex
var simAbandonMutex func(mutex unsafe.Pointer, state int)

//go:linkname simAbandonRWMutex
var simAbandonRWMutex func(mutex unsafe.Pointer, writes bool, state int)

// simAbandoned is a mutex of a killed goroutine.
type simAbandoned struct {
	simMutex
	state int
	owner uint64 // ID of the goroutine
}

// simOutlives adds those mutexes of a goroutine that outlive its process: the test and
// other processes may use them, such as a lock of package crypto/rand. The variables of
// the process are in place.
func simOutlives(list []simAbandoned, gp *g) []simAbandoned {
	for i := 0; ; i++ {
		m := gp.sim.mutexes.at(i)
		if m == nil {
			return list
		}
		sema := (*uint32)(add(m.mutex, simOffsetOfSema))
		if m.mutex == nil || simVars.semaphore(sema) != sema {
			continue
		}
		state := simHeld
		if gp.simWaitsForMutex(i) {
			state = simQueued
			if readgstatus(gp)&^_Gscan == _Grunnable {
				state = simWoken
			}
		} else if i == gp.sim.locking && gp.sim.wokenFrom == simWaitsFor[m.how] {
			state = simWoken
		}
		if raceenabled && state == simHeld {
			racereleasemergeg(gp, add(m.mutex, simReleases[m.how]))
		}
		list = append(list, simAbandoned{*m, state, gp.sim.id})
	}
}

// simAbandonAll lets others have the mutexes of killed goroutines. None of them runs until
// that is done. Who waited for a mutex leaves it before who had it, or the mutex would be handed
// to somebody who is gone.
func simAbandonAll(list []simAbandoned) {
	// The order decides who wakes up first.
	for i := range list {
		for k := i; k > 0 && list[k].owner < list[k-1].owner; k-- {
			list[k], list[k-1] = list[k-1], list[k]
		}
	}
	mp := acquirem() // or handing over a mutex would yield
	for i := range list {
		if m := &list[i]; m.how != simLocked {
			simAbandonRWMutex(m.mutex, m.how == simWrites, m.state)
			m.state = simHeld // of its Mutex
		}
	}
	for _, state := range [...]int{simQueued, simWoken, simHeld} {
		for _, m := range list {
			if m.state == state && m.how != simReads {
				simAbandonMutex(m.mutex, state)
			}
		}
	}
	releasem(mp)
}

// For each way to lock a mutex: why a goroutine waits for it, where the semaphore is for
// which it does, and what the race detector takes for the mutex when it is unlocked.
var (
	simWaitsFor = [...]waitReason{waitReasonSyncMutexLock, waitReasonSyncRWMutexRLock, waitReasonSyncRWMutexLock}
	simWaitsAt  = [...]uintptr{simOffsetOfSema, 12, 8}
	simReleases = [...]uintptr{0, 8, 12}
)

const simOffsetOfSema = 4 // of a Mutex
