package runtime

import "unsafe"

// A run of the reduced search follows a guide, and records its steps. A step is what one goroutine does from
// one decision of the scheduler to the next. Package simgo finds the steps that race, and makes the next
// guide; see its file reduction.go. sim_access.go says what each operation accesses.
//
// After the guide the run goes on in the default order, but passes over two kinds of goroutines. A sleeper
// is passed over because an earlier run has covered its next step, until a step conflicts with that step.
// A goroutine that is about to lock a locked mutex is passed over because it would only wait.

// simRecorded is the recording of the current run. There is one simulation at a time.
var simRecorded simRecorder

type simRecorder struct {
	simRecording
	on      bool
	guide   *simGuide
	inStep  bool    // the last step is being taken; false while the simulator works
	begun   bool    // that step has accessed something or woken a goroutine
	direct  bool    // the code under test is about to use a channel, and that begins the step
	meetsAt uintptr // the channel at which the step is about to wake its partner, see meet
	waited  bool    // time has passed or the simulator has worked since the last step
	contest bool    // since then, the scheduler has had a choice
	holding bool    // steps are held; that begins only when no goroutine is left that earlier steps could race with
	picked  uint32  // the position in the run queue of the goroutine that the last pick has chosen
	path    uint64
	stalls  simStallRecorder
	timers  []simSetTimer // whose time has not come

	// The state of the table simRoom.objects.
	epoch uint32
	known uint32
}

// simRoom is the memory of the recording. It must have no pointers. Otherwise the garbage collector scans its
// megabytes in each cycle, and lets the heap grow in proportion.
var simRoom struct {
	// The objects that were accessed since the simulator last worked. It may have collected garbage then.
	objects [2 * simMostObjects]simRecordedObject

	steps    [1 << 15]simStep
	accesses [1 << 17]simStepAccess
	enabled  [1 << 18]uint64
	cases    [1 << 12]simSelection
	places   [1 << 16]simStallPlace
	timers   [1 << 8]simSetTimer
	moments  [1 << 9]int64
	broken   [1 << 8]simException
}

const simMostObjects = 1 << 13

// simRecordedObject is a slot of the hash table of objects.
type simRecordedObject struct {
	key           uintptr // the address and the kind
	epoch         uint32  // the slot is empty unless this is the current epoch
	number, class uint32
	step          int32  // the last that has accessed it
	modes         uint16 // in which that step has, as bits
	exceptions    uint8
}

// begin begins the recording of a run. Without a guide there is none.
func (r *simRecorder) begin(guide *simGuide) {
	r.simRecording = simRecording{
		steps:     simRoom.steps[:0],
		accesses:  simRoom.accesses[:0],
		enabled:   simRoom.enabled[:0],
		cases:     simRoom.cases[:0],
		places:    simRoom.places[:0],
		broken:    simRoom.broken[:0],
		moments:   simRoom.moments[:0],
		redundant: -1,
	}
	r.on, r.guide, r.path, r.holding = guide != nil, guide, 0, false
	r.stalls, r.timers = simStallRecorder{}, simRoom.timers[:0]
	r.settle()
}

// settle is called when the simulator has worked. Every step from now on comes after all steps so far.
func (r *simRecorder) settle() {
	if r.ending {
		r.stop(simExplored.partial)
	}
	r.inStep, r.waited, r.contest, r.known = false, true, false, 0
	r.epoch++
}

// stop ends the recording. partial says that it lacks steps that matter.
func (r *simRecorder) stop(partial bool) {
	if r.on {
		r.on, r.inStep, r.partial = false, false, r.partial || partial
	}
}

