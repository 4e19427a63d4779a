package runtime

import (
	"internal/stringslite"
	"unsafe"
)

// A call belongs to the user's lines that have made it. Libraries such as net/http and gRPC do their I/O on
// goroutines of their own, whose stacks have no such line. So a goroutine hands its callers to each goroutine that it
// starts, or that it wakes through a channel or a Cond.
//
// The line that starts a library, such as a call of Serve, is handed on in the same way, and for the rest of the run. It has
// made none of the library's calls. So the callers also say whether their line has started a goroutine.

// simCallers has the distinct return addresses in the user's code, innermost first. Package simgo has a copy.
type simCallers = [12]uintptr

// simFollowsCallers turns this on for a run. It changes nothing that a program can see.
//
//go:linkname simFollowsCallers
var simFollowsCallers bool

// simOwner says whose code a function is.
type simOwner uint8

const (
	simOwnerClock      simOwner = iota // packages runtime and time
	simOwnerLibrary                    // the rest of the standard library, and the simulator
	simOwnerDependency                 // another module
	simOwnerAdapter                    // a Read or Write method of the user, such as in a wrapper of net.Conn
	simOwnerUser
)

func simOwnerOf(file, function string) simOwner {
	_, trusted := simWrittenBy(file, function)
	switch {
	case stringslite.HasPrefix(function, "runtime."), stringslite.HasPrefix(function, "time."):
		return simOwnerClock
	case trusted && !stringslite.HasSuffix(file, "_test.go"):
		return simOwnerLibrary
	case stringslite.HasSuffix(file, "_cgo_gotypes.go"): // cgo's wrappers, whose path does not tell their module
		return simOwnerDependency
	case stringslite.Index(file, "@v") >= 0, stringslite.Index(file, "/vendor/") >= 0:
		return simOwnerDependency
	case stringslite.HasSuffix(function, ".Write"), stringslite.HasSuffix(function, ".Read"):
		return simOwnerAdapter
	}
	return simOwnerUser
}

// simOwnCallers returns the user's frames on the stack. Adapters alone do not count, because all calls pass
// through them. route is a hash of the frames from the user's innermost line to here.
func simOwnCallers() (callers simCallers, route uint64) {
	n, found := 0, false
frames:
	for f := (*simFrame)(unsafe.Pointer(getfp())); simIsOnStack(unsafe.Pointer(f)) && n < len(callers); f = f.caller {
		if !found {
			route = (route ^ uint64(f.pc)) * simDigestFactor
		}
		s := simSiteAt(f.pc)
		if s.owner < simOwnerAdapter {
			continue
		}
		for _, pc := range callers[:n] {
			if pc == f.pc {
				continue frames
			}
		}
		callers[n], found = f.pc, found || s.owner == simOwnerUser
		n++
	}
	if !found {
		return simCallers{}, route
	}
	return callers, route
}

// simNoteCallers returns the callers that the running goroutine works for. If its stack has lines of the user, it
// works for those from now on.
func simNoteCallers() simCallers { return simNote(false) }

// simNoteGoStatement is simNoteCallers for a goroutine that starts another one.
func simNoteGoStatement() simCallers { return simNote(true) }

func simNote(startsGoroutine bool) simCallers {
	if !simFollowsCallers || !simAsksSystem() {
		return simCallers{}
	}
	gp := getg()
	if gp != gp.m.curg { // a timer fires
		return simCallers{}
	}
	if own, _ := simOwnCallers(); own[0] != 0 {
		gp.sim.callers, gp.sim.lastOwn = own, own
		gp.sim.worksForStart, gp.sim.goLine = startsGoroutine || own[0] == gp.sim.goLine, 0
		if gp.sim.worksForStart {
			gp.sim.goLine = own[0]
		}
	}
	return gp.sim.callers
}

// simUsersLine returns the innermost of the callers that the running goroutine works for, or 0.
func simUsersLine() uintptr {
	if own, _ := simOwnCallers(); own[0] != 0 {
		return own[0]
	}
	return getg().sim.callers[0]
}

