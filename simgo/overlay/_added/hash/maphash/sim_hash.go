package maphash

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

//go:linkname runtime_simOwnSeed runtime.simOwnSeed
func runtime_simOwnSeed(random uint64) uint64

//go:linkname runtime_simHashNumbers runtime.simHashNumbers
func runtime_simHashNumbers(t *abi.Type, key unsafe.Pointer, state uintptr, seed uint64) uintptr

// simHash adds a value to the state of a hash that has begun with seed. ok is false if the value cannot hold pointers.
func simHash[T comparable](v *T, state, seed Seed) (hash uint64, ok bool) {
	t := abi.TypeFor[T]()
	if !maps.SimMayHoldPointer(t) {
		return 0, false
	}
	return uint64(runtime_simHashNumbers(t, abi.NoEscape(unsafe.Pointer(v)), uintptr(state.s), seed.s)), true
}