// decide begins the next step, and returns the goroutine that takes it. running is the goroutine at whose
// visit this is, or nil for a pick.
func (r *simRecorder) decide(b *simBubble, running *g) (next *g) {
	first := running
	if first == nil {
		first = b.head.ptr()
	}
	if len(r.steps) == cap(r.steps) || len(r.enabled)+int(b.waiting) >= cap(r.enabled) {
		r.stop(true)
		return first
	}
	from := len(r.enabled)
	var enabled *g // the first that is
	consider := func(gp *g) {
		if gp.sim.process == 0 && (running != nil || b.waiting > 1) {
			r.partial = true // its accesses are not recorded
		}
		if gp.simWouldWait() {
			return
		}
		r.enabled = r.enabled[:len(r.enabled)+1]
		r.enabled[len(r.enabled)-1], r.path = gp.sim.id, simMix(r.path, gp.sim.id)
		if enabled == nil {
			enabled = gp
		}
		if next == nil && r.mayStep(gp) {
			next = gp
		}
	}
	if running != nil {
		consider(running)
	}
	for gp := b.head.ptr(); gp != nil; gp = gp.schedlink.ptr() {
		consider(gp)
	}
	switch {
	case enabled == nil:
		next = first // and it finds the mutex locked, see simRecordLock
	case next == nil:
		next = enabled
		r.wakeAll()
	}
	contested := b.waiting > 1 || running != nil && b.waiting > 0
	r.contest = r.contest || contested
	r.holding = r.held && (r.holding || r.waited || !contested)
	r.open(next, from)
	return next
}

// mayStep reports whether the guide lets a goroutine take the next step.
func (r *simRecorder) mayStep(gp *g) bool {
	if n := len(r.steps); n < len(r.guide.goroutines) {
		return r.guide.goroutines[n] == gp.sim.id
	}
	for i := range r.guide.sleepers {
		if s := &r.guide.sleepers[i]; s.goroutine == gp.sim.id && s.wakes < 0 {
			return false
		}
	}
	return true
}

// wakeAll is called when only sleepers can go on. The rest of the run repeats an earlier run.
func (r *simRecorder) wakeAll() {
	if r.redundant < 0 {
		r.redundant = len(r.steps)
	}
	for i := range r.guide.sleepers {
		if s := &r.guide.sleepers[i]; s.wakes < 0 {
			s.wakes = len(r.steps)
		}
	}
}

// open adds a step. The goroutines that could have taken it begin at r.enabled[enabled].
func (r *simRecorder) open(gp *g, enabled int) {
	if r.waited {
		r.beginStretch(gp.bubble.now)
	}
	r.steps = r.steps[:len(r.steps)+1]
	r.inStep = true
	r.steps[len(r.steps)-1] = simStep{
		goroutine: gp.sim.id,
		path:      r.path,
		wokenBy:   gp.sim.wokenBy - 1,
		metIn:     gp.sim.metIn - 1,
		known:     r.known,
		accesses:  int32(len(r.accesses)),
		enabled:   int32(enabled),
		cases:     int32(len(r.cases)),
		first:     r.waited,
		held:      r.holding,
	}
	gp.sim.wokenBy, gp.sim.metIn, gp.sim.lastStep = 0, 0, int32(len(r.steps))
	r.waited, r.meetsAt, r.path = false, 0, simMix(r.path, gp.sim.id)
	r.add(r.object(unsafe.Pointer(&simEverything), simIsOther), simStepAccess{mode: simModeRead})
	r.begun = false
	if gp.sim.firedBy != 0 { // from now on the timer cannot be stopped
		r.add(r.object(unsafe.Pointer(gp.sim.firedBy), simIsOther), simStepAccess{mode: simModeRead})
	}
	if gp.sim.inSimulator != 0 {
		r.add(r.object(unsafe.Pointer(&simSimulator), simIsOther), simStepAccess{mode: simModeWrite})
	}
}

// wake notes that the current step lets a goroutine go on, or starts it.
func (r *simRecorder) wake(gp *g) {
	if r.inStep && !gp.sim.ended {
		r.turnAside()
		if waker := getg().m.curg; waker != nil {
			gp.sim.lastPlace = waker.sim.lastPlace
		}
		gp.sim.wokenBy, gp.sim.lastStep = int32(len(r.steps)), int32(len(r.steps))
		r.begun, r.direct = true, false
	}
}

// chooseCase returns the choice of a select among n cases.
func (r *simRecorder) chooseCase(n uint32) (v uint32) {
	r.turnAside()
	if len(r.cases) == cap(r.cases) || !r.inStep {
		r.stop(true)
		return 0
	}
	if i := len(r.cases); i < len(r.guide.cases) {
		v = min(r.guide.cases[i], n-1)
	}
	r.cases = r.cases[:len(r.cases)+1]
	r.cases[len(r.cases)-1], r.path = simSelection{taken: v, ready: n}, simMix(r.path, uint64(n)<<32|uint64(v))
	return v
}

