package runtime

import _ "unsafe" // for linkname

// No hook sees a function return, and a handler need not synchronize or call the system. But it allocates its response.
// So the simulator can look at some goroutines whenever they allocate. The allocator checks debug.malloc anyway, so
// other runs pay nothing for this.

// simAllocationHook reports whether it wants the further allocations of the running goroutine.
var simAllocationHook func(watch uint32) (goesOn bool)

// simSetAllocationHook sets that hook. nil removes it. Package simgo finds this function and the next one here.
//
//go:linkname simSetAllocationHook
var simSetAllocationHook = func(hook func(watch uint32) (goesOn bool)) {
	simAllocationHook = hook
	debug.malloc = hook != nil || debug.inittrace|debug.sbrk|debug.checkfinalizers != 0 || traceAllocFreeEnabled()
}

// simWatchChildren gives a watch to each goroutine that the running goroutine starts from now on. 0 stands for none.
//
//go:linkname simWatchChildren
var simWatchChildren = func(watch uint32) { getg().sim.watchOfChildren = watch }

// simBeforeAllocation is called if debug.malloc is set.
func simBeforeAllocation() {
	gp := getg()
	if gp.sim.watch == 0 || !gp.simCanYield() || simAllocationHook == nil {
		return
	}
	simCallUnseen(func() {
		if !simAllocationHook(gp.sim.watch) {
			gp.sim.watch = 0
		}
	})
}
