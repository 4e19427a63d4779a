//go:build go1.28

package sync

import "unsafe"

// A Counter has a sum for each processor, so its rounding and its locks would depend on the Go scheduler.
// A simulation adds to one more sum instead, which the search treats as an atomic variable. That sum needs
// no atomic instructions, because only one goroutine of a simulation runs at a time.

//go:linkname runtime_simTouchAtomic runtime.simTouchAtomic
func runtime_simTouchAtomic(object unsafe.Pointer, size, pc uintptr, writes bool) (again bool)

// simAdd is Add in a simulation, for the caller at pc.
//
//go:norace
func (c *Counter[T]) simAdd(delta T, pc uintptr) {
	again := runtime_simTouchAtomic(unsafe.Pointer(&c.sim), unsafe.Sizeof(c.sim), pc, true)
	c.sim += delta
	if again {
		runtime_simAfter()
	}
}

// simValue returns what simulations have added, for the caller at pc.
//
//go:norace
func (c *Counter[T]) simValue(pc uintptr) T {
	runtime_simTouchAtomic(unsafe.Pointer(&c.sim), unsafe.Sizeof(c.sim), pc, false)
	return c.sim
}
