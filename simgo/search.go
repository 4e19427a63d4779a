package simgo

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
)

// The highest odds that a seed gives to stalls at places, and to stalls at single operations.
const (
	mostPlaceStalls = 10000
	mostVisitStalls = 8000
)

// drawSearch draws how a seed schedules goroutines. No algorithm is best for every bug: some bugs need
// many unusual choices, and others a single one among many usual ones.
//
// Half of the seeds keep the order of the run queue, with some exceptions, and let goroutines stall at
// a random set of places. The other half use an algorithm that can preempt at every operation. Half of those
// can also stall at every operation. If stalls are not allowed, all seeds use such an algorithm.
// Such seeds also differ in how far they go into the standard library, which costs time.
func (o *runOptions) drawSearch(seed uint64) {
	s := kernel.NewStream(seed, "go/policy")
	o.odds = [choiceKinds]uint32{chooseSelect: 32768}
	o.algorithm, o.visitStalls, o.after, o.library = inOrder, 0, false, 0
	if o.stallLimit == keepsOrder {
		return
	}
	family := s.Below(0, 4)
	if o.stallLimit < 0 {
		family = 0
	}
	switch family {
	case 2, 3:
		o.odds[chooseStall] = [...]uint32{2000, mostPlaceStalls}[family-2]
		o.odds[choosePick] = [...]uint32{0, 300, 3000, 20000}[s.Below(1, 4)]
		return
	case 1:
		o.visitStalls = [...]uint32{300, 2000, mostVisitStalls}[s.Below(2, 3)]
	}
	o.algorithm = [...]uint8{randomWalk, priorities, priorities, operationPriorities}[s.Below(3, 4)]
	o.odds[chooseSwitch] = 32768 >> [...]uint{0, 1, 2, 2, 3, 3, 4, 5, 7, 9}[s.Below(4, 10)]
	o.after, o.wakes, o.counts = s.Below(5, 4) == 0, s.Below(6, 2) == 0, true
	o.library = [...]uint8{libraryEntries - 1, libraryEntries - 1, libraryEntries, libraryInner}[s.Below(7, 4)]
}

// keepsOrder is the limit on stalls that also allows no preemptions.
const keepsOrder = -2

// KeepOrder gives goroutines the default order and no stalls, whatever the seed. The order then does not depend on how
// many operations they make that do not wait. Call it after [Runtime.LimitStalls], and before [Runtime.Run].
func (r *Runtime) KeepOrder() {
	r.options.stallLimit = keepsOrder
	r.options.drawSearch(r.options.seed)
}

// AimStalls makes goroutines stall as often as any seed lets them, from a moment on. The run's seed still chooses the
// algorithm. A replay needs no such call, because its choices have the stalls. Call it before [Runtime.Run].
func (r *Runtime) AimStalls(from kernel.Time) {
	r.aimsStallsAt = from
	if len(r.redraws) == 0 || from < r.redraws[0] { // no branch has begun by then
		r.laterSeeds = append(r.laterSeeds, kernel.NewStream(r.options.seed, redrawStream).At(0))
		r.lastSeedAt = max(r.lastSeedAt, from)
	}
	r.redraws = append(r.redraws, from)
	slices.Sort(r.redraws)
}

// SuspendStalls stops the stalls of a seed from the next event on, or lets them go on. Stalls can slow a busy system down
// so much that it serves nobody, so a check of liveness should suspend them before it fails. A replay keeps its stalls.
func (r *Runtime) SuspendStalls(suspend bool) {
	if suspend == r.suspendsStalls || r.options.replay && !r.sim.Redrawn() {
		return
	}
	r.suspendsStalls, r.hasNewOptions = suspend, true
}

// stallMost gives stalls the highest odds that the algorithm can draw.
func (o *runOptions) stallMost() {
	switch {
	case o.stallLimit < 0:
	case o.algorithm == inOrder:
		o.odds[chooseStall] = mostPlaceStalls
	default:
		o.visitStalls = mostVisitStalls
	}
}

// SwitchesOfSeed reports where the random schedule of a seed switches the goroutines of a test, beyond the places of a
// systematic search: inside calls of the standard library, and after operations. maxStall is as for [Runtime.LimitStalls].
func SwitchesOfSeed(seed uint64, maxStall time.Duration) (inside, after bool) {
	o := runOptions{stallLimit: stallLimitOf(maxStall)}
	o.drawSearch(seed)
	return o.library+1 >= libraryInner, o.after
}

