package runtime

import "unsafe"

// simVariables gives every simulated process its own package variables, as a real one
// has. Those of the process that runs are where the linker has put them, so compiled
// code needs no change. Those of the others are in images. When another process runs,
// they change places, as registers do.
type simVariables struct {
	on bool

	// What the linker made, copied before any package of a program was initialized.
	low, high       uintptr // the data segments, up to the last variable of a program
	endOfInitial    uintptr // from here on everything is zero in the beginning
	initial         uintptr // a copy of low to endOfInitial
	withPointers    [2]simVariable
	all             []simVariable // of programs, by address
	own             []simVariable // those of them that are exchanged, joined where possible, and then those found in this run
	inOrder         int           // how many of own were known before, which are in order
	constants       []simVariable // the others of programs, in any order
	tests           []simVariable // declared by the test: shared, but for the time of their initialization
	current         *simImage     // whose variables are in place
	world           *simImage     // that of the test and the simulator
	images          [1 << 12]*simImage
	used            int // of images
	free            []*simImage
	exchanges       uint64
	sharedByMistake bool // a process has changed a variable that was taken for a constant

	// Goroutines that packages have started before main, see sim_init.go.
	initializing bool   // before main
	freezing     uint32 // which of them stop; none outside of simulations
	mu           mutex
	frozen       gQueue
}

var simVars simVariables

// contains reports whether an address is in the variable.
func (r *simVariable) contains(p uintptr) bool { return p-r.at < r.size }

// simConstantSize is from which size on a variable with an initial value is taken for a
// table that nobody writes to. Exchanging these would take most of the time. See findWritten.
// Not with the race detector, which would report what processes share by mistake.
const simConstantSize = 256

// keepInitialData keeps what the linker made.
func (v *simVariables) keepInitialData() {
	d := &firstmoduledata
	v.low, v.endOfInitial = min(d.noptrdata, d.data)&^7, max(d.enoptrdata, d.edata)
	v.withPointers = [2]simVariable{{at: d.data, size: d.edata - d.data}, {at: d.bss, size: d.ebss - d.bss}}
	v.initial = uintptr(sysAlloc(v.endOfInitial-v.low, &memstats.other_sys, "simulated variables"))
	memmove(unsafe.Pointer(v.initial), unsafe.Pointer(v.low), v.endOfInitial-v.low)
}

// separate says which variables each process has for itself. Both lists are in order.
func (v *simVariables) separate(programs, tests []simVariable) {
	d := &firstmoduledata
	v.all, v.tests = nil, tests
	counters := false // are before the variable
	for _, r := range programs {
		if r.at < d.covctrs || r.at >= d.ecovctrs { // what go test -cover counts is for all
			r.joined = r.joined && !counters
			v.all = append(v.all, r)
		}
		counters = r.at >= d.covctrs && r.at < d.ecovctrs
	}
	v.high = max(d.edata, d.ebss)
	for _, list := range [...][]simVariable{v.all, tests} {
		if n := len(list); n > 0 {
			v.high = max(v.high, (list[n-1].at+list[n-1].size+7)&^7)
		}
	}
	for i := range v.all {
		r := &v.all[i]
		r.constant = !raceenabled && (r.constant || r.size >= simConstantSize) && r.at+r.size <= v.endOfInitial && v.isInitial(r)
	}
	v.own = make([]simVariable, 0, len(v.all)) // it never grows, so that the garbage collector can read it meanwhile
	v.findOwn()
	v.world = v.newImage()
	v.current = v.world
	simShadow.find()
	v.on = true
}

// simNearby is how many bytes of constants are exchanged with the variables around them: a
// place more takes longer.
const simNearby = 64

// findOwn lists the variables that are exchanged, and the others.
func (v *simVariables) findOwn() {
	v.own, v.constants = v.own[:0], v.constants[:0]
	joined := false // all since the last one of own
	before := 0     // constants up to there
	for _, r := range v.all {
		joined = joined && r.joined
		if r.constant {
			v.constants = append(v.constants, r)
			continue
		}
		if n := len(v.own); joined && r.at-v.own[n-1].at-v.own[n-1].size <= simNearby {
			v.own[n-1].size = r.at + r.size - v.own[n-1].at
			v.constants = v.constants[:before]
			continue
		}
		v.own = append(v.own, r)
		joined, before = true, len(v.constants)
	}
	v.inOrder = len(v.own)
}

// isInitial reports whether a variable is as the linker made it.
func (v *simVariables) isInitial(r *simVariable) bool {
	return memequal(unsafe.Pointer(r.at), unsafe.Pointer(v.initial+r.at-v.low), r.size)
}

