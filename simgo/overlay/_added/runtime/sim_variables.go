package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// simVariables gives every simulated process its own package variables, as a real one
// has. Those of the process that runs are where the linker has put them, so compiled
// code needs no change. Those of the others are in images. When another process runs,
// they change places, as registers do.
type simVariables struct {
	on    bool
	epoch atomic.Uint32 // counts when a simulation begins or ends, so it is odd while variables are swapped

	// What the linker made, copied before any package of a program was initialized.
	low, high    uintptr // the data segments, up to the last variable of a program
	endOfInitial uintptr // from here on everything is zero in the beginning
	initial      uintptr // a copy of low to endOfInitial
	withPointers [2]simVariable

	all     []simVariable // of programs, by address, joined where possible
	own     []simVariable // the parts of them that are exchanged: those outside of shared pages
	tests   []simVariable // declared by the test: shared, but for the time of their initialization
	pages   simPages
	current *simImage                    // whose variables are in place
	world   *simImage                    // that of the test and the simulator
	images  [2*simMaxNodes + 1]*simImage // a node can start before its last process is gone
	used    int                          // of images
	free    []*simImage

	// Goroutines that packages have started before main, see sim_init.go.
	initializing bool   // before main
	freezing     uint32 // which of them stop; none outside of simulations
	mu           mutex
	frozen       gQueue
}

var simVars simVariables

// contains reports whether an address is in the variable.
func (r *simVariable) contains(p uintptr) bool { return p-r.at < r.size }

func (r *simVariable) end() uintptr { return r.at + r.size }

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
	v.tests = tests
	v.pages.init(v.low, v.endOfInitial)
	var run simVariable // the latest variables with nothing else between them
	for _, r := range programs {
		if r.at >= d.covctrs && r.at < d.ecovctrs { // what go test -cover counts is for all
			v.share(run)
			run = simVariable{}
			continue
		}
		if !r.joined || run.size == 0 {
			v.share(run)
			run = simVariable{at: r.at}
		}
		if run.size != 0 && r.at-run.end() < simNearby && r.use == v.all[len(v.all)-1].use {
			last := &v.all[len(v.all)-1]
			last.size = r.end() - last.at
		} else {
			v.all = append(v.all, r)
		}
		run.size = r.end() - run.at
	}
	v.share(run)
	v.high = max(d.edata, d.ebss)
	for _, list := range [...][]simVariable{v.all, tests} {
		if n := len(list); n > 0 {
			v.high = max(v.high, (list[n-1].end()+7)&^7)
		}
	}
	// It never grows, so that the garbage collector can read it meanwhile.
	v.own = make([]simVariable, 0, len(v.all)+len(v.pages.states))
	v.findOwn()
	v.world = v.newImage()
	v.current = v.world
	simShadow.find()
	v.on = true
}

// simNearby is the number of bytes below which padding is exchanged with the variables around it.
const simNearby = 64

// findOwn lists the variables that are exchanged.
func (v *simVariables) findOwn() {
	v.own = v.own[:0]
	for _, r := range v.all {
		for at := r.at; at < r.end(); {
			end := min(alignUp(at+1, physPageSize), r.end())
			switch n := len(v.own); {
			case !v.pages.isExchanged(at):
			case at > r.at && n > 0 && v.own[n-1].end() == at:
				v.own[n-1].size += end - at
			default:
				v.own = append(v.own, simVariable{at: at, size: end - at, use: r.use})
			}
			at = end
		}
	}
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
	v.ownWrittenPages()
	v.exchange(v.own, from, to)
	simShadow.exchange(v.own, from, to)
	if from.hasTests || to.hasTests {
		v.exchangeTests(from.forTests(), to.forTests())
	}
	from.settled = from.inMain
	v.current = to
}

// exchange moves variables out of place into one image, and puts those of another one
// in place. It saves no variable that cannot have changed, and loads none that nobody can read.
func (v *simVariables) exchange(list []simVariable, from, to *simImage) {
	marking := writeBarrier.enabled
	for i := range list {
		r := &list[i]
		save, load := r.use == simUseAny || !from.settled, r.use != simUseNone || !to.settled
		if !save && !load {
			continue
		}
		if load && marking && (v.withPointers[0].contains(r.at) || v.withPointers[1].contains(r.at)) {
			bulkBarrierPreWrite(r.at, to.base+r.at-v.low, r.size, nil)
		}
		for at := r.at; at < r.end(); {
			const chunk = 4096 // stays in the fastest cache between the two copies
			size := min(chunk-at%chunk, r.end()-at)
			if save {
				memmove(unsafe.Pointer(from.base+at-v.low), unsafe.Pointer(at), size)
			}
			if load {
				memmove(unsafe.Pointer(at), unsafe.Pointer(to.base+at-v.low), size)
			}
			at += size
		}
	}
}

func (v *simVariables) exchangeTests(from, to *simImage) {
	v.exchange(v.tests, from, to)
	simShadow.forget(v.tests)
}

// simLoadVariables puts the variables in place that a goroutine is to see. Those of no
// process make do with any while a simulation runs; see simUseTestVariables.
func simLoadVariables(gp *g) {
	if !simVars.on || !simOn(gp.bubble) {
		return
	}
	if p := gp.bubble.simProcess(gp.sim.process); p != nil {
		if p.variables != simVars.current {
			simVars.load(p.variables)
		}
	} else if simVars.freezing == simFreezeNone {
		simVars.load(nil)
	}
}

// simSwapEpoch returns simVars.epoch, if the caller is outside of the simulations of a binary that swaps variables.
//
//go:linkname simSwapEpoch
func simSwapEpoch() (epoch uint32, outside bool) {
	if simOn(getg().bubble) || !simVars.on {
		return 0, false
	}
	return simVars.epoch.Load(), true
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
	i, j := 0, len(v.all)
	for i < j {
		h := int(uint(i+j) >> 1)
		if v.all[h].end() <= p {
			i = h + 1
		} else {
			j = h
		}
	}
	return i < len(v.all) && v.all[i].contains(p)
}
