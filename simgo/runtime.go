package simgo

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Runtime runs the programs of one run. Make it with [New].
type Runtime struct {
	// FailStop reports whether a panic is how a program is meant to end, such as
	// when its disk fails. The process exits then, with code 2. Every other panic
	// that nothing recovers fails the run.
	FailStop func(n *kernel.Node, message string) bool

	// OnFailedStatement, if set, is called when a database within a process refuses a statement. Only a run that
	// watches calls knows its statements.
	OnFailedStatement func(node, statement, refusal string)

	// JudgesHandlers, if set, reports whether a panic in an HTTP handler of a node fails the run, although it is
	// recovered. FailStop excuses such a panic too, and the process then goes on.
	JudgesHandlers func(n *kernel.Node) bool

	// RestartDelay is the time until a program restarts after a nonzero exit, as under a supervisor. 0
	// means one second, and a negative value never.
	RestartDelay time.Duration

	// Supervise, if set, is called when a program has exited with another code than 0. The
	// function that it returns is called after RestartDelay, and reports whether the
	// program may start again.
	Supervise func(n *kernel.Node) (mayStart func() bool)

	// BackOff, if set, is called with such an exit too. While the function that it returns reports true, the program
	// waits for another RestartDelay.
	BackOff func(Exit) (mustWait func() bool)

	// StepLimit is the real time that programs may take within one event. Exceeding it fails the run
	// as an endless loop. 0 means ten seconds, and a negative value that there is no limit. It can be
	// set until the first program starts.
	StepLimit time.Duration

	// MustFinish, if set, reports whether the run fails if a node's main goroutine can never continue,
	// as it should for a client. A select without cases is always allowed.
	MustFinish func(n *kernel.Node) bool

	// FailOnLeaks fails the run, in place of a warning, when a goroutine waits for something that
	// no other goroutine can reach. See [Runtime.Inspect].
	FailOnLeaks bool

	// ExpectDeadlock fails the run, in place of a warning, for a deadlock that is likely but cannot be
	// proved. It is for the replay of a schedule that was recorded with a deadlock.
	ExpectDeadlock bool

	// ExcusesHandler, if set, reports whether the panic of an HTTP handler only ends its request. It is not asked
	// about runtime errors.
	ExcusesHandler func(n *kernel.Node, value any) bool

	// MayGiveUp, if set, reports whether programs have met an error that they need not survive. A
	// panic is then deliberate, unless it is a runtime error. It serves package scenario.
	MayGiveUp func() bool

	// Known, if set, reports whether a leak or a data race is known. The run then goes on, so that it can
	// show other failures. A leak is about one goroutine.
	Known func(f *kernel.Failure) bool

	// BeforeExit, if set, is called on the goroutine that ends a program, outside of the simulator. The other
	// goroutines still run, so it can wait for them.
	BeforeExit func(code int)

	// OnOutput, if set, receives what a program writes to its standard output (stream 1) or error
	// (stream 2), and returns what goes to the same stream of the test. It must not keep b.
	OnOutput func(n *kernel.Node, stream int, b []byte) []byte

	// Env has environment variables for the processes of [Runtime.Main] and [Runtime.Fork], each as NAME=value.
	Env []string

	// Silent drops what programs print, and what they log with a [testing.T]: for a run that
	// repeats another one. It can be set until the first program starts.
	Silent bool

	sim            *kernel.Sim // nil until the first program starts
	options        runOptions
	given          []choice
	misuse         error    // of what was given
	packages       []int    // that a process initializes
	testEnv        []string // of an ordinary test when it starts
	inherited      inheritance
	machines       []*machine // by the index of the node; nil for a node that has run no program
	machineCount   int
	processes      []*Process     // by their number in the runtime; those that have ended are nil
	nodes          []*kernel.Node // of all processes, by the same numbers
	live           []*Process     // in the order in which they started
	active         []uint32       // a buffer for setTimers
	stats          stats          // after the last event
	turns          uint64         // that the trace has
	realIO         uint64
	changed        bool          // timers of programs have fired, or a process has ended, since the last settle
	ended          bool          // a process has, and is among the live ones
	redraws        []kernel.Time // moments to come from which on the run draws something else
	laterSeeds     []uint64      // from which it can draw its algorithm then
	lastSeedAt     kernel.Time   // when it draws from the last of them
	aimsStallsAt   kernel.Time   // see [Runtime.AimStalls]; 0 for never
	suspendsStalls bool          // see [Runtime.SuspendStalls]
	hasNewOptions  bool          // the runtime does not know them yet
	choices        choices
	alternatives   *Alternatives // nil unless they are listed
	allowsVisits   bool
	resumesAt      kernel.Time // see Suspend
	watchdog       watchdog
	isAbandoned    atomic.Bool           // see Abandon
	hasEnded       chan struct{}         // Run closes it
	refusal        atomic.Pointer[error] // see Refusal
	interrupted    bool                  // by the watchdog
	stalled        bool                  // see Stalled
	stallLog       stallLog
	attempt        attempt
	races          races
	records        records
	places         places
	codes          map[Work]*kernel.Code
	relayedRoutes  map[callers]uint64           // see Process.TakeOver
	starts         Starts                       // nil unless they are followed
	suspects       map[uint64]handlerPanic      // by goroutine, see Runtime.recovered
	lookups        []fact.Lookup                // see Process.NoteNotFound
	descriptors    map[*Process]map[Holding]int // nil unless they are counted
	brokenReads    []BrokenRead
	isTraced       bool // the run has a full trace
	observed       observed
	handlers       handlers
	endVisits      func() // see KeepVisits; may be nil
	databases      databases
	exits          []Exit
	warnings       []Warning
	recoveries     []Warning           // of panics
	firedTimers    map[timerSetter]int // nil without CountTimers
	cCallers       map[uintptr]bool    // Go functions that have called C code
	cPackages      []string            // and their packages
	addedWork      time.Duration
	initWork       time.Duration
}

