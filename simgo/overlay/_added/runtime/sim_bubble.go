package runtime

import (
	"internal/runtime/atomic"
	_ "unsafe" // for linkname
)

// simBubble makes a synctest bubble deterministic. At most one goroutine of the bubble
// is runnable for the Go scheduler: it has the turn. The other runnable ones wait in
// a queue, and when the one that has the turn waits, yields or ends, the seed decides
// which is next.
type simBubble struct {
	on   bool
	seed uint64 // of all choices and random numbers
	simStats

	// The turn, see sim_scheduler.go. Only the thread that has it changes these fields.
	turn       guintptr // who has it; any thread can take it from nobody, with mu
	head, tail guintptr // who waits for it
	waiting    uint32   // how many these are
	passed     uint32   // interleaving points within this turn
	switchTo   uint32   // the tag of the goroutine that preempts, or 0
	pushed     bool     // the queue has grown since priorities were last compared
	yielding   bool     // the goroutine that has the turn is last in the queue
	impatient  bool     // it yields because of simPatience
	byTurns    bool     // they alone tell when all goroutines are at rest, see sim_settle.go
	settling   guintptr // the simulator, while it waits for that
	keptActive bool     // the simulator adds one to the bubble's count of activity, see sim_settle.go

	// Goroutines that were made runnable by another thread, or while the turn was in transit. The thread
	// that has the turn adds them to the queue.
	mu       mutex
	inbox    gQueue
	hasInbox atomic.Bool

	clocks func(process uint32) (monotonic, wall int64)
	step   uint64 // how often the simulator has let programs run
	active uint32 // the first process of a list, see simActivate

	interrupted bool // the goroutine that had the turn when simInterrupt was called has stopped

	// Choices, see sim_choice.go.
	odds   [simChoiceKinds]uint32
	logged int // entries of simLog
	replay bool
	stacks bool        // the log has them
	given  []simChoice // a hash table by key; its size is a power of two

	// See simRunOptions and sim_random_search.go.
	algorithm                      uint8
	after, wakes, counts, explores bool
	visitStalls, demotions         uint32
	stallLimit                     int32
	library                        uint8
	countsLibrary, guided, exits   bool

	wallOffset int64 // of the test's wall clock from its monotonic clock
	mapSeed    uintptr
	objects    simObjects    // that the simulator has numbered
	pools      simPools      // of the simulator
	processes  []*simProcess // by number; there is none at 0

	lastTurns [64]simWho // who had the latest turns, by number; it comes last, so that the other fields are close together
}

// The seeds of a bubble are made from that of the run and one of these.
const (
	simSeedOfChoices  = 77
	simSeedOfMaps     = 5
	simSeedOfTimers   = 100
	simSeedOfSwitches = 200
	simSeedOfAims     = 300
	simSeedOfLoops    = 400
)

// simStart makes the bubble that root is about to run deterministic, if root comes from
// simRun.
func simStart(bubble *synctestBubble, root *g) {
	o := root.sim.options
	if o == nil {
		return
	}
	root.sim = simGoroutine{id: 1}
	b := &bubble.sim
	lockInit(&b.mu, lockRankSynctest)
	b.draw(o)
	b.clocks, b.guided = o.clocks, o.guide != nil
	simRecorded.begin(o.guide)
	simAccounts.clear()
	b.mapSeed = uintptr(simMix(b.seed, simSeedOfMaps))
	b.processes = make([]*simProcess, 1, 16)
	b.digest = simDigestSeed
	b.turn.set(root)
	b.on, b.byTurns, b.keptActive = true, !raceenabled, raceenabled
	if b.keptActive {
		bubble.incActive()
	}
}

// draw sets what choices and random numbers are drawn from.
func (b *simBubble) draw(o *simRunOptions) {
	b.seed = simMix(o.seed, simSeedOfChoices)
	b.odds, b.replay, b.stacks, b.stallLimit = o.odds, o.replay, o.stacks, o.stallLimit
	b.algorithm, b.visitStalls, b.counts, b.explores = o.algorithm, o.visitStalls, o.counts || o.replay, o.explores
	b.after, b.wakes = (o.after || o.replay) && !o.explores, o.wakes
	b.library, b.countsLibrary, b.exits = o.library, o.countsLibrary, o.exits
}

// simRedraw changes the seed in the middle of a run. Goroutines make no more stalls in their current
// span. The new seed could pick a place that they have passed already, and a replay would stall there too early.
func simRedraw(o *simRunOptions) {
	b := &getg().bubble.sim
	b.draw(o)
	for _, p := range b.processes[1:] {
		for gp := range p.goroutines {
			gp.sim.stalls.declined.addAll()
		}
	}
}

// simOn reports whether a bubble is deterministic. It may be nil.
//
//go:nosplit
func simOn(bubble *synctestBubble) bool { return bubble != nil && bubble.sim.on }

// simDeterministic reports whether the calling goroutine is in a deterministic bubble.
//
//go:linkname simDeterministic
//go:nosplit
func simDeterministic() bool { return simOn(getg().bubble) }

// simIsObserver reports whether the calling goroutine runs the simulator's code, and must leave no trace in a program's objects.
//
//go:linkname simIsObserver
//go:nosplit
func simIsObserver() bool {
	gp := getg()
	return simOn(gp.bubble) && (gp.sim.process == 0 || gp.sim.inSimulator != 0)
}

// simulated reports whether the calling goroutine belongs to a simulated process.
//
//go:linkname simulated
//go:nosplit
func simulated() bool {
	gp := getg()
	return gp.sim.process != 0 && simOn(gp.bubble)
}
