package maps

import (
	"internal/abi"
	"unsafe"
)

//go:linkname simHash runtime.simHash
func simHash(t *abi.Type, key unsafe.Pointer, seed uintptr) uintptr

//go:linkname simHashSeed runtime.simHashSeed
func simHashSeed(i int) uintptr

//go:linkname simMapSeed runtime.simMapSeed
func simMapSeed() uintptr

//go:linkname simMapOffset runtime.simMapOffset
func simMapOffset() uint64

//go:linkname simNoteMapOrder runtime.simNoteMapOrder
func simNoteMapOrder()

// simHashKey returns the hash of a key. If it holds pointers it is hashed by the
// objects that they point at, not by addresses. Package maphash uses it too.
//
//go:linkname simHashKey
func simHashKey(typ *abi.MapType, key unsafe.Pointer, seed uintptr) uintptr {
	if k := typ.Key; k.PtrBytes == 0 || k.Kind() == abi.String || k.Kind() == abi.Struct && simHoldsNoPointer(k) {
		return typ.Hasher(key, seed)
	}
	return simHash(typ.Key, key, seed)
}

// simHoldsNoPointer reports whether values of a type hold no pointers but those of strings.
func simHoldsNoPointer(t *abi.Type) bool {
	if t.PtrBytes == 0 || t.Kind() == abi.String {
		return true
	}
	if t.Kind() != abi.Struct {
		return false
	}
	for _, f := range (*abi.StructType)(unsafe.Pointer(t)).Fields {
		if !simHoldsNoPointer(f.Typ) {
			return false
		}
	}
	return true
}
