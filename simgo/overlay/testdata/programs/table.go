// Code generated from simgo/overlay/_added/runtime/sim_table.go; DO NOT EDIT.

package main

// table is the function table through which the simulator calls the runtime.
type table struct {
	version uint64 // a hash of the file that declares this type

	// A simulation.
	run    func(o *runOptions, f func()) // calls f in a deterministic bubble
	end    func()                        // f calls it last
	ready  func() bool                   // whether another goroutine is to run
	settle func() (interrupted bool)     // returns when all other goroutines wait
	reseed func(o *runOptions)           // draws what comes from now on as these say
	stats  func() stats

	lastTurns func() *[64]who // the goroutines that had the latest turns, by the number of the turn modulo their count
	actor     func() who      // the goroutine for which the running goroutine reads or writes, see actor

	// See sim_observe.go. Package simgo sets all but the first.
	self           func() (goroutine who, task uint32) // the running goroutine, and the request that it serves
	beginStatement func(session any, names, args []string)
	endStatement   func(err error)
	openRows       func() (query any)
	nextRow        func(query any, columns, values []string, err error)

	// Processes.
	newProcess     func(stalls []stall) (process uint32)
	enterProcess   func(process uint32, id uint64)  // the calling goroutine belongs to it from now on, and has this identity
	markTest       func(process uint32, ticks bool) // it runs an ordinary test, see Process.Start
	currentProcess func() (process uint32)
	inCallback     func() bool // the caller is no program, or has called the simulator
	killProcess    func(process uint32) (goroutines uint64)
	enterSimulator func() // the calling goroutine works for the simulator: it does not stall, and the race detector does not look
	leaveSimulator func() // ends the last enterSimulator

	// What goes wrong.
	goroutines func(to []goroutineInfo, of uint32, stacks bool) int // describes those of a process, or all for 0, and returns how much room that takes
	step       func() uint64                                        // counts when a call of settle begins or ends, so it is odd while programs run
	interrupt  func(step uint64)                                    // stops the goroutines of that step; both are for outside of the simulation
	findLeaks  func(final bool)                                     // sets leaked in what goroutines returns; takes a garbage collection
	timers     func(process uint32) int                             // how many are set, including those of sleeping goroutines
	checkC     func(pc uintptr)                                     // with 0, calls calledC if a thread of C code was refused something

	// The race detector. Both are nil without it.
	races         func() int   // how many it has reported
	reportRacesTo func(fd int) // its reports go to that descriptor from now on

	// Clocks, in nanoseconds.
	takeActive   func(to []uint32) []uint32             // appends the processes whose timers may have changed since the last call
	nextTimer    func(process uint32) (monotonic int64) // when its first timer is due, 0 for none
	fireTimers   func(process uint32, monotonic int64)  // runs the timers that are due then
	setTestClock func(now, wall int64)                  // of the goroutines of no process

	// bubbleTime returns how far the clock of the caller's synctest bubble has advanced.
	bubbleTime func() (elapsed int64, inBubble bool)

	// Choices that were not the default.
	takeChoices func() []choice // those made since the last call; valid until programs run again
	giveChoices func([]choice)  // those to make in a replay

	// alternatives returns what a run with the option explores could have chosen, and what else it has seen.
	alternatives func() ([]alternative, observations)

	// nextEvent tells a run with a guide when the simulator's next event is due, by the clock of the test. 0 means never.
	nextEvent func(at int64)

	// recording returns the steps of a run that has a guide. They are valid until the next run begins.
	recording func() *recording

	// Package variables.
	moduleData       func() uintptr                   // the address of runtime.firstmoduledata
	separate         func(programs, tests []variable) // gives each process its own
	packages         func() []string                  // those that have something to initialize, in order
	initPackage      func(i int)                      // initializes one, for the process that runs
	initDone         func()                           // they all are
	beginMain        func()                           // the process that runs will initialize no more packages
	copyVariables    func(process uint32)             // gives a new process a copy of the variables of the test
	useTestVariables func()                           // puts those of the test in place

	// Set by the simulator. The first two end the simulated process and do not return.
	panicked func(v any) // a panic that nothing has recovered
	exited   func(code int)
	hostname func() string
	calledC  func(pc uintptr, refused string)

	// See sim_callback.go. The simulator sets the first.
	usesMachine func(what string, stack []uintptr) (refused bool)
	killStrays  func() (goStatement uintptr) // ends the goroutines that belong to no process, and tells where one was started

	// See sim_try.go. The simulator sets the last, which does not return.
	beginTry func()
	endTry   func(hasGivenUp bool)
	giveUp   func()

	// Also set by the simulator, see sim_recover.go. answered is called only after recovered has returned true.
	recovered func(goroutine uint64, v any) (isSuspect bool)
	answered  func(goroutine uint64, status int)
}

