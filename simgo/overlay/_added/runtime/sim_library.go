package runtime

import (
	"internal/stringslite"
	"unsafe"
)

// Goroutines also interleave where the standard library works for the code under test.
//
//   - An entry point is the first synchronizing operation or system call within a call from the code under test.
//     So a check can be overtaken before its action, whichever function of the library takes that action.
//     The operation after a file operation that has taken no time is an entry point too.
//   - An inner point is a later operation. Most packages have none: they fill caches once in a real
//     process, so two runs of a seed would not pass the same points. Only random schedules use inner points.
//   - An extra point is in neither group. sim_extra.go lists them.
//
// These points cost no work, and the visits of each group are counted apart. So a schedule that was recorded
// without them keeps its meaning.

// simRole says what the operations of a trusted function are to the search.
type simRole uint8

const (
	simRoleEntry     simRole = iota // an entry point, if it is the first operation of its call
	simRoleState                    // the same, in a package whose state a program can observe
	simRoleInner                    // like simRoleState, and its other operations are inner points
	simRoleSimulator                // no point; a call of the simulator has none at all
	simRoleLazy                     // no point, and what it loads does not matter; it makes something on first use
	simRoleOnce                     // it runs the function of a sync.Once; no point within that, because it may run once in a real process
	simRoleSilent                   // no point, and no order of these operations differs from another
)

// simRoleOf returns the role of a trusted function outside of packages runtime and sync.
func simRoleOf(file, function string) simRole {
	if stringslite.HasPrefix(function, simSimulatorPath) {
		return simRoleSimulator
	}
	file = stringslite.TrimPrefix(file, simLibrary)
	switch dir, name := file[:max(simLastIndex(file, '/'), 0)], simDeclared(function); {
	case dir == "internal/godebug", dir == "testing" && name == "Helper":
		return simRoleSilent
	case dir == "context" && name == "Done":
		return simRoleLazy
	case dir == "context", dir == "io", dir == "net/http", dir == "database/sql", file == "net/pipe.go":
		return simRoleInner // they have no caches, or each process has its own
	case dir == "net/http/internal/http2":
		return simRoleInner // processes share its variables, but each has its own objects in the pools there
	case dir == "expvar", dir == "log", dir == "log/slog", dir == "math/rand", dir == "net", dir == "os":
		return simRoleState
	case dir == "syscall", dir == "testing", dir == "time":
		return simRoleState
	}
	return simRoleEntry
}

// hasState reports whether the functions with this role keep state that a program can observe.
func (r simRole) hasState() bool { return r == simRoleState || r == simRoleInner }

// simLibraryVisits is what a goroutine has done in the standard library.
type simLibraryVisits struct {
	entries, inner, extra simVisits
	served, pooled        simVisits // see simAfterHandler and simBeforeLibraryPool
	mapWrite              uintptr   // see simNoteMapWrite
}

// simCall is a call from the code under test into the standard library.
type simCall struct {
	from    uintptr // its return address
	callee  uint32  // the entry of the function that was called
	first   uint32  // a hash of the stack of its first operation
	visited bool    // it began with an ordinary visit, as sync.Map.Load does

	// The target is the outermost function that keeps state. In fmt.Sprint(v) it can be the String method of v.
	target      uint32 // its name, or 0
	targetFirst uint32 // a hash of the stack of its first operation
}

// simFrame is what a frame pointer points at.
type simFrame struct {
	caller *simFrame
	pc     uintptr
}

// simDeepestCall is how many frames of the standard library are searched for the code under test.
const simDeepestCall = 64

// simFindCall returns the call from the code under test that the running operation belongs to. Its return
// address is 0 if there is none. inner is the innermost return address outside of packages runtime and sync,
// or 0 if the operation is no point of any kind.
func simFindCall() (call simCall, inner uintptr) {
	var (
		callee       uint32 // the entry of the outermost function so far that is outside of those packages
		isSimulators bool   // that function is the simulator's
		target       uint32 // the outermost so far that keeps state
		hasTarget    bool
		first        uint32
	)
	f := (*simFrame)(unsafe.Pointer(getfp()))
	for range simDeepestCall {
		if !simIsOnStack(unsafe.Pointer(f)) {
			break
		}
		s := simSiteAt(f.pc)
		if s.role == simRoleOnce {
			return simCall{}, 0
		}
		if inner == 0 && s.place != simPlaceOfCaller {
			if s.role == simRoleLazy || s.role == simRoleSilent {
				return simCall{}, 0
			}
			inner = f.pc
		}
		if s.role.hasState() {
			target, hasTarget = s.target, true
		}
		if s.program {
			if s.role == simRoleSimulator || isSimulators {
				return simCall{}, 0
			}
			call = simCall{from: f.pc, callee: callee, first: first}
			if hasTarget {
				call.target, call.targetFirst = target, first
			}
			return call, inner
		}
		if s.place != simPlaceOfCaller {
			callee, isSimulators = s.entry, s.role == simRoleSimulator
		}
		first = first*0x9e3779b1 + uint32(f.pc)
		f = f.caller
	}
	return simCall{}, inner
}

// begins reports whether an operation is the first of its call, and remembers the call. No hook sees a
// call begin. But a loop that repeats a call comes by the same first operation again.
func (last *simCall) begins(call simCall) bool {
	if last.from == call.from && (last.visited || last.callee == call.callee && last.first != call.first) {
		return false
	}
	*last = call
	return true
}