// stallsBriefly reports whether goroutines stall, and for no longer than by default. Longer stalls are aimed at timers.
func (o *runOptions) stallsBriefly() bool { return o.stallLimit >= 0 && o.stallLimit <= longestStall }

// firstOptions returns the options with which the run begins. A replay looks for a given choice at each
// operation. If none is given, a run without odds has the same schedule and is faster.
func (r *Runtime) firstOptions() *runOptions {
	r.options.countsLibrary = r.options.countsLibrary || r.options.explores || r.choices.inLibrary || r.allowsVisits
	r.prepareRedraws()
	o := r.options
	listsVisits = false
	if o.replay && !o.explores && !r.allowsVisits && len(r.given)+len(r.choices.stalls)+len(r.redraws) == 0 {
		o.replay, o.odds, o.algorithm, o.visitStalls = false, [choiceKinds]uint32{}, inOrder, 0
		o.after, o.wakes, o.counts = false, false, false
	}
	return &o
}

// prepareRedraws makes the run count visits from its start, if it needs those counts after a redraw. Counting cannot begin
// later. Most seeds need no counts in the standard library, where each visit costs a walk of the stack.
func (r *Runtime) prepareRedraws() {
	o := &r.options
	for _, seed := range r.laterSeeds {
		later := runOptions{stallLimit: o.stallLimit}
		later.drawSearch(seed)
		o.counts, o.countsLibrary = o.counts || later.counts, o.countsLibrary || later.library >= libraryEntries
	}
}

// stopNeedlessCounts is for the last seed of a run. It stops counting the visits that only the run's other seeds needed.
func (o *runOptions) stopNeedlessCounts() {
	o.counts, o.countsLibrary = o.algorithm != inOrder, false
}

// Alternative is a choice that a run could have made. A systematic search adds it to the choices that
// the run was given.
type Alternative struct {
	Choice   kernel.Choice
	Preempts bool   // the choice takes the turn from a goroutine that could go on
	Path     uint64 // identifies the run's decisions up to this choice
}

// Alternatives are the ways in which a replay could have gone on after its last given choice.
type Alternatives struct {
	// List has the alternatives in the order in which they came up.
	List []Alternative
	// Partial says that the list lacks alternatives, because the run is too long or a goroutine spins.
	Partial bool
	// Path identifies the decisions up to the last given choice. It equals the Path of that choice's
	// Alternative if the run has repeated the earlier run. It is 0 if no choice was given, or one did not come up.
	Path uint64
	// Operations is how many synchronizing operations the code under test has executed.
	Operations uint64
	// Timed says that the code under test has made a timer or waited for virtual time, so a stall could reorder its timers.
	// It is false if [Runtime.LimitStalls] allows no stalls, or such long stalls that they are among the alternatives.
	Timed bool
	// LongestStall is how long the stalls of [Reduction.Stalls] take at most. It is 0 if there are none.
	LongestStall time.Duration
	// Concurrent says that the program has had a goroutine besides those of a test and its sequential subtests.
	Concurrent bool
	// Draws is what the run has used of the things that a systematic search holds fixed.
	Draws Draws
	// Readings are the values of the clock that the code under test has read, as times since the start.
	// It is empty if there are more than 100.
	Readings []time.Duration
	// Ties are the lines that have set the latest few pairs of timers that were due at the same time. Only a run with a
	// full trace lists them.
	Ties [][2]string
	// Exits makes the end of a goroutine a place to switch. A run sets it when the program counts or lists
	// its goroutines. Later runs then have more alternatives, so a search over List must begin again.
	Exits bool
	// Implied are the further choices that an ordinary replay needs to repeat the run. The default
	// scheduler makes a busy goroutine yield, and a run that lists its alternatives does not.
	Implied []kernel.Choice
	// Reduction, if the caller sets it, makes all choices of the run, and learns from the run. List is empty then.
	Reduction *Reduction

	ended  bool  // by [Runtime.EndAlternatives]
	listed int   // how many entries the runtime had listed then
	held   []int // the same at each change of [Runtime.HoldAlternatives]
}

// Draws is a set of things that differ between seeds, apart from the choices that a systematic search makes.
type Draws uint8

