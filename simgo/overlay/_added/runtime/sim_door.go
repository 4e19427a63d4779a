package runtime

import "unsafe"

// This file and the others whose name begins with sim_ are added to package runtime by
// an overlay, for simulations of package github.com/hmdsefi/faultline/simgo. What they
// declare has the prefix sim.
//
// A simulation runs in a synctest bubble that is deterministic: see simBubble. Its
// simulator is ordinary Go code, on the main goroutine of the bubble. The goroutines of
// simulated programs belong to simulated processes, which have numbers from 1. What
// belongs to no process has the number 0.

// simDoor is how the simulator reaches the runtime. Package simgo has a copy of this
// type; simDoorVersion changes whenever a field does.
type simDoor struct {
	version uint64

	// A simulation.
	run    func(o *simOptions, f func())         // calls f in a deterministic bubble
	end    func()                                // f calls it last
	ready  func() bool                           // whether another goroutine is to run
	settle func()                                // returns when all other goroutines wait
	reseed func(o *simOptions)                   // draws what comes from now on as these say
	stats  func() (turns, digest, realIO uint64) // how often a goroutine got its turn, which ones, and how often one waited for the real world

	// The go statements of the goroutines that had the last turns, by the number of the turn
	// modulo their count.
	lastTurns func() *[64]uintptr

	// Processes.
	newProcess     func(stalls []simStall) (process uint32)
	enterProcess   func(process uint32, id uint64) // the calling goroutine belongs to it from now on, and has this identity
	currentProcess func() (process uint32)
	killProcess    func(process uint32) (goroutines uint64)
	enterSimulator func() // the calling goroutine works for the simulator: it does not stall, and the race detector does not look
	leaveSimulator func() // ends the last enterSimulator

	// What goes wrong.
	goroutines func(to []simGoroutineInfo, stacks bool) int // describes them, and returns how much room that takes
	interrupt  func()                                       // stops those in an endless loop; from outside of the simulation

	// Clocks, in nanoseconds.
	setClock     func(process uint32, monotonic, wall int64)
	nextTimer    func(process uint32) (monotonic int64) // when its first timer is due, 0 for none
	fireTimers   func(process uint32, monotonic int64)  // runs the timers that are due then
	setTestClock func(now int64)                        // of the goroutines of no process

	// Choices that were not the default.
	takeChoices func(to []simChoice) int // those made since the last call
	giveChoices func([]simChoice)        // those to make in a replay

	// Package variables.
	moduleData       func() uintptr                      // the address of runtime.firstmoduledata
	separate         func(programs, tests []simVariable) // gives each process its own
	packages         func() []string                     // those that have something to initialize, in order
	initPackage      func(i int)                         // initializes one, for the process that runs
	initDone         func()                              // they all are
	useTestVariables func()                              // puts those of the test in place
	mustRepeat       func() bool                         // whether processes have shared a variable that looked like a constant
	exchanges        func() (count, size, places uint64) // how often variables were exchanged, and how much

	// Set by the simulator. The first two end the simulated process and do not return.
	panicked func(v any) // a panic that nothing has recovered
	exited   func(code int)
	hostname func() string
}

const simDoorVersion = 9

// simOptions are those of one simulation.
type simOptions struct {
	seed   uint64
	replay bool                   // choices are given, not drawn
	stacks bool                   // choices are recorded with their stacks, which is slow
	odds   [simChoiceKinds]uint32 // how often a choice is not the default, of 65,536
}

// simgoDoor is where package simgo finds the door. Without the overlay it finds nil.
//
//go:linkname simgoDoor
var simgoDoor = &simDoor{
	version: simDoorVersion,

	run:    simRun,
	end:    simCountWaiting,
	ready:  func() bool { return getg().bubble.sim.waiting > 0 },
	settle: simSettle,
	reseed: func(o *simOptions) { getg().bubble.sim.draw(o) },
	stats: func() (turns, digest, realIO uint64) {
		b := &getg().bubble.sim
		return b.turns, b.digest, b.realIO
	},

	lastTurns: func() *[64]uintptr { return &getg().bubble.sim.lastTurns },

	newProcess:     simNewProcess,
	enterProcess:   simEnterProcess,
	currentProcess: func() uint32 { return getg().sim.process },
	killProcess:    simKill,
	enterSimulator: simEnterSimulator,
	leaveSimulator: simLeaveSimulator,

	goroutines: simGoroutines,
	interrupt:  simInterrupt,

	setClock:     simSetClock,
	nextTimer:    simNextTimer,
	fireTimers:   simFireTimers,
	setTestClock: func(now int64) { getg().bubble.now = now },

	takeChoices: func(to []simChoice) int { return getg().bubble.sim.takeChoices(to) },
	giveChoices: func(list []simChoice) { getg().bubble.sim.giveChoices(list) },

	moduleData:       func() uintptr { return uintptr(unsafe.Pointer(&firstmoduledata)) },
	separate:         func(programs, tests []simVariable) { simVars.separate(programs, tests) },
	packages:         simPackages,
	initPackage:      simInitPackage,
	initDone:         simInitDone,
	useTestVariables: simUseTestVariables,
	mustRepeat:       func() bool { return simVars.mustRepeat() },
	exchanges:        func() (count, size, places uint64) { return simVars.exchangeStats() },
}

// simRun calls f in a deterministic bubble.
func simRun(o *simOptions, f func()) {
	simStackSize = simStartingStack
	startingStackSize = max(startingStackSize, simStackSize)
	simFindLibrary()
	getg().sim.options = o
	simBeginGC()
	simVars.begin()
	synctestRun(f)
	simEndGC()
	simVars.end()
}

// simStackSize is the least size of the stack of a new goroutine, once there has been a
// simulation. Simulated system calls take more than real ones, and a stack that grows is
// copied.
var simStackSize uint32

const simStartingStack = 16 << 10
