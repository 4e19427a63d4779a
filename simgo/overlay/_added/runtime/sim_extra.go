package runtime

import "unsafe"

// Extra points are the interleaving points that the stack of an operation does not reveal as entry points:
//
//   - The first operation of a function of the standard library that runs as a cleanup or as a goroutine, and
//     each operation there after a file operation. The code under test is not on the stack.
//   - The first operation with a new target, while the stack shows the same line of the code under test.
//     That line may have made a second call.
//   - The end of a goroutine, which shows only in a count or a list of all goroutines.
//   - The moment before Pool.Put.
//
// The programs of nodes have only the last kind.

// simExtraMark tells the name of an extra point from the name of an entry point in the same function.
const simExtraMark = 0x5bd1e995 << 12

// simVisitExtra is an extra point of the function at pc. inner is the operation in the standard library, or 0.
func simVisitExtra(gp *g, pc, inner uintptr) {
	b, p := &gp.bubble.sim, gp.bubble.simProcess(gp.sim.process)
	entries, _ := b.usesLibrary(p)
	if !entries && !b.countsLibrary {
		return
	}
	v := &gp.simLibraryVisits().extra
	v.nextInLibrary(gp, pc, simExtraBursts)
	v.name ^= simExtraMark
	if inner != 0 {
		v.at, v.inner = inner, true
	}
	if entries {
		simDecideInLibrary(gp, p, v)
	}
}

// simVisitUnseenCall is called for an operation at inner that is no entry point. The operation may still begin a call.
func simVisitUnseenCall(gp *g, call simCall, inner uintptr) {
	begins := gp.sim.beginsCall
	gp.sim.beginsCall = false
	switch {
	case call.from != 0 && (gp.sim.call.changesTarget(call) || begins):
		simVisitExtra(gp, simCodeAt(call.from).program, 0)
	case begins:
		simVisitExtra(gp, gp.simUnseenCaller(), inner)
	}
}

// changesTarget reports whether an operation is the first of its target, and remembers the target.
func (last *simCall) changesTarget(call simCall) bool {
	if call.target == 0 || call.target == last.target && call.targetFirst != last.targetFirst {
		return false
	}
	last.target, last.targetFirst = call.target, call.targetFirst
	return true
}

// simUnseenCaller returns the line for which a goroutine works while the code under test is not on its stack.
func (gp *g) simUnseenCaller() uintptr {
	if gp.sim.cleanup != 0 {
		return gp.sim.cleanup
	}
	return gp.gopc
}

// simBeginCleanup is called before package testing runs a cleanup. registered is the stack that has registered it.
//
//go:linkname simBeginCleanup
func simBeginCleanup(registered []uintptr) {
	gp := getg()
	if !simulated() || !gp.bubble.sim.counts {
		return
	}
	gp.sim.beginsCall = true
	for _, pc := range registered {
		if at := simCodeAt(pc).program; at > simNowhere {
			gp.sim.cleanup = at
			return
		}
	}
}

//go:linkname simEndCleanup
func simEndCleanup() {
	gp := getg()
	gp.sim.beginsCall, gp.sim.cleanup = false, 0
}

// simNoteStart is called for a goroutine that the go statement at pc has made.
func simNoteStart(newg, parent *g, pc uintptr) {
	if newg.sim.process == 0 || parent.sim.inSimulator != 0 || !simOn(newg.bubble) || !newg.bubble.sim.counts {
		return
	}
	if newg.sim.runsTest = simCodeAt(pc).inTesting; !newg.sim.runsTest { // a subtest only takes the place of its parent
		newg.sim.beginsCall, simExplored.concurrent = true, true
	}
}

// simBeforeExit is called by a goroutine that ends.
func simBeforeExit() {
	gp := simInProgram()
	if gp == nil || gp.sim.ended || gp.sim.revoked {
		return
	}
	if b := &gp.bubble.sim; (b.after || b.exits) && gp.bubble.simProcess(gp.sim.process).isTest() {
		gp.sim.exiting = true
		simVisitExtra(gp, gp.gopc, 0)
	}
}

// simBeforePut is called before the function at pc puts an object into a sync.Pool.
//
//go:linkname simBeforePut
func simBeforePut(pool unsafe.Pointer, pc uintptr) {
	if gp := simInProgram(); gp != nil && gp.bubble.sim.counts {
		if place, at := simPlaceAt(pc); place != 0 && place != simPlaceOfCaller {
			simIsAboutToAccess(pool, simIsOther)
			simVisitExtra(gp, at, 0)
		}
	}
}