// The things that a run can draw.
const (
	DrewMapOrder    Draws = drewMapOrder    // the code under test has looped over a map with several entries
	DrewNumbers     Draws = drewNumbers     // it has asked for a random number
	DrewClock       Draws = drewClock       // it has read the clock
	DrewInLibrary   Draws = drewInLibrary   // the standard library or an initializer has done such a thing
	DrewTimers      Draws = drewTimers      // timers can be due at one instant, and several stalls can add up
	DrewIO          Draws = drewIO          // system calls have latencies
	DrewInnerPoints Draws = drewInnerPoints // goroutines could have switched inside a call of the standard library
)

// ListAlternatives makes a replay fill in b when it ends. Call it before [Runtime.Run].
func (r *Runtime) ListAlternatives(b *Alternatives) {
	*b = Alternatives{List: b.List[:0], Reduction: b.Reduction, Exits: b.Exits}
	r.alternatives, r.options.explores, r.options.exits = b, r.options.replay, b.Exits && r.options.replay
	var longest uint32
	if r.options.stallsBriefly() {
		longest = uint32(cmp.Or(r.options.stallLimit, longestStall))
		b.LongestStall = StallTime(kernel.Choice{Value: int64(longest)})
	}
	if b.Reduction != nil && r.options.explores {
		r.options.guide = &b.Reduction.guide
		b.Reduction.prepare(b.Exits)
		r.options.guide.longestStall = longest
	}
}

// noteNextEvent tells the reduced search what could overtake a goroutine, apart from the timers of its program.
func (r *Runtime) noteNextEvent() {
	if r.options.guide == nil {
		return
	}
	if at, ok := r.sim.Next(); ok {
		door.nextEvent(epoch + int64(at))
	} else {
		door.nextEvent(0)
	}
}

// EndAlternatives leaves the rest of the run out of the alternatives. Only its first call counts.
// timed says that virtual time has passed, see [Alternatives.Timed].
func (r *Runtime) EndAlternatives(timed bool) {
	if b := r.alternatives; r.options.explores && !b.ended {
		list, seen := door.alternatives()
		b.ended, b.listed, b.Partial = true, len(list), seen.partial
		b.Timed = (timed || seen.draws&drewTimers != 0) && r.options.stallsBriefly()
		door.recording().held, door.recording().ending = true, true
	}
}

// HoldAlternatives leaves a part of the run out of the alternatives, from a call with true to a call with false.
// A systematic search then runs that part in the default order.
func (r *Runtime) HoldAlternatives(hold bool) {
	if b := r.alternatives; r.options.explores && hold != (len(b.held)%2 == 1) {
		list, _ := door.alternatives()
		b.held = append(b.held, len(list))
		door.recording().held = hold || b.ended
	}
}

// HasCountedGoroutines reports whether a program has counted or listed its goroutines. It is valid during a replay.
func (r *Runtime) HasCountedGoroutines() bool {
	_, seen := door.alternatives()
	return seen.observes
}

// isHeld reports whether the runtime has listed entry i while alternatives were held.
func (b *Alternatives) isHeld(i int) bool {
	changes, _ := slices.BinarySearch(b.held, i+1)
	return changes%2 == 1
}

// keepAlternatives copies the alternatives out of the runtime.
func (r *Runtime) keepAlternatives() {
	if !r.options.explores {
		return
	}
	r.EndAlternatives(true) // unless the test has ended
	list, seen := door.alternatives()
	b := r.alternatives
	b.Path, b.Operations, b.Concurrent, b.Draws = seen.arrived, seen.visits, seen.concurrent, Draws(seen.draws)
	b.Exits = b.Exits || seen.observes
	if seen.readClocks <= len(seen.readings) {
		for _, at := range seen.readings[:seen.readClocks] {
			b.Readings = append(b.Readings, time.Duration(at))
		}
	}
	for _, tie := range seen.ties {
		if tie[0] != 0 {
			b.Ties = append(b.Ties, [2]string{place(tie[0]), place(tie[1])})
		}
	}
	var point string
	for i, x := range list {
		if i == 0 || x.kind != list[i-1].kind || x.process != list[i-1].process {
			point = pointName(r.nodes[x.process], uint16(x.kind))
		}
		c := kernel.Choice{Point: point, Of: x.key, Value: int64(x.value)}
		if x.cost == implied {
			b.Implied = append(b.Implied, c)
		} else if i < b.listed && !b.isHeld(i) {
			b.List = append(b.List, Alternative{Choice: c, Preempts: x.cost == preempts, Path: x.path})
		}
	}
	if r.options.guide != nil {
		b.Reduction.learn(door.recording(), b.Partial)
		b.Reduction.prepare(b.Exits)
	}
}
