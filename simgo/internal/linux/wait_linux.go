//go:build amd64 || arm64

package linux

import _ "unsafe" // for go:linkname

var (
	//go:linkname wait runtime.simWaitHook
	wait func(*uintptr)

	//go:linkname wake runtime.simWakeHook
	wake func(*uintptr)

	//go:linkname beforeSyscall runtime.simBeforeSyscall
	beforeSyscall func(prints bool)

	//go:linkname skipWait runtime.simSkipsWait
	skipWait func()

	//go:linkname hideOrders runtime.simHidesOrders
	hideOrders func()

	// noteDeadline lets the scheduler aim stalls at the deadline of a descriptor.
	//
	//go:linkname noteDeadline runtime.simNoteIODeadline
	noteDeadline func(id uint64, ns int64)
)

// Waiter lets one goroutine of a program wait for the simulator. The zero value is ready to use.
type Waiter struct{ goroutine uintptr }

// Wait returns after the next call of [Waiter.Wake].
func (w *Waiter) Wait() { wait(&w.goroutine) }

// Wake ends the wait. It has no effect on a wait that begins later.
func (w *Waiter) Wake() {
	if w.Waiting() {
		wake(&w.goroutine)
	}
}

// Waiting reports whether a goroutine waits, or was killed while it waited.
func (w *Waiter) Waiting() bool { return w.goroutine != 0 }

// SkipWait is for a call that could have waited for the simulator and has not. Other goroutines can still
// run before the next operation of the caller, as they could have during the wait.
func SkipWait() { skipWait() }

// StopSkippingWaits says that such calls wait from now on. A systematic search then makes no claim about the run.
func StopSkippingWaits() { hideOrders() }
