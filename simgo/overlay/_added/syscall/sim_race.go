//go:build unix

package syscall

import (
	"internal/race"
	"unsafe"
)

//go:linkname simIsSimulator runtime.simIsSimulator
func simIsSimulator() bool

// simReleaseIO orders a write before all later reads, unless the simulator writes.
func simReleaseIO() {
	if !simIsSimulator() {
		race.ReleaseMerge(unsafe.Pointer(&ioSync))
	}
}
