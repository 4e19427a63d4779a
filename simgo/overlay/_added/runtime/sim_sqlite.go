package runtime

import "unsafe"

// Package simgo/internal/sqlite takes the place of cgocall for one driver. This file has what that package needs
// from the runtime.

// simSQLiteEntries is set by the C half of that package.
//
//go:cgo_export_static runtime.simSQLiteEntries
//go:linkname simSQLiteEntries
var simSQLiteEntries unsafe.Pointer

// simRunC calls a C function that neither waits nor calls Go, so the goroutine keeps its processor. To the race
// detector it is a call of cgocall.
//
//go:linkname simRunC
func simRunC(fn, arg unsafe.Pointer) {
	inProgram := simAsksSystem()
	if inProgram {
		getg().sim.hooks++
		simRecorded.turnAside()
		simAccesses(unsafe.Pointer(&simSimulator), simIsOther, simModeWrite)
	}
	if raceenabled && inProgram {
		racereleasemerge(unsafe.Pointer(&racecgosync))
		raceacquire(unsafe.Pointer(&racecgosync))
	}
	asmcgocall(fn, arg)
}

// simVisitBeforeC is the entry point of a C function. Unless the point is searched, only a replay can switch there.
//
//go:linkname simVisitBeforeC
func simVisitBeforeC(searched bool) {
	gp := simInProgram()
	if gp == nil || !gp.bubble.sim.counts {
		return
	}
	b, p := &gp.bubble.sim, gp.bubble.simProcess(gp.sim.process)
	entries, _ := b.usesLibrary(p)
	if !entries && !b.countsLibrary {
		return
	}
	gp.sim.call, gp.sim.beginsCall = simCall{}, false
	v := &gp.simLibraryVisits().entries
	v.nextInLibrary(gp, simProgramCaller(), simEntryBursts)
	if entries && (searched || b.replay && !b.explores) {
		simDecideInLibrary(gp, p, v)
	}
}

// simVisitInC is an extra point within a C function.
//
//go:linkname simVisitInC
func simVisitInC() {
	if gp := simInProgram(); gp != nil && gp.bubble.sim.counts {
		simVisitExtra(gp, simProgramCaller(), 0)
	}
}

// simSpendInC charges a goroutine for a computation. Its naps grow only after some seconds, because a long
// statement is more likely work than a wait.
//
//go:linkname simSpendInC
func simSpendInC(cost int64) {
	const longestWork = 5e9
	gp := getg()
	if a := &gp.sim.activity; a.spent < longestWork {
		a.napped = min(a.napped, simNapGrowth*simNap)
	}
	simSpend(gp, cost, 0)
}

//go:linkname simReadsClockInC
func simReadsClockInC() { simReadsClock(simProgramCaller()) }

//go:linkname simDrawsInC
func simDrawsInC() { simNoteValue(simDrewNumbers) }

//go:linkname simOrdinal
func simOrdinal() uint32 { return getg().sim.ordinal }
