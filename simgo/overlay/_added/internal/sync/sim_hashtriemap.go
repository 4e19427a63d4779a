package sync

import (
	"internal/abi"
	"internal/runtime/maps"
	"unsafe"
)

// simKeys hashes the keys of a sync.Map as package maps hashes the keys of a large map: by their ranks.
//
// A deleted key keeps its rank. Another goroutine may be about to store it, and Range must not meet it again in another
// place. So the ranks know an object by its serial number, which no later object has. The ranks never shrink, not
// even when the map is cleared.
type simKeys struct {
	ranks *maps.SimRanks // nil until a key holds a pointer
}

//go:linkname runtime_simMapSeed runtime.simMapSeed
func runtime_simMapSeed() uintptr

//go:linkname runtime_simBeginMap runtime.simBeginMap
func runtime_simBeginMap(seed uintptr) uintptr

//go:linkname runtime_simNoteMapOrder runtime.simNoteMapOrder
func runtime_simNoteMapOrder()

//go:linkname runtime_simHashSerials runtime.simHashSerials
func runtime_simHashSerials(t *abi.Type, key unsafe.Pointer, seed uintptr) (hash uintptr, holdsPointer bool)

//go:linkname runtime_simIsObserver runtime.simIsObserver
func runtime_simIsObserver() bool

// The ranks have a lock of the runtime, because goroutines outside of a simulation use a sync.Map in parallel. The
// race detector does not see that lock, and no goroutine is preempted while it holds the lock.
//
//go:linkname runtime_simLockRanks runtime.simLockRanks
func runtime_simLockRanks()

//go:linkname runtime_simUnlockRanks runtime.simUnlockRanks
func runtime_simUnlockRanks()

// hash returns the hash with which a key is stored. With add, the caller is about to store the key.
//
//go:norace
//go:noinline
func (k *simKeys) hash(t *abi.Type, key unsafe.Pointer, seed uintptr, add bool) uintptr {
	hash, holdsPointer := runtime_simHashSerials(t, key, seed)
	if !holdsPointer {
		return hash
	}
	runtime_simLockRanks()
	if add {
		if k.ranks == nil {
			k.ranks = new(maps.SimRanks)
		}
		k.ranks.Add(hash)
	}
	hash = k.ranks.Hash(hash, seed)
	runtime_simUnlockRanks()
	return hash
}

func (ht *HashTrieMap[K, V]) simHash(key *K, add bool) uintptr {
	return ht.sim.hash(abi.TypeFor[K](), abi.NoEscape(unsafe.Pointer(key)), ht.seed, add)
}

// simObservesUnused reports whether an observer reads a map that nobody has used yet. Such a read must not initialize
// the map, because the program's first operation would then pass other interleaving points.
func (ht *HashTrieMap[K, V]) simObservesUnused() bool {
	return runtime_simIsObserver() && ht.inited.Load() == 0
}
