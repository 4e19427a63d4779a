package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// This file and the others whose name begins with sim_ are added to package runtime by
// an overlay, for simulations of package github.com/hmdsefi/faultline/simgo. What they
// declare has the prefix sim.
//
// A simulation runs in a synctest bubble that is deterministic: see simBubble. Its
// simulator is ordinary Go code, on the main goroutine of the bubble. The goroutines of
// simulated programs belong to simulated processes, which have numbers from 1. What
// belongs to no process has the number 0.

// simgoDoor is where package simgo finds the door. Without the overlay it finds nil.
//
//go:linkname simgoDoor
var simgoDoor = &simTable{
	version: simTableVersion,

	run:    simRun,
	end:    simCountWaiting,
	ready:  func() bool { return getg().bubble.sim.anyWaits() },
	settle: simSettle,
	reseed: simRedraw,
	stats:  func() simStats { return getg().bubble.sim.simStats },

	actor:     simActor,
	self:      simSelf,
	lastTurns: func() *[64]simWho { return &getg().bubble.sim.lastTurns },

	newProcess:     simNewProcess,
	enterProcess:   simEnterProcess,
	markTest:       simMarkTest,
	currentProcess: func() uint32 { return getg().sim.process },
	killProcess:    simKill,
	inCallback:     simInCallback,
	enterSimulator: simEnterSimulator,
	leaveSimulator: simLeaveSimulator,
	killStrays:     simKillStrays,
	beginTry:       simBeginTry,
	endTry:         simEndTry,

	goroutines: simGoroutines,
	step:       func() uint64 { return atomic.Load64(&simSteps.current) },
	interrupt:  simInterrupt,
	findLeaks:  simFindLeaks,
	timers:     simCountTimers,
	checkC:     func(pc uintptr) { simCheckC(pc) },

	takeActive:   simTakeActive,
	nextTimer:    simNextTimer,
	fireTimers:   simFireTimers,
	setTestClock: simSetTestClock,
	bubbleTime:   simGroupTime,

	takeChoices:  func() []simChoice { return getg().bubble.sim.takeChoices() },
	giveChoices:  func(list []simChoice) { getg().bubble.sim.giveChoices(list) },
	alternatives: simAlternatives,
	nextEvent:    func(at int64) { simRecorded.noteEvent(at) },
	recording:    func() *simRecording { return &simRecorded.simRecording },

	moduleData:       func() uintptr { return uintptr(unsafe.Pointer(&firstmoduledata)) },
	separate:         func(programs, tests []simVariable) { simVars.separate(programs, tests) },
	packages:         simPackages,
	initPackage:      simInitPackage,
	initDone:         simInitDone,
	beginMain:        simBeginMain,
	copyVariables:    simCopyVariables,
	useTestVariables: simUseTestVariables,
}

// simRun calls f in a deterministic bubble.
func simRun(o *simRunOptions, f func()) {
	simStackSize = simStartingStack
	startingStackSize = max(startingStackSize, simStackSize)
	simFindLibrary()
	getg().sim.options = o
	simBeginMemos()
	simBeginGC()
	simVars.begin()
	synctestRun(f)
	simRecorded.stop(false)
	simEndGC()
	simVars.end()
}

// simStackSize is the least size of the stack of a new goroutine, once there has been a
// simulation. Simulated system calls take more than real ones, and a stack that grows is
// copied.
var simStackSize uint32

const simStartingStack = 16 << 10
