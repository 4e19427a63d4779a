package runtime

import (
	"internal/abi"
	"internal/runtime/atomic"
	"unsafe"
)

// The search for leaks is the garbage collection behind Go's goroutine leak profile. It marks from
// goroutines that can run, adds those that wait for something marked, and repeats. The goroutines
// that are left can never be woken. A simulation looks only at its own goroutines, and leaves their
// status alone.

// simLeakSearch is the bubble that searches for leaks, or nil.
var simLeakSearch *synctestBubble

// simLeakPass says what a search is for.
var simLeakPass struct {
	finalizers bool // it only finds the objects whose finalizers would run; every goroutine is a root
	final      bool // the run is over, so nobody will follow a weak pointer
}

// simFindLeaks sets leaked in the goroutines of all simulated processes.
func simFindLeaks(final bool) {
	simLeakSearch = getg().bubble
	simLeakPass.final = final
	for _, p := range simLeakSearch.sim.processes[1:] {
		p.hiddenTimers = make([]uintptr, len(p.timers.heap))
		for i := range p.weaklyHeld {
			simLeakPass.finalizers = simLeakPass.finalizers || !p.weaklyHeld[i].weak
		}
	}
	if simLeakPass.finalizers {
		simSearch()
		simLeakPass.finalizers = false
	}
	simSearch()
	simLeakSearch = nil
}

// simScannedConservatively says that the collector has met a goroutine that a signal has preempted, such as a watchdog on
// a busy machine. It takes each word in that goroutine's registers for a pointer, so a stale word can hide a leak.
var simScannedConservatively atomic.Bool

// simMostSearches limits the repeats, because a test that computes beside the simulation is preempted in each search.
const simMostSearches = 4

func simSearch() {
	for range simMostSearches {
		simScannedConservatively.Store(false)
		for work.goroutineLeak.pending.Store(true); work.goroutineLeak.pending.Load(); {
			simCollect()
		}
		if !simScannedConservatively.Load() {
			return
		}
	}
}

// simIsLeakRoot reports whether the search must take a goroutine for one that can run.
func simIsLeakRoot(gp *g) bool {
	if simLeakSearch == nil {
		return false
	}
	inProgram := gp.bubble == simLeakSearch && gp.sim.process != 0 && gp.sim.inSimulator == 0 && !gp.sim.inRuntime
	reported := gp.sim.member.group != nil && gp.sim.member.group.abandoned // by a panic that the test has recovered
	return simLeakPass.finalizers || !inProgram || reported
}

// simTinySize returns the size to allocate for a small object without pointers. Such objects share
// blocks, and a block is marked as a whole. A lock gets its own block, or its neighbors would decide
// whether it is reachable.
//
//go:nosplit
func simTinySize(size uintptr, typ *_type) uintptr {
	if size >= 8 && getg().sim.process != 0 && typ != nil && (typ.Kind() == abi.Struct || typ.Kind() == abi.Array) {
		return maxTinySize
	}
	return size
}

// simSetLeaked marks a goroutine that the search has not reached.
func simSetLeaked(gp *g) {
	if simLeakSearch == nil {
		casgstatus(gp, _Gwaiting, _Gleaked)
		return
	}
	gp.sim.leaked = true
}

// simBeginLeakSearch hides the pointers that only the simulation has. It also gives goroutines the
// wait reasons that they would have outside of a bubble, because the collector knows no others. The
// world is stopped.
func simBeginLeakSearch() {
	if simLeakSearch == nil {
		return
	}
	simEachRecord(func(object *unsafe.Pointer, hidden *uintptr) { *hidden, *object = uintptr(*object), nil })
	forEachGRace(func(gp *g) {
		if !simIsLeakRoot(gp) {
			gp.sim.leaked, gp.sim.waitReason, gp.waitreason = false, gp.waitreason, simPlainReason(gp.waitreason)
			// A value that is being sent can lie beside the channel, in the goroutine's closure.
			for s := gp.waiting; s != nil && gp.waitreason.isChanWait(); s = s.waitlink {
				s.elem.setUntraceable()
			}
		}
	})
}