// records are what a runtime adds to the trace.
type records struct {
	turns      *kernel.Form
	exit, code kernel.Sym
}

// Available reports whether this binary was built with the simulated runtime, see
// package simgo/overlay.
func Available() bool { return door != nil }

// errUnavailable says what to do about a binary without the simulated runtime.
var errUnavailable = errors.New("simgo: this binary was built without the simulated runtime; " +
	"continue the test in one that has it, with Continue of package simgo/testbinary")

// New returns the runtime of the run that cfg describes, and adds to cfg what the run
// needs. It is to be called before [kernel.New]:
//
//	cfg := kernel.Config{Seed: 1}
//	rt, err := simgo.New(&cfg)
//	…
//	sim := kernel.New(cfg)
//
// The error says what is missing when this binary cannot run programs.
func New(cfg *kernel.Config) (*Runtime, error) {
	switch {
	case door == nil:
		return nil, errUnavailable
	case door.version != tableVersion:
		return nil, fmt.Errorf("simgo: this binary has version %x of the simulated runtime, and this package needs version %x; build both from the same version of faultline", door.version, tableVersion)
	case cfg.Settle != nil || cfg.Switch != nil:
		return nil, errors.New("simgo: kernel.Config has a Settle or Switch already; leave them to simgo.New")
	}
	packages, err := separateVariables()
	if err != nil {
		return nil, err
	}
	folders()
	r := &Runtime{
		options:   runOptions{seed: cfg.Seed, replay: cfg.Replay != nil, stacks: cfg.Level == kernel.LevelFull},
		packages:  packages,
		isTraced:  cfg.Level == kernel.LevelFull,
		testEnv:   filterEnv(os.Environ()),
		processes: make([]*Process, 1),
		nodes:     make([]*kernel.Node, 1),
		places:    places{},
		cCallers:  map[uintptr]bool{},
		hasEnded:  make(chan struct{}),
	}
	r.options.clocks = r.clocks
	for _, b := range cfg.Branches {
		r.redraws, r.lastSeedAt = append(r.redraws, b.At), max(r.lastSeedAt, b.At)
		r.laterSeeds = append(r.laterSeeds, b.Again(kernel.NewStream(cfg.Seed, redrawStream)).At(0))
	}
	if cfg.Redraw.Salt != 0 {
		r.redraws, r.lastSeedAt = append(r.redraws, cfg.Redraw.At), max(r.lastSeedAt, cfg.Redraw.At)
		slices.Sort(r.redraws)
		r.options.counts, r.options.countsLibrary = true, true // see prepareRedraws
	}
	r.options.drawSearch(cfg.Seed)
	r.given, r.choices.stalls, r.misuse = givenChoices(cfg.Replay)
	r.choices.inLibrary = slices.ContainsFunc(cfg.Replay, mayBeInLibrary)
	cfg.Settle, cfg.Switch = r.settle, r.switchTo
	return r, nil
}

