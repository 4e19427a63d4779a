package runtime

import _ "unsafe" // for linkname

// simGoroutine is what a simulation knows of a goroutine.
//
// Every choice and every random number is a function of the seed, of the identity of
// the goroutine that makes it, and of how many it has made. The identity comes from the
// goroutine that started it, and so on. So what one goroutine does changes nothing for
// the others.
type simGoroutine struct {
	process         uint32
	inSimulator     int32 // calls into the simulator that it is in
	id              uint64
	ordinal         uint32   // in its process, from 1; only reports use it
	before, after   guintptr // in the list of its process
	locks           uint32   // mutexes that it holds
	locking         int      // the one in mutexes that it has tried to lock last
	activity        simActivity
	stalls          simStalls
	visits          simVisits
	library         *simLibraryVisits        // nil until the first; see sim_library.go
	call            simCall                  // its latest into the standard library
	beginsCall      bool                     // its next operation there is a point, whatever its stack is; see sim_extra.go
	cleanup         uintptr                  // where the code under test has registered the cleanup that it runs, or 0
	runsTest        bool                     // package testing has started it
	startsProgram   bool                     // it has made a process, and its next go statement starts that process
	becomesProgram  bool                     // it is the goroutine of such a go statement
	showsLoop       bool                     // see simShowLoop
	exiting         bool                     // its function has returned
	lastPlace       int32                    // the number, from 1, of the latest place at which a stall would have held it up, or 0
	streak          simStreak                // see sim_busy.go
	firedBy         uintptr                  // the timer that has started it, while that can be undone; see sim_timer.go
	revoked         bool                     // that was undone, so it does nothing
	wokenBy         int32                    // the number, from 1, of the recorded step that has let it go on, or 0; see sim_record.go
	metIn, lastStep int32                    // likewise, the step in which its latest partner on a channel has arrived, and its own latest step
	wants           uintptr                  // the mutex that it locks after its current visit, if it need not be tried before it is free
	unlocks         bool                     // its current visit is that of an unlock, and needs no decision
	priority        uint32                   // see sim_random_search.go; 0 until it is drawn
	pending         uintptr                  // the object of the operation before which it was preempted, or 0
	pendingRead     bool                     // that operation only reads
	hooks           uint32                   // operations that the runtime has seen begin since the last choice, see sim_explore.go
	mutexes         simMutexes               // that it holds or waits for
	span            uint64                   // of virtual time, to which the counts belong
	counts          [2][simCountKinds]uint64 // of what it has done in this span: as the program, and in the simulator
	waitsSince      int64                    // when it has stopped running, by the clock of the test
	raceContext     uintptr                  // its own, while it is in the simulator
	delayed         bool                     // it stalls or naps
	main, fromMain  bool                     // it is the main goroutine of its process, or the main goroutine started it
	waiter          *uintptr                 // see simWait
	deadline        *bool                    // whether its last wait for a descriptor has one
	suspect         bool                     // it has recovered a panic that its next HTTP status may turn into a failure
	drawsPrime      bool                     // the steps of that search need no memos; see sim_memo.go
	leaked          bool                     // see sim_leak.go
	waitReason      waitReason               // its own, during a search for leaks
	interrupted     bool                     // it was in an endless loop
	wokenFrom       waitReason               // the wait that it had not left when simInterrupt stopped it
	ended           bool                     // it was killed, and has yet to go
	poller          uintptr                  // where the network poller keeps it while it waits for real input or output
	fromInit        bool                     // it descends from an initializer of the real process; see sim_init.go
	isRunner        bool                     // see simMarkRunner
	task            uint32                   // the request that it serves, or 0; see sim_observe.go
	woken           bool                     // it comes from a wait of the program or from a timer; only for those from init
	slowInSyscalls  bool                     // a simulation does not wait for its system calls; only for those from init
	frozen          bool                     // until the simulation has ended
	inRuntime       bool                     // it waits for something of the runtime
	callers         simCallers               // that it works for, see sim_callers.go
	lastOwn         simCallers               // the latest callers that were on its own stack
	startedFor      simCallers               // its first callers
	goLine          uintptr                  // the line at which it has started a goroutine, until it is seen at another line
	worksForStart   bool                     // its callers are such a line
	watch           uint32                   // that reports its allocations, or 0; see sim_allocations.go
	watchOfChildren uint32                   // likewise, for the goroutines that it starts
	actsFor         simWho                   // the author of the latest job that it was given, see simActor
	request         uintptr                  // see simReadFor
	firstGo         uintptr                  // see simFirstGoStatement
	member          simMember                // see sim_group.go
	options         *simRunOptions           // of the bubble that it is about to run
}