// usesLibrary returns which points of the standard library a process has in this run.
func (b *simBubble) usesLibrary(p *simProcess) (entries, inner bool) {
	if b.replay {
		return b.countsLibrary, b.countsLibrary && !b.explores
	}
	level := b.library
	if level != 0 && p.isTest() { // a test spends less of its time in the library than a server
		level++
	}
	return level >= simLibraryEntries, level >= simLibraryInner
}

// simInLibraryCall is called before the standard library synchronizes or makes a system call. gp is the result of simInProgram.
//
//go:nosplit
func simInLibraryCall(gp *g) {
	if gp != nil && gp.bubble.sim.counts {
		simVisitLibrary(gp)
	}
}

// simBeforeLibrary is simInLibraryCall for operations that have no other hook.
//
//go:linkname simBeforeLibrary
func simBeforeLibrary() { simInLibraryCall(simInProgram()) }

func simVisitLibrary(gp *g) {
	b, p := &gp.bubble.sim, gp.bubble.simProcess(gp.sim.process)
	entries, inner := b.usesLibrary(p)
	if !entries && !b.countsLibrary {
		return
	}
	call, at := simFindCall()
	if at == 0 {
		return
	}
	if call.from != 0 && gp.sim.call.begins(call) {
		gp.sim.beginsCall = false
		v := &gp.simLibraryVisits().entries
		if v.nextInLibrary(gp, simCodeAt(call.from).program, simEntryBursts); entries {
			simDecideInLibrary(gp, p, v)
		}
		return
	}
	if p.isTest() {
		simVisitUnseenCall(gp, call, at)
	}
	switch {
	case simSiteAt(at).role != simRoleInner:
	case b.explores:
		simExplored.skipInnerPoint(gp, call)
	case inner || b.countsLibrary:
		v := &gp.simLibraryVisits().inner
		if v.nextInLibrary(gp, at, simInnerBursts); inner {
			simDecideInLibrary(gp, p, v)
		}
	}
}

func (gp *g) simLibraryVisits() *simLibraryVisits {
	if gp.sim.library == nil {
		gp.sim.library = new(simLibraryVisits)
	}
	return gp.sim.library
}

// nextInLibrary is next for a point of the standard library. Its name has the mark of such points.
func (v *simVisits) nextInLibrary(gp *g, pc uintptr, bursts uint32) {
	v.next(gp, pc, bursts)
	v.name |= simLibraryMark
	v.at, v.inner = pc, bursts == simInnerBursts
}

func simDecideInLibrary(gp *g, p *simProcess, v *simVisits) {
	simDecideVisit(gp, p, v, v.name>>4, false)
	gp.sim.hooks = 1 // the operation follows
}

// simAfterSend is the inner point after a write to a socket or a pipe. A stall is likely here, because it
// lets the peer answer while the writer is not done.
//
//go:linkname simAfterSend
func simAfterSend(pc uintptr) {
	gp := simInProgram()
	if gp == nil || !gp.bubble.sim.counts || gp.bubble.sim.explores {
		return
	}
	b, p := &gp.bubble.sim, gp.bubble.simProcess(gp.sim.process)
	if _, inner := b.usesLibrary(p); inner || b.countsLibrary {
		v := &gp.simLibraryVisits().inner
		if v.nextInLibrary(gp, pc, simInnerBursts); inner {
			v.sent = true
			simDecideInLibrary(gp, p, v)
			v.sent = false
		}
	}
}

// simAroundPool is called before the function at pc takes an object from a sync.Pool, and after it has put
// one there. The standard library does not show which of its own objects it gets.
//
//go:linkname simAroundPool
func simAroundPool(pool unsafe.Pointer, pc uintptr, put bool) {
	if !simulated() {
		return
	}
	if place, _ := simPlaceAt(pc); place == 0 {
		if raceenabled && !put {
			simBeforeLibraryPool()
		}
		return
	}
	if !put {
		simMayPoll()
	}
	if put {
		simAccesses(pool, simIsOther, simModeWrite)
	}
	simBeforeLibrary()
	if put {
		return
	}
	simAccesses(pool, simIsOther, simModeWrite)
	if gp := getg(); gp.simCanYield() && gp.bubble.simProcess(gp.sim.process).isTest() {
		simChoosePoolOrder(gp, pool)
	}
}

// simBeforeSemaphore is called before the function at pc uses a semaphore of the runtime. The code under test
// can reach those with go:linkname.
func simBeforeSemaphore(sema *uint32, pc uintptr) {
	if simulated() && !simSiteAt(pc).trusted {
		simBeforeLibrary()
		simAccesses(unsafe.Pointer(sema), simIsOther, simModeWrite)
	}
}

// Package simgo/internal/linux finds the next three functions here.

// simBeforeSyscall is called before each system call. prints says that it writes to the standard output or error.
//
//go:linkname simBeforeSyscall
var simBeforeSyscall = func(prints bool) {
	if gp := getg(); gp.simCanYield() {
		simSpendInLibrary(gp, simCostOfSyscall)
		if !prints {
			simNoteDraw(simDrewIO, simDrewIO)
		}
	}
}

// simSkipsWait is called in place of a wait that takes no time. The next operation of the calling goroutine is a
// point, although its call goes on. The clock shows another time, because tests measure how long I/O takes.
//
//go:linkname simSkipsWait
var simSkipsWait = func() {
	gp := getg()
	gp.sim.call, gp.sim.beginsCall = simCall{}, true
	if p := gp.bubble.simProcess(gp.sim.process); !p.ticks {
		p.ahead++
	}
}

// simHidesOrders is called when the simulator begins to decide an order that a systematic search should vary.
//
//go:linkname simHidesOrders
var simHidesOrders = func() {
	simExplored.partial = true
	simRecorded.stop(true)
}