// simEndLeakSearch undoes simBeginLeakSearch while the collector still marks. The world is stopped.
func simEndLeakSearch() {
	if simLeakSearch == nil {
		return
	}
	if simLeakPass.finalizers {
		for _, p := range simLeakSearch.sim.processes[1:] {
			for i := range p.weaklyHeld {
				k := &p.weaklyHeld[i]
				span := spanOfHeap(k.hidden[0]) // a tiny object is marked with its neighbors
				k.reached = span != nil && span.spanclass != tinySpanClass && isMarkedOrNotInHeap(unsafe.Pointer(k.hidden[0]))
			}
		}
	}
	simEachRecord(func(object *unsafe.Pointer, hidden *uintptr) {
		if *hidden != 0 {
			shade(*hidden)
			*(*uintptr)(unsafe.Pointer(object)), *hidden = *hidden, 0
		}
	})
	forEachGRace(func(gp *g) {
		if simIsLeakRoot(gp) {
			return
		}
		for s := gp.waiting; s != nil && gp.waitreason.isChanWait(); s = s.waitlink {
			if value := s.elem.uintptr(); value != 0 {
				shade(value)
			}
		}
		if gp.waitreason == simPlainReason(gp.sim.waitReason) {
			gp.waitreason = gp.sim.waitReason
		}
	})
}

// simEachRecord calls f for each pointer with which the simulation remembers an object of a program.
func simEachRecord(f func(object *unsafe.Pointer, hidden *uintptr)) {
	each := func(l *simMutexes) {
		for i := 0; l.at(i) != nil; i++ {
			f(&l.at(i).mutex, &l.at(i).hidden)
		}
	}
	forEachGRace(func(gp *g) {
		if gp.bubble == simLeakSearch && gp.sim.process != 0 {
			each(&gp.sim.mutexes)
		}
	})
	for _, p := range simLeakSearch.sim.processes[1:] {
		each(&p.left)
		for i := range p.touched.list {
			f(&p.touched.list[i].object, &p.touched.hidden[i])
		}
		f((*unsafe.Pointer)(unsafe.Pointer(&p.pools.slots)), &p.pools.hidden) // a real collector empties pools
		for i := range p.timers.heap {
			if t := &p.timers.heap[i].timer; *t == nil || (*t).state&timerZombie != 0 {
				f((*unsafe.Pointer)(unsafe.Pointer(t)), &p.hiddenTimers[i])
			}
		}
		for i := range p.weaklyHeld {
			if k := &p.weaklyHeld[i]; simLeakPass.finalizers || k.weak && simLeakPass.final || !k.weak && k.reached {
				for j := range k.pointers {
					f(&k.pointers[j], &k.hidden[j])
				}
			}
		}
	}
}

func simPlainReason(reason waitReason) waitReason {
	switch reason {
	case waitReasonSynctestChanReceive:
		return waitReasonChanReceive
	case waitReasonSynctestChanSend:
		return waitReasonChanSend
	case waitReasonSynctestSelect:
		return waitReasonSelect
	case waitReasonSynctestWaitGroupWait:
		return waitReasonSyncWaitGroupWait
	}
	return reason
}

// simIsSibling reports whether a goroutine belongs to the process that has called the system stack.
func simIsSibling(gp *g) bool {
	me := getg().m.curg
	return gp.bubble == me.bubble && gp.sim.process == me.sim.process
}

// simChannel is what a simulation knows of a channel.
type simChannel struct {
	maker    uint32 // the process that made it
	madeAt   uint32 // the lower half of the address of that code
	several  bool   // more than one goroutine has received from it
	receiver uint64 // the first goroutine that did
	group    uint64 // the ID of the group that made it; the garbage collector may not scan a channel
}

// simNoteReceiver is called when a goroutine is about to receive from a channel, which may be nil.
func simNoteReceiver(c *hchan) {
	if c == nil || c.sim.maker == 0 {
		return
	}
	if id := getg().sim.id; c.sim.receiver == 0 {
		c.sim.receiver = id
	} else if c.sim.receiver != id {
		c.sim.several = true
	}
}

// simWaitsUntil is called before a goroutine waits for a descriptor.
//
//go:linkname simWaitsUntil
func simWaitsUntil(deadline *bool) {
	if simulated() {
		getg().sim.deadline = deadline
	}
}

// describeWait adds who could end the wait of a goroutine.
func (i *simGoroutineInfo) describeWait(gp *g) {
	if i.inSimulator {
		i.timed = gp.sim.deadline != nil && *gp.sim.deadline
		return
	}
	for s := gp.waiting; s != nil; s = s.waitlink {
		c := s.c.get()
		if c == nil { // a lock, a Cond or a WaitGroup
			p := gp.bubble.simProcess(gp.sim.process)
			own := simVars.isOwn(s.elem.uintptr()) || p.variables != nil && s.elem.uintptr()-p.variables.base < simVars.high-simVars.low
			i.foreign = !own
			return
		}
		i.timed = i.timed || c.timer != nil && c.timer.when != 0
		i.foreign = i.foreign || c.sim.maker != gp.sim.process
		if simPlainReason(gp.waitreason) == waitReasonChanSend && !c.sim.several {
			i.receiver = c.sim.receiver
		}
	}
}
