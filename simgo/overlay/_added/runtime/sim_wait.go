package runtime

import "unsafe"

// A system call that waits for the simulator parks its goroutine directly. A channel would add two
// locks and a record to each read and write.

// simWait parks the calling goroutine until simWake is called with the same w. Meanwhile *w is the goroutine.
func simWait(w *uintptr) {
	gp := getg()
	*w, gp.sim.waiter = uintptr(unsafe.Pointer(gp)), w
	gopark(nil, nil, waitReasonSynctestChanReceive, traceBlockChanRecv, 2)
}

// simWake does nothing if the goroutine has been killed. Another goroutine can have its g by now.
func simWake(w *uintptr) {
	gp := guintptr(*w).ptr()
	if *w = 0; gp.sim.waiter == w {
		gp.sim.waiter = nil
		goready(gp, 2)
	}
}

// Package simgo/internal/linux finds both functions here.

//go:linkname simWaitHook
var simWaitHook = simWait

//go:linkname simWakeHook
var simWakeHook = simWake
