package runtime

import "unsafe"

// simKept is an object with a weak pointer, a finalizer or a cleanup. It lives until its process ends.
type simKept struct {
	pointers [3]unsafe.Pointer // the object, the function that would run, and its argument
	hidden   [3]uintptr        // pointers, during a search for leaks
	weak     bool
	reached  bool // a goroutine or a variable leads to the object, so no finalizer would run
}

// simKeepWeak keeps what a simulated process has a weak pointer to. Otherwise the garbage collector
// would decide what the program finds behind it.
func simKeepWeak(target unsafe.Pointer) {
	if !simulated() {
		return
	}
	bubble := getg().bubble
	p := bubble.simProcess(getg().sim.process)
	if isNew := p.weakTargets.Add(uintptr(simMix(0, uint64(uintptr(target))))); !isNew {
		return
	}
	p.weaklyHeld = append(p.weaklyHeld, simKept{pointers: [3]unsafe.Pointer{target}, weak: true})
	var pc [1]uintptr
	if callers(3, pc[:]) == 1 && !simSiteAt(pc[0]).trusted { // the caller of weak.Make
		bubble.sim.memoryUse.finalizer = pc[0]
	}
}

// simKeepFinalized keeps an object for which the code under test has set a finalizer or a cleanup
// at pc. These never run, so the goroutines that they would stop must not count as leaked.
func simKeepFinalized(object, f, arg any, pc uintptr) {
	if gp := getg(); f != nil && !simSiteAt(pc).trusted {
		p := gp.bubble.simProcess(gp.sim.process)
		p.weaklyHeld = append(p.weaklyHeld, simKept{pointers: [3]unsafe.Pointer{efaceOf(&object).data, efaceOf(&f).data, efaceOf(&arg).data}})
		gp.bubble.sim.memoryUse.finalizer = pc
	}
}
