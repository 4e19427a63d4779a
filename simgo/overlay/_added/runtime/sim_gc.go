package runtime

import "internal/runtime/atomic"

// A garbage collection that begins while a program runs interrupts its goroutines. When it
// does depends on the machine, and the order of timers that are due at the same time can
// depend on it. So the collector waits until the programs do: the simulator collects
// between two events, and is done before the next one.
var simGC struct {
	active atomic.Bool // a simulation runs
	used   atomic.Bool // a simulation has run
	due    atomic.Bool

	reached           atomic.Uint64 // the largest size in bytes to which the heap has grown, see simLeastGoal
	before, allocated uint64        // bytes that were allocated before the latest run, and in it
}

// simMaxGarbage is how many bytes programs may allocate within one event beyond the size
// at which the collector is to begin. Then it does not wait any longer.
const simMaxGarbage = 1 << 29

// simDelayGC reports whether a garbage collection is not to begin now. The simulator runs
// it at once.
func simDelayGC(t gcTrigger) bool {
	if !simGC.active.Load() || t.kind == gcTriggerCycle {
		return false
	}
	if gp := getg(); simOn(gp.bubble) && gp == gp.bubble.main {
		simCollect()
		return true
	}
	simGC.due.Store(true) // also to wait for one that begins now
	trigger, _ := gcController.trigger()
	return gcController.heapLive.Load() <= trigger+simMaxGarbage
}

// simCollect runs a garbage collection to the end of its marking. What is left, sweeping,
// interrupts nobody. One that has begun during an event ends first.
func simCollect() {
	simGC.due.Store(false)
	size := min(gcController.heapLive.Load(), gcController.heapGoal(), simMostKept)
	simGC.reached.Store(max(simGC.reached.Load(), size))
	n := work.cycles.Load()
	gcWaitOnMark(n)
	gcStart(gcTrigger{kind: gcTriggerCycle, n: n + 1})
	gcWaitOnMark(n + 1)
}

// simPacedHeap returns the size of the heap to which GOGC applies. Memory without pointers costs the
// collector little, and can be the contents of large files. So beyond 16 MiB only a small part counts.
func (c *gcControllerState) simPacedHeap() uint64 {
	if !simGC.used.Load() {
		return c.heapMarked
	}
	return min(c.heapMarked, c.lastHeapScan+16<<20+c.heapMarked/32)
}

// simMostKept is up to how many bytes the goal of the heap never falls.
const simMostKept = 256 << 20

// simLeastGoal returns the size that the heap may reach whatever is live. The heap keeps its memory, so using all of it again
// costs nothing, and saves collections.
func simLeastGoal() uint64 { return simGC.reached.Load() }

// simBeginGC keeps garbage collections out of the events from now on, and waits for the
// end of one that has begun.
func simBeginGC() {
	simGC.active.Store(true)
	simGC.used.Store(true)
	gcWaitOnMark(work.cycles.Load())
	if simShouldCollectEarly() {
		simCollect()
	}
	simGC.before = gcController.totalAlloc.Load()
}

// simShouldCollectEarly reports whether a run like the last one would need a collection, and the heap is at least half full. A
// collection is much cheaper between two runs, when no process is alive.
func simShouldCollectEarly() bool {
	trigger, _ := gcController.trigger()
	size := gcController.heapLive.Load()
	return size+simGC.allocated > trigger && size > trigger/2
}

// simEndGC lets them begin at any time again.
func simEndGC() {
	simGC.allocated = gcController.totalAlloc.Load() - simGC.before
	simGC.active.Store(false)
}