// stats is what a simulation has counted so far.
type stats struct {
	turns, digest uint64 // how often a goroutine has got its turn, and a hash of who has
	realIO        uint64 // how often a goroutine has waited for real input or output, which no seed decides
	naps          uint64 // how often a busy goroutine had to sleep
	goroutines    int    // of all processes
	keyCost       int64  // the typical nanoseconds of memoized primes and password hashes
	hashCost      int64  // likewise, of the password hashes that cannot be memoized
	memoryUse     memoryUse
}

// memoryUse says where programs have last relied on the real garbage collector, or 0.
type memoryUse struct {
	collected  uintptr // runtime.GC
	finalizer  uintptr // a finalizer, a cleanup or a weak pointer
	statistics uintptr // runtime.ReadMemStats and the like
}

// runOptions are those of one simulation.
type runOptions struct {
	seed   uint64
	replay bool                // choices are given, not drawn
	stacks bool                // choices are recorded with their stacks, which is slow
	odds   [choiceKinds]uint32 // how often a choice is not the default, of 65,536

	algorithm   uint8  // of random search
	visitStalls uint32 // the odds of a stall at each visit; the stalls in odds are drawn once for a place
	after       bool   // goroutines also interleave after operations
	wakes       bool   // a stalled goroutine can preempt
	counts      bool   // visits are counted, which all of the above need; a replay counts them anyway
	explores    bool   // a replay lists its alternatives
	exits       bool   // such a replay also interleaves where a goroutine ends
	stallLimit  int32  // the value of the longest stall, also in a replay; 0 for the default, negative for no stalls

	library       uint8 // which interleaving points of the standard library random search uses; 0 for none
	countsLibrary bool  // they are all counted, and a replay uses them

	guide *guide // of a run of the reduced search, which also explores; or nil

	// clocks returns the clocks of a process, in nanoseconds. It runs on the system stack, and must
	// not allocate or wait.
	clocks func(process uint32) (monotonic, wall int64)
}

// The kinds of choice that a simulation makes for goroutines. The default is always 0.
const (
	chooseSelect = iota // which ready case of a select: those that send, then those that receive, the last first
	chooseStall         // how long a goroutine stands still, see longestStall
	choosePick          // how many goroutines that have waited for longer do not get the turn
	chooseSwitch        // the tag of the goroutine that preempts the running goroutine
	choiceKinds
)

// The algorithms of random search, see sim_random_search.go.
const (
	inOrder = iota // the default scheduler, with the odds of a pick
	randomWalk
	priorities          // PCT
	operationPriorities // POS
)

// visitMark is set in the name of a visit, and is above the names of places.
const visitMark = 1 << 44

// libraryMark is set in the name of each visit in the standard library, and of few other visits.
const libraryMark = 0x1f << 7

// The least values of the option library for entry points and for inner points, see sim_library.go. A process
// that runs a test has them at one less.
const (
	libraryEntries = 2
	libraryInner   = 3
)

// alternative is a choice that a run could have made.
type alternative struct {
	key, path      uint64  // the path is a hash of the run's decisions up to this choice
	line           uintptr // of a listed visit: the innermost return address in the user's code, or 0
	process, value uint32
	kind, cost     uint8
}

// observations is what a run of a systematic search has seen besides its alternatives.
type observations struct {
	arrived    uint64 // the path at the last given choice
	visits     uint64
	partial    bool  // some alternatives are not listed
	concurrent bool  // there was another goroutine than the goroutines of the test and its sequential subtests
	observes   bool  // the program has counted or listed its goroutines
	draws      uint8 // see sim_draws.go

	// readings are the first values of the clock that the code under test has read, as times since the start.
	readings   [mostReadings]int64
	readClocks int // how many values it has read in all

	// ties says where the latest pairs of timers were set that were due at the same time. It needs the option stacks.
	ties [3][2]uintptr
}

const mostReadings = 100

// What a program has used that only a seed varies, as bits.
const (
	drewMapOrder = 1 << iota
	drewNumbers
	drewClock
	drewInLibrary // the standard library or an initializer has used one of those
	drewTimers
	drewIO
	drewInnerPoints
)

// The costs of an alternative.
const (
	costsNothing = iota // it preempts no goroutine
	preempts            // it counts toward the bound of the search
	implied             // the run has made this choice, and an ordinary replay must be given it
)

// guide tells a run of the reduced search how to begin, see sim_record.go.
type guide struct {
	goroutines []uint64    // who takes each of the first steps
	cases      []uint32    // the choices of the first selects
	sleepers   []sleeper   // before the last of those steps
	exceptions []exception // that earlier runs have reported

	// See sim_record_stall.go.
	longestStall uint32 // its value; with 0 the run lists no places
	stall        uint32 // the value of the stall that the run makes, or 0
	stallPlace   int    // where it does, as an index of its places
}

