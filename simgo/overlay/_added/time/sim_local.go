package time

import _ "unsafe" // for linkname

//go:linkname runtime_simSwapEpoch runtime.simSwapEpoch
func runtime_simSwapEpoch() (epoch uint32, outside bool)

// simLocal returns Local. While a simulation runs, that variable belongs to whichever process has the turn.
// Goroutines and timers outside of the simulation, such as watchdogs, get UTC then.
func simLocal() *Location {
	before, outside := runtime_simSwapEpoch()
	if !outside {
		return Local
	}
	if before%2 == 1 {
		return &utcLoc
	}
	zone := simPeekLocal()
	if after, _ := runtime_simSwapEpoch(); after != before {
		return &utcLoc
	}
	return zone
}

// simPeekLocal hides its read from the race detector, because nothing orders it with the start of the next simulation.
//
//go:norace
//go:noinline
func simPeekLocal() *Location { return Local }
