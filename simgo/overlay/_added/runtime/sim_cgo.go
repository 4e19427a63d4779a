package runtime

import (
	"internal/runtime/atomic"
	"unsafe"
)

// simC is shared with guard.c of package testbinary. It stays zero in a binary without C code.
//
//go:cgo_export_static runtime.simC
var simC struct {
	enter   uintptr        // a C function that tells the guard whom this thread works for
	refused atomic.Uintptr // the Go caller of C code that the guard has refused something
	call    [256]byte      // what it has refused
}

// simBeforeC is called right before the function at pc calls C code, on the same thread.
//
//go:nosplit
func simBeforeC(pc uintptr) {
	if simC.enter == 0 {
		return
	}
	if !simAsksSystem() {
		pc = 0
	}
	asmcgocall(unsafe.Pointer(simC.enter), unsafe.Pointer(pc))
}

// simAfterC is called when that call has returned.
//
//go:nosplit
func simAfterC(pc uintptr) {
	if simC.enter != 0 && simInProgram() != nil {
		simCheckC(pc)
	}
}

// simCheckC is simReportC, of which a direct call would be an initialization cycle.
var simCheckC func(pc uintptr)

func init() { simCheckC = simReportC }

// simReportC tells the simulator what the guard has refused, or else of a call at pc unless that is 0.
func simReportC(pc uintptr) {
	if by := simC.refused.Load(); by != 0 {
		call := gostring(&simC.call[0])
		simC.refused.Store(0)
		simgoDoor.calledC(by, call)
	} else if pc != 0 {
		simgoDoor.calledC(pc, "")
	}
}

// simRefuseThread is called when C code calls Go. On a thread that the C code has started
// nobody decides when that happens, so it ends the test.
func simRefuseThread(gp *g) {
	if gp.m.isextra && simVars.freezing != simFreezeNone {
		fatal("faultline: C code has called Go on a thread that it has started itself, which no seed decides; replace the C code in the test, or run it outside of the simulation")
	}
}