// running is the runtime of the simulation that runs. There is one at a time, because
// the variables of a package are in one place. Who holds runs may set it.
var (
	running *Runtime   //faultline:allow package-var goroutines have no other way to their runtime
	runs    sync.Mutex // keeps them apart
)

// Run calls f in the simulated runtime. Drive the simulator only inside f, because programs run
// only there and end with it. Runtimes of other goroutines wait for their turn. If f leaves by
// [runtime.Goexit], such as by t.FailNow, Run does too.
func (r *Runtime) Run(f func()) {
	runs.Lock()
	defer runs.Unlock()
	defer close(r.hasEnded)
	defer r.bequeath()()
	defer r.watchRaces()()
	returned := false
	stop := r.watchdog.start(r.StepLimit)
	door.run(r.firstOptions(), func() {
		defer door.end()
		defer r.close()
		r.open()
		f()
		returned = true
	})
	stop()
	if !returned {
		runtime.Goexit()
	}
}

// open begins the simulation, on the goroutine of the simulator.
func (r *Runtime) open() {
	door.enterSimulator()
	door.panicked, door.exited, door.calledC = r.panicked, r.exited, r.calledC
	door.recovered, door.answered = r.recovered, r.answered
	door.usesMachine, door.giveUp = r.refusesCallback, r.giveUp
	r.setObservers()
	signalHook = currentSignals
	door.hostname = func() string { return Current().node.Name() }
	if r.options.replay {
		door.giveChoices(r.given)
	}
	running = r
}

// close ends all programs.
func (r *Runtime) close() {
	if r.endVisits != nil {
		r.endVisits()
	}
	for _, p := range r.live {
		p.end()
	}
	r.live = nil
	r.handlers.end()
	r.keepAlternatives()
	r.endStrays()
	running, silentTest = nil, false
}

// Typical CPU times, for [Runtime.Work].
const (
	turnWork    = 3 * time.Microsecond
	napWork     = time.Millisecond
	processWork = 200 * time.Microsecond
	initWork    = 25 * time.Microsecond // of one init function of a command; a large command has hundreds
)

// Work estimates the CPU time that programs have used. It counts what they did, so it is the same
// on every machine.
func (r *Runtime) Work() time.Duration {
	inGo := time.Duration(r.turns)*turnWork + time.Duration(r.stats.naps)*napWork + time.Duration(len(r.processes)-1)*processWork
	return inGo + r.initWork + r.addedWork + time.Duration(r.stats.hashCost)
}

// InitWork returns the part of [Runtime.Work] in which commands have initialized their packages.
func (r *Runtime) InitWork() time.Duration { return r.initWork }

// KeyWork estimates the CPU time in which programs have generated RSA keys and hashed passwords. [Runtime.Work]
// leaves that time out, because later runs of the same seed reuse the results.
func (r *Runtime) KeyWork() time.Duration { return time.Duration(r.stats.keyCost) }

// AddWork adds to [Runtime.Work] the estimated CPU time of something that the runtime does not see, such as C code.
func (p *Process) AddWork(d time.Duration) { p.runtime.addedWork += d }

// Collected reports whether a program has called [runtime.GC]. It may be waiting for a finalizer,
// which never runs.
func (r *Runtime) Collected() bool { return r.stats.memoryUse.collected != 0 }

// MemoryUse returns where programs have last called [runtime.GC], set a finalizer, a cleanup or a weak
// pointer, and read memory statistics, such as store.go:88. A place is empty if they have not.
func (r *Runtime) MemoryUse() (collected, finalizer, statistics string) {
	m := r.stats.memoryUse
	if r == running {
		m = door.stats().memoryUse
	}
	return place(m.collected), place(m.finalizer), place(m.statistics)
}

// NumGoroutine returns how many goroutines all programs had after the last event.
func (r *Runtime) NumGoroutine() int { return r.stats.goroutines }

// bind adds to the trace what the first program needs. Runs without programs have the
// trace that they have without a runtime.
func (r *Runtime) bind(s *kernel.Sim) {
	if r.sim != nil {
		return
	}
	r.sim = s
	r.watchdog.setLimit(r.StepLimit)
	r.records = records{
		turns: s.Form(s.Sym("go/turns"), kernel.Field{Key: s.Sym("turns"), Type: kernel.AttrUint}, kernel.Field{Key: s.Sym("digest"), Type: kernel.AttrHash}),
		exit:  s.Sym("go/exit"),
		code:  s.Sym("code"),
	}
	r.choices.init(s, r.options.replay)
	if r.misuse != nil {
		s.Misuse(r.misuse)
	}
}