// stallPlace is a visit at which a goroutine could have stalled.
type stallPlace struct {
	step     int32 // that the stall would have ended
	cases    int32 // how many selects the run had chosen before
	before   int32 // the number, from 1, of the place that has led to it, or 0
	urgent   bool  // something could have overtaken the goroutine
	measures bool  // the goroutine goes on to read the clock
	alone    bool  // nobody else could have run, so nobody could have set a timer meanwhile

	// follows says that the goroutine has come here straight from the previous place. It has woken nobody, has
	// had no choice, and has done nothing that depends on the time.
	follows bool
}

// sleeper is a goroutine whose next step has been covered by an earlier run.
type sleeper struct {
	goroutine uint64
	footprint footprint // of that step
	wakes     int       // the run sets it to the first step that conflicts with it; negative until then
}

// recording is what a run of the reduced search has done.
type recording struct {
	steps []step

	// A step has the entries from its own index in these lists to the index of the next step.
	accesses []stepAccess
	enabled  []uint64 // the goroutines that could have taken it
	cases    []selection

	places     []stallPlace // up to the stall of the run
	overtakers uint32       // for each thing that has happened during that stall, the bit of the shortest stall that it overtakes
	moments    []int64      // when timers were due during that stall, in nanoseconds from its beginning; full if some are missing

	broken    []exception // the run is void unless there are none
	redundant int         // the step from which on only sleepers could run, or -1
	partial   bool        // steps are missing

	// The simulator sets these.
	held   bool // the search is not to vary the steps that begin now
	ending bool // the recording ends when all goroutines next wait
}

// step is what a goroutine does from one decision of the scheduler to the next.
type step struct {
	goroutine uint64
	path      uint64 // a hash of all that has happened before
	wokenBy   int32  // the step that has started the goroutine or ended its wait, or -1
	metIn     int32  // if the previous step has used a channel, the step in which the partner has begun to wait, or -1
	known     uint32 // how many objects had a number before

	accesses, enabled, cases int32

	first bool // all goroutines have waited before it, so it comes after all earlier steps; objects are numbered anew
	held  bool
}

// selection is the choice of a select among its ready cases.
type selection struct{ taken, ready uint32 }

// stepAccess is an access of a step to an object.
type stepAccess struct {
	object         uint32 // its number, from 1
	class          uint32 // is the same for the same object in every run, and for few others
	mode           uint8
	delta, counter int32 // for modeAdd, what is added to what
}

// The modes of an access.
const (
	modeRead    = iota
	modeCommute // a change whose order among such changes does not matter, such as RLock
	modeWrite
	modeAcquire // a write that locks a mutex, and has waited until it was free
	modeRelease // a write that unlocks a mutex, which was locked when the step began

	// These conflict with nothing.
	modeSignal // somebody may wait for it
	modeAwait  // the step could not be taken before the signals on the object
	modeAdd    // to a WaitGroup
	modeCheck  // WaitGroup.Wait looks at the counter
)

// modesConflict reports whether the order of two accesses to one object can matter.
func modesConflict(a, b uint8) bool {
	return a < modeSignal && b < modeSignal && (a != b || a >= modeWrite)
}

// footprint is what a step has accessed, for comparison with the steps of other runs. Those runs agree on the numbers
// of the objects that were known before the step. Any other object could be any other object of its class.
type footprint struct {
	known    uint32
	accesses []stepAccess
}

// conflicts reports whether an access can conflict with the footprint.
func (f *footprint) conflicts(a stepAccess) bool {
	for _, own := range f.accesses {
		same := own.object == a.object || own.object > f.known && a.object > f.known
		if same && own.class == a.class && modesConflict(own.mode, a.mode) {
			return true
		}
	}
	return false
}

// exception says that an assumption of the reduced search does not hold for a class of objects, see sim_access.go.
type exception struct {
	class uint32
	kind  uint8
}

// The kinds of exceptions, as bits.
const (
	exceptWait     = 1 << iota // a goroutine has to wait for a mutex
	exceptTry                  // a goroutine tries to lock a mutex
	exceptSend                 // a goroutine sends on a channel of struct{}
	exceptOverlap              // an Add to a WaitGroup is not ordered with a Wait or a Done
	exceptNegative             // the counter of a WaitGroup becomes negative
)

// maxNodes is how many nodes can run programs.
const maxNodes = 4096

// A stall with the value v takes 2^v microseconds up to longestStall, which is 16 ms and the default
// limit. Larger values are milliseconds, from shortestAimed on. From exactStall on, the rest of
// the value is microseconds.
const (
	longestStall  = 14
	shortestAimed = 17
	exactStall    = 3_000_000_000
)

