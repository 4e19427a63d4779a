package simgo

import _ "unsafe" // for go:linkname

// door leads to the simulated runtime. It is nil in a binary that was built without the
// overlay of package simgo/overlay.
//
//go:linkname door runtime.simgoDoor
var door *runtimeDoor //faultline:allow package-var there is one runtime in a process

// setEnvironment sets the environment variables of the calling process.
//
//go:linkname setEnvironment syscall.simSetEnvironment
var setEnvironment func(list []string)

// silentTest says that nothing is kept of what programs log with a testing.T.
//
//go:linkname silentTest testing.simSilent
var silentTest bool //faultline:allow package-var there is one run with programs at a time

// doorVersion is the version of the door that this package knows. It changes whenever a
// field of runtimeDoor does.
const doorVersion = 9

// runtimeDoor is a copy of simDoor in simgo/overlay, which says what each function does.
type runtimeDoor struct {
	version uint64

	run    func(o *runOptions, f func())
	end    func()
	ready  func() bool
	settle func()
	reseed func(o *runOptions)
	stats  func() (turns, digest, realIO uint64)

	lastTurns func() *[64]uintptr

	newProcess     func(stalls []stall) (process uint32)
	enterProcess   func(process uint32, id uint64)
	currentProcess func() (process uint32)
	killProcess    func(process uint32) (goroutines uint64)
	enterSimulator func()
	leaveSimulator func()

	goroutines func(to []goroutineInfo, stacks bool) int
	interrupt  func()

	setClock     func(process uint32, monotonic, wall int64)
	nextTimer    func(process uint32) (monotonic int64)
	fireTimers   func(process uint32, monotonic int64)
	setTestClock func(now int64)

	takeChoices func(to []choice) int
	giveChoices func([]choice)

	moduleData       func() uintptr
	separate         func(programs, tests []variable)
	packages         func() []string
	initPackage      func(i int)
	initDone         func()
	useTestVariables func()
	mustRepeat       func() bool
	_                func() (count, size, places uint64) // exchanges

	panicked func(v any)
	exited   func(code int)
	hostname func() string
}

// runOptions are those of one simulation.
type runOptions struct {
	seed   uint64
	replay bool                // choices are given, not drawn
	stacks bool                // choices are recorded with their stacks, which is slow
	odds   [choiceKinds]uint32 // how often a choice is not the default, of 65,536
}
