package maps

import (
	"internal/abi"
	"unsafe"
)

// The order of a map depends only on the seed of the run and on what was done with that map. Addresses differ from
// run to run, so they must not decide where a key is stored. A small map stores keys in its first free slot, and
// can hash addresses. A larger map stores a key that holds a pointer by its rank; see SimRanks.

//go:linkname simMix runtime.simMix
func simMix(a, b uint64) uint64

//go:linkname simHashAddresses runtime.simHashAddresses
func simHashAddresses(t *abi.Type, key unsafe.Pointer, seed uintptr) (hash uintptr, holdsPointer bool)

//go:linkname simHashSeed runtime.simHashSeed
func simHashSeed(i int) uintptr

//go:linkname simMapSeed runtime.simMapSeed
func simMapSeed() uintptr

//go:linkname simBeginMap runtime.simBeginMap
func simBeginMap(seed uintptr) uintptr

//go:linkname simLoopOffsets runtime.simLoopOffsets
func simLoopOffsets(entries uint64) (entry, directory uint64)

//go:linkname simNoteMapOrder runtime.simNoteMapOrder
func simNoteMapOrder()

// SimMayHoldPointer reports whether values of a type can hold other pointers than those of strings.
func SimMayHoldPointer(t *abi.Type) bool {
	return t.PtrBytes != 0 && t.Kind() != abi.String && (t.Kind() != abi.Struct || simFieldMayHoldPointer(t))
}

func simFieldMayHoldPointer(t *abi.Type) bool {
	for _, f := range (*abi.StructType)(unsafe.Pointer(t)).Fields {
		if SimMayHoldPointer(f.Typ) {
			return true
		}
	}
	return false
}

// simRanks returns the ranks of a map's keys, which all of its tables share. It returns nil if no key has needed one.
func (m *Map) simRanks() *SimRanks {
	if m.dirLen == 0 {
		return nil
	}
	return m.directoryAt(0).simRanks
}

func (m *Map) simSetRanks(ranks *SimRanks) {
	for i := range uintptr(m.dirLen) {
		m.directoryAt(i).simRanks = ranks
	}
}

// simHash returns the hash with which the map stores a key. It changes nothing, so a lookup leaves no trace.
func (m *Map) simHash(typ *abi.MapType, key unsafe.Pointer) uintptr {
	if !SimMayHoldPointer(typ.Key) {
		return typ.Hasher(key, m.seed)
	}
	hash, holdsPointer := simHashAddresses(typ.Key, key, m.seed)
	if !holdsPointer {
		return hash
	}
	return m.simRanks().Hash(hash, m.seed)
}

// simBeforeFirstKey is called before an assignment to an empty map.
func (m *Map) simBeforeFirstKey() {
	m.seed = simBeginMap(m.seed)
	if ranks := m.simRanks(); ranks != nil {
		*ranks = SimRanks{}
	}
}

// simBeforeAssign is called before an assignment hashes its key.
func (m *Map) simBeforeAssign(typ *abi.MapType, key unsafe.Pointer) {
	if m.used == 0 {
		m.simBeforeFirstKey()
	}
	if !SimMayHoldPointer(typ.Key) || m.dirLen == 0 && m.used < abi.MapGroupSlots {
		return
	}
	hash, holdsPointer := simHashAddresses(typ.Key, key, m.seed) // it may panic, so it comes first
	if m.writing != 0 {
		fatal("concurrent map writes")
	}
	m.writing ^= 1
	if m.dirLen == 0 {
		m.growToTable(typ) // the assignment would do that after it has hashed the key
	}
	if holdsPointer {
		m.simAddRank(typ, key, hash)
	}
	m.writing ^= 1
}

// simAddRank gives a key its rank, unless the key is in the map already. hash is that of its addresses.
func (m *Map) simAddRank(typ *abi.MapType, key unsafe.Pointer, hash uintptr) {
	if m.simRanks() == nil {
		m.simSetRanks(new(SimRanks))
	}
	ranks := m.simRanks()
	if ranks.Add(hash) {
		return
	}
	stored := ranks.Hash(hash, m.seed)
	if _, _, isPresent := m.directoryAt(m.directoryIndex(stored)).getWithKey(typ, stored, key); !isPresent {
		ranks.addTwin(hash)
	}
}

// simHashMoved returns the hash of a key that moves from a small map to this table, which is its first.
func (t *table) simHashMoved(typ *abi.MapType, m *Map, key unsafe.Pointer) uintptr {
	if !SimMayHoldPointer(typ.Key) {
		return typ.Hasher(key, m.seed)
	}
	hash, holdsPointer := simHashAddresses(typ.Key, key, m.seed)
	if !holdsPointer {
		return hash
	}
	if t.simRanks == nil {
		t.simRanks = new(SimRanks)
	}
	if !t.simRanks.Add(hash) {
		t.simRanks.addTwin(hash)
	}
	return t.simRanks.Hash(hash, m.seed)
}

// simAfterDelete is called when a key has been deleted from a large map.
func (m *Map) simAfterDelete(typ *abi.MapType, key unsafe.Pointer) {
	ranks := m.simRanks()
	if ranks == nil {
		return
	}
	if hash, holdsPointer := simHashAddresses(typ.Key, key, m.seed); holdsPointer {
		ranks.remove(hash)
	}
}

// simBeforeGrow is called before a map gets all new tables at once. It returns the ranks that they must get.
func (m *Map) simBeforeGrow(typ *abi.MapType) *SimRanks {
	if SimMayHoldPointer(typ.Key) && m.dirLen == 0 && m.used > 0 {
		m.growToTable(typ)
	}
	return m.simRanks()
}

// simAfterClone gives the copy of a map its own ranks.
func (m *Map) simAfterClone() {
	if ranks := m.simRanks(); ranks != nil {
		m.simSetRanks(ranks.clone())
	}
}
