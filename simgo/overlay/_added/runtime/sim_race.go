package runtime

import (
	"internal/runtime/sys"
	_ "unsafe" // for linkname
)

// For the race detector the simulator is a thread of its own. A goroutine that calls it
// changes to that thread, which learns what its callers have done and tells nobody. So
// the simulator never orders what two goroutines do, and no race is hidden. What it
// reads and writes itself is not looked at.

// simEnterSimulator begins a call into the simulator. Calls may be nested.
func simEnterSimulator() {
	if simAsksSystem() {
		simBeforeOutside()
	}
	simEnterUnseen()
}

// simEnterUnseen is simEnterSimulator without an interleaving point.
func simEnterUnseen() {
	gp := getg()
	gp.sim.inSimulator++
	if bubble, ok := gp.simChangesThread(); ok && gp.sim.inSimulator == 1 {
		racereleasemergeg(gp, bubble.raceaddr())
		gp.sim.raceContext, gp.racectx = gp.racectx, bubble.main.racectx
		raceacquireg(gp, bubble.raceaddr())
	}
}

// simLeaveSimulator ends a call into the simulator.
func simLeaveSimulator() {
	gp := getg()
	gp.sim.inSimulator--
	gp.sim.hooks++
	if _, ok := gp.simChangesThread(); ok && gp.sim.inSimulator == 0 {
		gp.racectx = gp.sim.raceContext
	}
}

// simEndCalls ends the calls into the simulator that a goroutine is in when it ends. The race
// detector would take the simulator's thread away with it.
func simEndCalls() {
	if gp := getg(); gp.sim.inSimulator > 0 {
		gp.sim.inSimulator = 1
		simLeaveSimulator()
	}
}

// simChangesThread reports whether a goroutine changes to the simulator's thread when
// it calls it.
func (gp *g) simChangesThread() (bubble *synctestBubble, ok bool) {
	return gp.bubble, raceenabled && gp.bubble != nil && gp != gp.bubble.main && gp.sim.process != 0
}

// simCallsSimulator reports whether a program's goroutine is on the simulator's thread. That thread knows what all goroutines
// have done. So it must release nothing that a program acquires, such as an object of a sync.Pool.
//
//go:linkname simCallsSimulator
func simCallsSimulator() bool {
	_, changes := getg().simChangesThread()
	return changes && getg().sim.inSimulator != 0
}

// simIsSimulator is like simCallsSimulator, and also holds for the simulator's own goroutine.
//
//go:linkname simIsSimulator
func simIsSimulator() bool {
	gp := getg()
	return simOn(gp.bubble) && gp == gp.bubble.main || simCallsSimulator()
}

// simHasDetectorPoints reports whether a goroutine can stall at the points below. They come before operations that order
// goroutines only for the race detector. Only a replay can stall there, so a seed means the same without the detector.
func (gp *g) simHasDetectorPoints() bool {
	if !raceenabled || !gp.simCanYield() {
		return false
	}
	b := &gp.bubble.sim
	return b.replay && b.countsLibrary && !b.explores
}

// simAfterHandler is the point after an HTTP handler. The answer orders the handler before all later requests. So the
// handler's last accesses can race only if it is held up here.
//
//go:linkname simAfterHandler
func simAfterHandler() {
	if gp := getg(); gp.simHasDetectorPoints() {
		v := &gp.simLibraryVisits().served
		v.nextInLibrary(gp, sys.GetCallerPC(), simServedBursts)
		v.inner = true
		simDecideInLibrary(gp, gp.bubble.simProcess(gp.sim.process), v)
	}
}

// simBeforeLibraryPool is the point before the standard library takes an object from a pool of its own, as fmt.Sprintf does.
// The object orders its user before the next goroutine that gets it, which hides the accesses before the call.
//
//go:noinline
func simBeforeLibraryPool() {
	gp := getg()
	if !gp.simHasDetectorPoints() {
		return
	}
	p := gp.bubble.simProcess(gp.sim.process)
	if p.isTest() {
		return
	}
	call, _ := simFindCall()
	if call.from == 0 || call.from == gp.sim.call.from { // that call has had its entry point
		return
	}
	v, at := &gp.simLibraryVisits().pooled, simCodeAt(call.from).program
	if v.at == at && v.since == gp.sim.activity.since { // a call can take many objects
		return
	}
	// The visit is not named after the program's function, because the entry points have those names.
	v.nextInLibrary(gp, sys.GetCallerPC(), simPooledBursts)
	v.at = at
	simDecideVisit(gp, p, v, v.name>>4, false)
}

// simNoteMapWrite is called when the function at pc assigns to a map. Only a stall at the goroutine's next visit keeps that
// write unordered. So simListVisit tells that visit from other visits to the same lines.
func simNoteMapWrite(pc uintptr) {
	if gp := getg(); simListsVisits && gp.simCanYield() && simSiteAt(pc).owner == simOwnerUser {
		gp.simLibraryVisits().mapWrite = pc
	}
}
