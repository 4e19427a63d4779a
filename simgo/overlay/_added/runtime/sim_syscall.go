package runtime

import _ "unsafe" // for linkname

// simAsksSystem reports whether a program of a simulated process runs, and not the
// simulator on its behalf, whose system calls are meant for the real system.
//
//go:linkname simAsksSystem
//go:nosplit
func simAsksSystem() bool { return simulated() && getg().sim.inSimulator == 0 }

// simPageSize is the page size that simulated programs see. Package gofs fits their maps into the
// pages of the real machine.
const simPageSize = 4096

func simGetpagesize() int {
	if simulated() {
		return simPageSize
	}
	return int(physPageSize)
}

// simAuxv returns the auxiliary vector, which has the page size too.
func simAuxv() []uintptr {
	if !simulated() {
		return auxv
	}
	pairs := append([]uintptr(nil), auxv...)
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i] == _AT_PAGESZ {
			pairs[i+1] = simPageSize
		}
	}
	return pairs
}
