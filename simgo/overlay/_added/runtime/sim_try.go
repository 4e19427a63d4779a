package runtime

import "unsafe"

// A callback cannot wait for a mutex of a program, because no program runs until the callback has returned. So the
// simulator tries such a callback, and ends it early if it meets that mutex.

// simTried is the callback that the simulator is trying.
var simTried struct {
	g       *g // nil if there is none
	mutexes simMutexes
}

// simBeginTry makes the calling goroutine give up at a mutex of a program.
func simBeginTry() { simTried.g = getg() }

// simEndTry ends that. A callback that has given up may have left mutexes locked, and those are unlocked.
func simEndTry(hasGivenUp bool) {
	var left []simAbandoned
	for i := 0; hasGivenUp && simTried.mutexes.at(i) != nil; i++ {
		m := simTried.mutexes.at(i)
		if m.mutex == nil {
			continue
		}
		if raceenabled {
			racereleasemerge(add(m.mutex, simReleases[m.how]))
		}
		left = append(left, simAbandoned{simMutex: *m, state: simHeld})
	}
	simTried.g, simTried.mutexes = nil, simMutexes{}
	if len(left) > 0 {
		simAbandonAll(left)
	}
}

// simTriedLocks is called before the tried callback locks a mutex.
func simTriedLocks(mutex unsafe.Pointer, how uint8) {
	if state := *(*int32)(mutex); state&(simMutexLocked|simMutexStarving) != 0 {
		simMayGiveUp(mutex)
	}
	simTried.mutexes.add(simMutex{mutex: mutex, how: how})
}

// simTriedUnlocks is called before the tried callback unlocks a mutex.
func simTriedUnlocks(mutex unsafe.Pointer, how uint8) {
	if m := simTried.mutexes.find(mutex, how); m != nil {
		m.mutex = nil
	}
}

// simMayGiveUp is called before a goroutine waits for a mutex. It does not return if that is the tried callback,
// and a program has the mutex or is next in line for it.
//
//go:linkname simMayGiveUp
func simMayGiveUp(mutex unsafe.Pointer) {
	me := getg()
	if me != simTried.g {
		return
	}
	isUsed := false
	for _, p := range me.bubble.sim.processes {
		isUsed = isUsed || p != nil && p.uses(mutex)
	}
	if isUsed {
		simgoDoor.giveUp()
	}
}

// uses reports whether a goroutine of the process has locked a mutex, or waits for it.
func (p *simProcess) uses(mutex unsafe.Pointer) bool {
	for gp := range p.goroutines {
		if gp.sim.locks > 0 && gp.sim.mutexes.has(mutex) {
			return true
		}
	}
	return p.left.has(mutex)
}

// has reports whether a mutex is among these, however it is locked.
func (l *simMutexes) has(mutex unsafe.Pointer) bool {
	return l.find(mutex, simLocked) != nil || l.find(mutex, simReads) != nil || l.find(mutex, simWrites) != nil
}
