package poll

import (
	"internal/runtime/sys"
	"unsafe"
)

//go:linkname runtime_simBeforeLibrary runtime.simBeforeLibrary
func runtime_simBeforeLibrary()

//go:linkname runtime_simUses runtime.simUses
func runtime_simUses(object unsafe.Pointer, writes bool)

//go:linkname runtime_simAfterSend runtime.simAfterSend
func runtime_simAfterSend(pc uintptr)

// simEnter is called before a descriptor is used or closed.
func (mu *fdMutex) simEnter() {
	runtime_simBeforeLibrary()
	mu.simUse()
}

// simUse is called before the state of the mutex changes.
func (mu *fdMutex) simUse() { runtime_simUses(unsafe.Pointer(mu), true) }

// simSent is called after a write to a simulated socket or pipe.
func simSent() { runtime_simAfterSend(sys.GetCallerPC()) }
