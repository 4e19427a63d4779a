package runtime

import "unsafe"

// simKeepWeak keeps what a simulated process has a weak pointer to until the process ends.
// Otherwise the garbage collector would decide what the program finds behind it.
func simKeepWeak(target unsafe.Pointer) {
	gp := getg()
	if !simOn(gp.bubble) {
		return
	}
	if p := gp.bubble.simProcess(gp.sim.process); p != nil && getWeakHandle(target) == nil {
		p.weaklyHeld = append(p.weaklyHeld, target)
	}
}

// simKeepFinalized keeps an object for which the code under test has set a finalizer or a cleanup
// at pc. These never run, so the goroutines that they would stop must not count as leaked.
func simKeepFinalized(object any, pc uintptr) {
	if gp := getg(); !simSiteAt(pc).trusted {
		p := gp.bubble.simProcess(gp.sim.process)
		p.weaklyHeld = append(p.weaklyHeld, efaceOf(&object).data)
	}
}