// findWritten looks whether a constant has changed, and exchanges it from now on. It is called
// before and after the variables of the test are in place. What the test has written is for
// nobody else. What a process has written was shared, so the run has to be repeated.
func (v *simVariables) findWritten(byTest bool) {
	for i := len(v.constants) - 1; i >= 0; i-- {
		r, last := v.constants[i], len(v.constants)-1
		if v.isInitial(&r) {
			continue
		}
		v.constants[i] = v.constants[last]
		v.constants = v.constants[:last]
		v.own = append(v.own, r)
		for k := range v.all {
			if v.all[k].at == r.at {
				v.all[k].constant = false
			}
		}
		if !byTest {
			v.sharedByMistake = true
			v.reset(&r)
		}
	}
}

// reset makes a variable with an initial value as the linker made it.
func (v *simVariables) reset(r *simVariable) {
	initial := v.initial + r.at - v.low
	if writeBarrier.enabled && v.withPointers[0].contains(r.at) {
		bulkBarrierPreWrite(r.at, initial, r.size, nil)
	}
	memmove(unsafe.Pointer(r.at), unsafe.Pointer(initial), r.size)
}

// mustRepeat reports whether processes have shared a variable since the last call.
func (v *simVariables) mustRepeat() bool {
	was := v.sharedByMistake
	v.sharedByMistake = false
	return was
}

// load puts the variables of a process in place, or those of the test for nil. It runs
// on the system stack, so that no garbage collection ends in between.
func (v *simVariables) load(to *simImage) {
	if !v.on {
		return
	}
	if to == nil {
		to = v.world
	}
	from := v.current
	if from == to {
		return
	}
	if from == v.world || to == v.world {
		v.findWritten(from == v.world)
	}
	v.exchanges++
	v.exchange(v.own, from, to)
	simShadow.exchange(v.own, from, to)
	if from.hasTests || to.hasTests {
		v.exchangeTests(from.forTests(), to.forTests())
	}
	v.current = to
}

// exchange moves variables out of place into one image, and puts those of another one
// in place.
func (v *simVariables) exchange(list []simVariable, from, to *simImage) {
	marking := writeBarrier.enabled
	for i := range list {
		r := &list[i]
		offset := r.at - v.low
		if marking && (v.withPointers[0].contains(r.at) || v.withPointers[1].contains(r.at)) {
			bulkBarrierPreWrite(r.at, to.base+offset, r.size, nil)
		}
		memmove(unsafe.Pointer(from.base+offset), unsafe.Pointer(r.at), r.size)
		memmove(unsafe.Pointer(r.at), unsafe.Pointer(to.base+offset), r.size)
	}
}

func (v *simVariables) exchangeTests(from, to *simImage) {
	v.exchange(v.tests, from, to)
	simShadow.forget(v.tests)
}

// exchangeStats returns how often variables were exchanged, and how much each time.
func (v *simVariables) exchangeStats() (count, size, places uint64) {
	for i := range v.own {
		size += uint64(v.own[i].size)
	}
	return v.exchanges, size, uint64(len(v.own))
}

// simLoadVariables puts the variables in place that a goroutine is to see. Those of no
// process make do with any while a simulation runs; see simUseTestVariables.
func simLoadVariables(gp *g) {
	if !simVars.on || !simOn(gp.bubble) {
		return
	}
	if p := gp.bubble.simProcess(gp.sim.process); p != nil {
		simVars.load(p.variables)
	} else if simVars.freezing == simFreezeNone {
		simVars.load(nil)
	}
}

// simUseTestVariables puts those of the test in place.
func simUseTestVariables() {
	if simVars.on && simVars.current != simVars.world {
		systemstack(func() { simVars.load(nil) })
	}
}

// semaphore returns an address that stands for a semaphore in a variable of the process
// that runs, and of no other.
func (v *simVariables) semaphore(addr *uint32) *uint32 {
	p := uintptr(unsafe.Pointer(addr))
	if !v.on || v.current == v.world || !v.isOwn(p) {
		return addr
	}
	return (*uint32)(unsafe.Pointer(v.current.base + p - v.low))
}

// semaphoreOf returns the same for a semaphore of a process.
func (v *simVariables) semaphoreOf(p *simProcess, addr uintptr) uintptr {
	if !v.on || p == nil || p.variables == nil || !v.isOwn(addr) {
		return addr
	}
	return p.variables.base + addr - v.low
}

// isOwn reports whether an address is in a variable that each process has for itself.
func (v *simVariables) isOwn(p uintptr) bool {
	if p < v.low || p >= v.high {
		return false
	}
	for k := v.inOrder; k < len(v.own); k++ {
		if v.own[k].contains(p) {
			return true
		}
	}
	i, j := 0, v.inOrder
	for i < j {
		h := int(uint(i+j) >> 1)
		if v.own[h].at+v.own[h].size <= p {
			i = h + 1
		} else {
			j = h
		}
	}
	return i < v.inOrder && v.own[i].contains(p)
}