// simJob says on whose behalf a message is written. Package net/http and its HTTP/2 have copies.
type simJob struct {
	callers   simCallers
	goroutine simWho
	task      uint32
	isOfStart bool
}

// simNewJob returns the job of a message that the running goroutine has made.
//
//go:linkname simNewJob
func simNewJob() simJob {
	gp := getg()
	gp.sim.goLine = 0 // this line makes a message, even if it has also started the goroutines of a connection
	callers := simNoteCallers()
	return simJob{callers, gp.simWho(), gp.sim.task, gp.sim.worksForStart}
}

// simWorkFor makes the running goroutine work for the author of a job.
//
//go:linkname simWorkFor
func simWorkFor(job simJob) {
	gp := getg()
	gp.sim.callers, gp.sim.actsFor, gp.sim.task = job.callers, job.goroutine, job.task
	gp.sim.worksForStart = job.isOfStart
}

// simEndHandler is called when an HTTP handler has returned. If it has not responded, its response belongs to the line at
// which it was last seen, or else to the line that has started the server. The goroutine's callers may be those of an earlier
// request, or of a goroutine that has woken it.
//
//go:linkname simEndHandler
func simEndHandler(hasResponded bool) {
	gp := getg()
	if !hasResponded {
		gp.sim.callers, gp.sim.worksForStart = gp.sim.lastOwn, gp.sim.lastOwn == gp.sim.startedFor
	}
	gp.sim.lastOwn = gp.sim.startedFor
}

// simRequestLine returns the line of the program that is making an HTTP request, or 0.
//
//go:linkname simRequestLine
func simRequestLine() uintptr {
	if !simAsksSystem() {
		return 0
	}
	return simProgramCaller()
}

// simReadFor notes that the running goroutine reads the response to the request of a line.
//
//go:linkname simReadFor
func simReadFor(line uintptr) { getg().sim.request = line }

func (gp *g) simWho() simWho { return simWho{gp.gopc, gp.sim.ordinal} }

// simActor returns the running goroutine if its stack has lines of the user, or else the author of its job. Any other
// goroutine may write for several goroutines at once, as in gRPC, so the result is then zero.
func simActor() simWho {
	if own, _ := simOwnCallers(); own[0] != 0 {
		return getg().simWho()
	}
	return getg().sim.actsFor
}

// simHandOver is called when the running goroutine wakes another goroutine. Unlocking a mutex hands over no work.
func simHandOver(to *g) {
	switch simPlainReason(to.waitreason) {
	case waitReasonChanReceive, waitReasonSelect, waitReasonSyncCondWait:
		if callers := simNoteCallers(); callers[0] != 0 {
			to.sim.callers, to.sim.worksForStart = callers, getg().sim.worksForStart
		}
	}
}

// Package simgo finds the following functions here.

// simCallersHook returns the user's frames on the stack, and where the goroutine keeps the callers that it works for.
//
//go:linkname simCallersHook
var simCallersHook = func() (own simCallers, route uint64, worksFor *simCallers) {
	if own, route = simOwnCallers(); own[0] != 0 {
		getg().sim.lastOwn = own
	}
	return own, route, &getg().sim.callers
}

// simPositionHook returns the callers that the running goroutine works for, and changes nothing. isOwn says that they are on
// its stack. isStart says that their line has started a goroutine.
//
//go:linkname simPositionHook
var simPositionHook = func() (callers simCallers, route uint64, isOwn, isStart bool) {
	gp := getg()
	if callers, route = simOwnCallers(); callers[0] != 0 {
		return callers, route, true, callers[0] == gp.sim.goLine
	}
	return gp.sim.callers, route, false, gp.sim.callers[0] != 0 && gp.sim.worksForStart
}

// simFunctionHook returns the declared name of a frame's function, its first line, and whether it is the user's.
//
//go:linkname simFunctionHook
var simFunctionHook = func(f Frame) (name string, line int, isUsers bool) {
	return simDeclared(f.Function), f.startLine, simOwnerOf(f.File, f.Function) >= simOwnerAdapter
}