// What goroutines count. Selects and picks come first. Random numbers depend on these values.
const (
	simDrawsOfProgram = simChoosePick + 1 + iota // random numbers for programs
	simDrawsOfRuntime                            // random numbers for the runtime
	simChildren                                  // goroutines and timers
	simBursts                                    // see sim_visit.go
	simTwinSelects                               // see sim_select.go
	simEntryBursts                               // see sim_library.go
	simInnerBursts
	simExtraBursts
	simRevocations  // see sim_timer.go
	simPoolOrders   // see sim_pool.go
	simServedBursts // see sim_race.go
	simPooledBursts
	simCountKinds
)

// simInherit gives a new goroutine its process and identity.
func simInherit(newg, parent *g) {
	newg.sim = simGoroutine{
		process:  parent.sim.process,
		isRunner: parent.sim.isRunner,
		task:     parent.sim.task,
		watch:    parent.sim.watchOfChildren,
		fromInit: newg.bubble == nil && parent.simWorksForInit(),
	}
	newg.sim.woken = newg.sim.fromInit && parent == getg().m.g0 // a timer has started it
	if simOn(newg.bubble) {
		newg.sim.id = simMix(parent.sim.id, simCount(parent, simChildren))
		newg.sim.fromMain = parent.sim.main
		newg.sim.becomesProgram, parent.sim.startsProgram = parent.sim.startsProgram, false
		newg.sim.firstGo = parent.simFirstGoStatement()
		newg.sim.activity = parent.sim.activity // or a chain of goroutines would never let time pass
		newg.sim.activity.stalls = 0
		simJoin(newg)
		newg.sim.member.join(parent)
	}
}

// simMarkRunner says that the running goroutine, and those that it starts from now on, are the runner of faultline
// test. Under --with, only they may start processes.
//
//go:linkname simMarkRunner
var simMarkRunner = func() { getg().sim.isRunner = true }

// simIsBehindFence reports whether --with forbids the running goroutine to start a process. See sim_fence.go in
// package net. It reads the environment that the real process began with, which no initializer can change.
//
//go:linkname simIsBehindFence
func simIsBehindFence() bool { return !getg().sim.isRunner && gogetenv("SIMGO_SUITE_FENCE") == "all" }

// simCount counts something that a goroutine does, and returns a number for this time.
// Counts begin anew in each span of virtual time, so that one more or less at some time
// changes nothing for what comes later.
//
// What the simulator does on a program's goroutine is counted apart, because it depends on who observes the run.
//
//go:nosplit
func simCount(gp *g, kind uint32) uint64 { return simCountAs(gp, gp.simSide(), kind) }

// The sides for which a goroutine counts.
const (
	simSideOfProgram = iota
	simSideOfSimulator
)

// simSide returns for whom a goroutine counts now.
//
//go:nosplit
func (gp *g) simSide() int {
	if gp.sim.inSimulator != 0 {
		return simSideOfSimulator
	}
	return simSideOfProgram
}

// simCountAs is simCount for one side.
//
//go:nosplit
func simCountAs(gp *g, side int, kind uint32) uint64 {
	if span := simSpan(gp); span != gp.sim.span {
		gp.sim.span = span
		clear(gp.sim.counts[:])
	}
	count := &gp.sim.counts[side][kind]
	*count++
	return uint64(side)<<63 ^ gp.sim.span<<24 ^ *count
}

// simWorksFor returns the process on whose side a goroutine is now, or 0 for the simulator's side.
func (gp *g) simWorksFor() uint32 {
	if gp.simSide() == simSideOfSimulator {
		return 0
	}
	return gp.sim.process
}

// simSpanBits makes a span of virtual time 8.4 ms long.
const simSpanBits = 23

// simSpan returns the number of the current span of virtual time.
//
//go:nosplit
func simSpan(gp *g) uint64 { return uint64(gp.bubble.simNow(gp.sim.process)) >> simSpanBits }

// simMix makes one well-mixed number of two.
//
//go:linkname simMix
//go:nosplit
func simMix(a, b uint64) uint64 {
	z := (a ^ b*0xd1342543de82ef95) + 0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// simGoStatement returns the go statement that a new goroutine is reported with. pc is
// the one that runs. If it is of the standard library, such as in sync.WaitGroup.Go,
// the place is meant where the program calls that.
func simGoStatement(pc uintptr) uintptr {
	gp := getg()
	if gp.sim.process == 0 || gp.sim.inSimulator != 0 || gp.m.curg != gp || !simOn(gp.bubble) || !simSiteAt(pc).trusted {
		return pc
	}
	if at := simProgramCaller(); at != 0 {
		return at
	}
	return pc
}