// object returns the record of an object. It numbers the objects in the order of their first access, because
// their addresses differ between runs.
func (r *simRecorder) object(p unsafe.Pointer, kind simObjectKind) *simRecordedObject {
	key := uintptr(p)<<3 | uintptr(kind)
	// Most runs have few objects, so the first try is among a few slots that stay in the processor's cache.
	const nearSlots = 256
	hash := simMix(uint64(key), 0)
	for i, next := hash%nearSlots, hash/nearSlots; ; i, next = next, next+1 {
		o := &simRoom.objects[i%uint64(len(simRoom.objects))]
		if o.epoch == r.epoch && o.key == key {
			return o
		}
		if o.epoch == r.epoch {
			continue
		}
		if r.known++; r.known >= simMostObjects {
			r.stop(true)
		}
		*o = simRecordedObject{key: key, epoch: r.epoch, number: r.known, class: simClassOf(p, kind), step: -1}
		for _, e := range r.guide.exceptions {
			if e.class == o.class {
				o.exceptions |= e.kind
			}
		}
		return o
	}
}

// accessed reports whether the current step has accessed an object.
func (r *simRecorder) accessed(o *simRecordedObject) bool { return int(o.step) == len(r.steps)-1 }

// add adds an access of an object to the current step, and wakes the sleepers that it conflicts with.
func (r *simRecorder) add(o *simRecordedObject, a simStepAccess) {
	if !r.accessed(o) {
		o.step, o.modes = int32(len(r.steps)-1), 0
	}
	if o.modes&(1<<a.mode) != 0 && a.mode != simModeAdd {
		return
	}
	if len(r.accesses) == cap(r.accesses) {
		r.stop(true)
		return
	}
	o.modes |= 1 << a.mode
	a.object, a.class = o.number, o.class
	r.accesses = r.accesses[:len(r.accesses)+1]
	r.accesses[len(r.accesses)-1], r.begun, r.direct = a, true, false
	r.path = simMix(r.path+uint64(r.known), uint64(a.object)<<8|uint64(a.mode))
	if len(r.steps) < len(r.guide.goroutines) {
		return // the sleepers are those of the last step of the guide
	}
	for i := range r.guide.sleepers {
		if s := &r.guide.sleepers[i]; s.wakes < 0 && s.footprint.conflicts(a) {
			s.wakes = len(r.steps) - 1
		}
	}
}

// assume notes that the run has done what only an exception allows for an object.
func (r *simRecorder) assume(o *simRecordedObject, exception uint8) {
	if o.exceptions&exception == exception {
		return
	}
	o.exceptions |= exception
	if len(r.broken) < cap(r.broken) { // a later run reports the others
		r.broken = r.broken[:len(r.broken)+1]
		r.broken[len(r.broken)-1] = simException{o.class, exception}
	}
}

// visit lets the guide decide who goes on at a visit. It returns the goroutine that preempts, or nil.
func (r *simRecorder) visit(gp *g) *g {
	if !r.inStep || gp.sim.unlocks {
		return nil
	}
	b := &gp.bubble.sim
	if b.aims() {
		for range gp.bubble.simProcess(gp.sim.process).aimedStalls {
			r.stop(true) // the bounded search aims such long stalls
			return nil
		}
	}
	b.admit()
	if next := r.decide(b, gp); next != gp {
		return next
	}
	return nil
}

// pick lets the guide decide who gets the turn.
func (r *simRecorder) pick(b *simBubble) {
	if r.picked = 0; !r.on {
		return
	}
	next := r.decide(b, nil)
	for gp := b.head.ptr(); gp != next; gp = gp.schedlink.ptr() {
		r.picked++
	}
}

// simClassOf returns what an object has in common with the same object in another run. That is where a channel
// was made, where a variable is, or else where the object is in its block of memory and how large that is.
func simClassOf(p unsafe.Pointer, kind simObjectKind) uint32 {
	var where uint64
	switch span := spanOfHeap(uintptr(p)); {
	case kind == simIsChannel, kind == simIsSenders:
		where = uint64((*hchan)(p).sim.madeAt)
	case span == nil && isGoPointerWithoutSpan(p):
		where = uint64(uintptr(p))
	case span != nil && span.spanclass != tinySpanClass: // tiny objects share a block with whichever come before
		where = uint64(span.elemsize)<<32 | uint64((uintptr(p)-span.base())%span.elemsize)
	}
	return uint32(simMix(where, uint64(kind)))
}