// choice is a choice that was not the default.
type choice struct {
	key     uint64 // what it is about, and about when
	process uint32
	value   uint32
	kind    uint16

	// For a stall and a switch: the name of its place or of its visit, and the number of the stall
	// that it was, or 0.
	place, visit, given uint64

	pcs     [4]uintptr // the stack of the goroutine, except for a pick
	user    uintptr    // the innermost line of the user that the goroutine works for, or 0
	started uintptr    // the go statement of the goroutine; for a pick, of the first in the run queue

	next uintptr // for a pick and a switch, the go statement of the goroutine that runs next

	ordinal, nextOrdinal uint32 // of the two goroutines in their processes
	task                 uint32 // the request that the first of them serves, or 0

	inside     bool // the stack begins at an inner point of the standard library
	exiting    bool // the function of the goroutine has returned
	stopsTimer bool // it is no select, but lets Stop or Reset come before a timer that is due
	ordersPool bool // it is no select, but lets a sync.Pool return an older object

	inBubble, betweenTimers bool  // the goroutine is in a synctest bubble, or fires the timers of one
	bubbleTime              int64 // how far the clock of that bubble has advanced
}

// stall is a stall or a switch of a replay that does not name its goroutine. It applies to the first
// goroutine of its node that comes by the place from some time on.
type stall struct {
	place  uint64 // the upper half of the name of a place, or the name of a visit
	kind   uint16
	number uint64 // not 0
	from   int64  // by the clock of the test
	value  uint32
	met    bool
}

// goroutineInfo is what the simulator can learn of a goroutine. One that has locked more
// mutexes than holds has room for takes several.
type goroutineInfo struct {
	id          uint64
	ordinal     uint32 // see who
	process     uint32
	interrupted bool                  // by interrupt
	ended       bool                  // there are only mutexes, of goroutines that have ended
	reason      string                // why it waits
	since       int64                 // since when, by the clock of the test
	lock        uintptr               // stands for the lock or the condition that it waits for
	started     uintptr               // its go statement
	request     uintptr               // the line whose HTTP response it reads, or 0
	holds       [fewMutexes]heldMutex // what it has locked
	stack       [32]uintptr           // return addresses, from the inside

	main, fromMain bool   // it is the main goroutine, or the main goroutine started it
	inSimulator    bool   // it waits for the network, a disk or something else that is simulated
	delayed        bool   // the scheduler has put it to sleep
	timed          bool   // it waits for the channel of a timer, or for a descriptor with a deadline
	foreign        bool   // it waits for something that may belong to the test or to another process
	leaked         bool   // nothing that can run reaches what it waits for; see findLeaks
	receiver       uint64 // the only goroutine that has received from the channel to which it sends, or 0
	activity       activity
	bubble         bubbleInfo
}

// bubbleInfo is what a goroutine has to do with package testing/synctest.
type bubbleInfo struct {
	id      uint64 // of its bubble, or 0
	since   int64  // how far the clock of the bubble had advanced when it began to wait
	durable bool   // it is durably blocked
	root    bool   // it is in no bubble, but waits for one in synctest.Test
}

// activity is what a goroutine has done since it last waited for virtual time to pass.
type activity struct {
	since, last    int64  // when that began and when it last ran, by the clock of the test
	cost           int64  // nanoseconds of work since its last nap
	spent, napped  int64  // nanoseconds of work before that, and of all naps
	turn           uint64 // number of its last turn
	stalls         uint8
	did, didBefore uint8 // didPoll and didReadClock, since its last nap and between the last two
}

// What a busy goroutine may be waiting for.
const (
	didPoll      = 1 << iota // it has yielded, loaded an atomic value, or tried an operation without blocking
	didReadClock             // it has read a clock or looked at a timer
)

// heldMutex is a mutex of a goroutine.
type heldMutex struct {
	lock uintptr // stands for it as in goroutineInfo; 0 for none
	file string  // where the program has locked it
	line int
}

// fewMutexes is how many mutexes most goroutines hold at once.
const fewMutexes = 4

// variable is a part of the data segments. Package simgo fills it in.
type variable struct {
	at, size uintptr
	joined   bool  // nothing but padding is between it and the one before
	use      uint8 // what code can do with it once the packages are initialized
}

// The uses of a variable after initialization. The linker of package testbinary has a copy.
const (
	useAny = iota
	useRead
	useNone
)

// who names a goroutine in reports. It is zero for an unknown goroutine.
type who struct {
	started uintptr // its go statement
	ordinal uint32  // in its process, from 1
}

const tableVersion uint64 = 0x7d45ee18d3f0ff9e