// settle lets programs run until all of their goroutines wait, and reports whether any
// has run. The simulator calls it after the work of every event.
func (r *Runtime) settle() bool {
	if r.failIfAbandoned() || len(r.live) == 0 || r.sim.Now() < r.resumesAt {
		return false
	}
	if len(r.redraws) > 0 && r.sim.Now() >= r.redraws[0] {
		r.redraw()
	}
	if r.hasNewOptions {
		r.applyOptions()
	}
	if !r.changed && !door.ready() {
		return false // as after most events
	}
	r.changed = false
	if r.turns == 0 { // the setup may have waited for the real machine, before any program has run
		r.realIO = door.stats().realIO
	}
	r.followCallers()
	r.noteNextEvent()
	if interrupted := door.settle(); interrupted {
		r.failEndlessStep()
	}
	r.noteNextEvent()
	r.checkRaces()
	r.bury()
	napsBefore := r.stats.naps
	r.stats = door.stats()
	r.checkIO(r.stats.realIO)
	door.checkC(0)
	r.watchdog.endStep(r.sim.Now(), r.stats.naps > napsBefore)
	turns := r.stats.turns
	ran := turns != r.turns
	if ran {
		r.records.turns.Emit(r.sim.Current(), turns-r.turns, r.stats.digest)
		r.nameTurns(turns)
		r.noteStarts()
		r.turns = turns
	}
	r.setTimers()
	r.recordLookups(ran)
	r.recordCalls(ran)
	r.recordChoices()
	return ran
}

// redrawStream has the seed of the programs after a redraw.
const redrawStream = "go"

// redraw draws what programs choose from now on as the simulator draws its own choices. Given ones
// stay given in a branch, but not in a redraw.
func (r *Runtime) redraw() {
	for len(r.redraws) > 0 && r.sim.Now() >= r.redraws[0] {
		r.redraws = r.redraws[1:]
	}
	seed, redrawn := r.sim.Stream(redrawStream).At(0), r.sim.Redrawn()
	if !redrawn {
		r.options.drawSearch(seed)
	}
	if !r.options.countsLibrary { // then only the process of a test would use this level
		r.options.library = 0
	}
	if r.aimsStallsAt > 0 && r.sim.Now() >= r.aimsStallsAt {
		r.options.stallMost()
	}
	r.options.seed, r.hasNewOptions = seed, true
}

// applyOptions passes the options to the runtime in the middle of a run.
func (r *Runtime) applyOptions() {
	o := r.options
	r.hasNewOptions, o.replay = false, o.replay && !r.sim.Redrawn()
	if r.suspendsStalls {
		o.stallLimit = -1
	}
	if !o.replay && !r.allowsVisits && r.sim.Now() >= r.lastSeedAt {
		o.stopNeedlessCounts()
	}
	door.reseed(&o)
}

// bury ends the processes that have crashed or exited while their goroutines ran.
func (r *Runtime) bury() {
	if !r.ended {
		return
	}
	r.ended = false
	live := r.live[:0]
	for _, p := range r.live {
		if p.over {
			p.end()
			continue
		}
		live = append(live, p)
	}
	clear(r.live[len(live):])
	r.live = live
}

// switchTo puts the package variables of the test in place for what belongs to no
// program. Those of programs come with their goroutines.
func (r *Runtime) switchTo(n *kernel.Node) {
	if r.sim == nil {
		return
	}
	door.setTestClock(epoch+int64(r.sim.Now()), r.sim.Start().UnixNano()+int64(r.sim.Now()))
	if n == nil || n.Index() >= len(r.machines) || r.machines[n.Index()] == nil {
		door.useTestVariables()
	}
}

// Suspend keeps all goroutines from running for a moment. Those that events wake meanwhile can then run in any order,
// in an event of a node.
func (r *Runtime) Suspend(n *kernel.Node, d time.Duration) {
	r.resumesAt = r.sim.Now().Add(d)
	r.sim.Schedule(r.resumesAt, n, kernel.ThisBoot, kernel.Func(func() {}))
}
