package runtime

import (
	"internal/abi"
	"internal/goarch"
	"internal/runtime/atomic"
	"internal/stringslite"
	"unsafe"
)

// A program can also hash a pointer itself, with package maphash or with the runtime's typehash. It sees the result,
// so an object is hashed by a number, which it gets when it is hashed for the first time.
//
// A seed of package maphash names the process that has made it. An object has one number for each such owner,
// so the hashes of other processes and of the simulator do not matter. Other seeds have the owner 0.

// simSeedMark is in bits 16 to 31 of a seed that has its owner in the bits below.
const simSeedMark = 0x9d2c

// simOwnSeed makes a seed of package maphash from a random number.
//
//go:linkname simOwnSeed
func simOwnSeed(random uint64) uint64 {
	gp := getg()
	if !simOn(gp.bubble) {
		return random
	}
	return random>>32<<32 | simSeedMark<<16 | uint64(gp.simWorksFor()%(simOwnerOfSerials-1)+1)
}

// simHashNumbers adds a value to the state of a hash that has begun with seed.
//
//go:linkname simHashNumbers
func simHashNumbers(t *abi.Type, value unsafe.Pointer, state uintptr, seed uint64) uintptr {
	if uint16(seed>>16) != simSeedMark || uint16(seed) == 0 || uint16(seed) == simOwnerOfSerials {
		return typehash(t, value, state)
	}
	h := simHasher{owner: uint16(seed)}
	return h.hash(t, value, state)
}

// simHashPointer returns the hash of the pointer at p, of type t.
//
// Two kinds of pointers lead into the binary in most programs, to places that differ with
// every build, also with the race detector: a reflect.Type, and errors that package errors has
// made. Their hash is that of what they point at, which nobody can change.
func simHashPointer(t *_type, p unsafe.Pointer, seed uintptr, owner uint16) uintptr {
	if t.Kind() == abi.Pointer {
		elem := (*ptrtype)(unsafe.Pointer(t)).Elem
		isType := elem.Size_ == unsafe.Sizeof(_type{}) && toRType(elem).string() == "reflect.rtype"
		isError := elem.Size_ == unsafe.Sizeof("") && toRType(elem).string() == "errors.errorString"
		if (isType || isError) && simCanFollow(*(*uintptr)(p)) {
			switch to := *(*unsafe.Pointer)(p); {
			case isType:
				return memhash32(unsafe.Pointer(&(*_type)(to).Hash), seed)
			case simIsString((*stringStruct)(to)):
				return strhash(to, seed)
			}
		}
	}
	id := simNumber(*(*uintptr)(p), owner)
	return memhash64(noescape(unsafe.Pointer(&id)), seed)
}

// simCanFollow reports whether a word points into the heap, a stack or the binary. Some libraries call typehash with
// the data word of an interface, so the word that it takes for a pointer is any number.
func simCanFollow(at uintptr) bool {
	if inHeapOrStack(at) {
		return true
	}
	for _, m := range activeModules() {
		if m.text <= at && at < m.end {
			return true
		}
	}
	return false
}

// simIsString reports whether two words can be a string that is not empty. See simCanFollow for why they may be
// something else. A length of 0 may be memory that is not in use yet, and that changes later.
func simIsString(s *stringStruct) bool {
	if span := spanOfHeap(uintptr(unsafe.Pointer(s))); span != nil && span.spanclass.noscan() {
		return false // these are the bytes of a text and of its neighbors, which can look like a string by chance
	}
	if !simCanFollow(uintptr(unsafe.Pointer(s)) + unsafe.Sizeof(*s) - 1) {
		return false
	}
	data := *(*uintptr)(unsafe.Pointer(&s.str))
	return s.len > 0 && simCanFollow(data) && simCanFollow(data+uintptr(s.len)-1)
}

// simInterned returns the value behind the unique.Handle at p, or nil if t is another type. The value is
// hashed instead of its number, because it outlives runs and processes. Every netip.Addr has a handle.
func simInterned(t *_type, p unsafe.Pointer) (elem *_type, value unsafe.Pointer) {
	if t.Kind() != abi.Struct || t.Size_ != goarch.PtrSize || !stringslite.HasPrefix(toRType(t).string(), "unique.Handle[") || toRType(t).pkgpath() != "unique" {
		return nil, nil
	}
	elem, value = (*structtype)(unsafe.Pointer(t)).Fields[0].Typ.Elem(), *(*unsafe.Pointer)(p)
	if value == nil || !elem.Equal(value, value) { // a NaN has a random hash
		return nil, nil
	}
	return elem, value
}

// simObjects counts the objects that have got a number: for the owner 0, and for other owners.
type simObjects struct{ unowned, owned uint32 }

// simObjectsOutside counts the objects outside of simulations.
var simObjectsOutside simObjects

// A number has its owner in the highest bits, then the process that has hashed the object first, and then a count.
const simOwnerShift, simCallerShift = 48, 32

// simOwnerOfSerials has numbers that no two objects of a real process share. No program sees them.
const simOwnerOfSerials = 1<<16 - 1

// simSerials counts those numbers.
var simSerials atomic.Uint64

// simNextNumber returns the number for an object that the caller is the first to hash.
func simNextNumber(owner uint16) uint64 {
	if owner == simOwnerOfSerials {
		return simOwnerOfSerials<<simOwnerShift | simSerials.Add(1)
	}
	gp, counts, caller := getg(), &simObjectsOutside, uint32(0)
	if simOn(gp.bubble) {
		counts = &gp.bubble.sim.objects
		if p := gp.bubble.simProcess(gp.simWorksFor()); p != nil {
			counts, caller = &p.objects, gp.sim.process
		}
	}
	count := &counts.unowned
	if owner != 0 {
		count = &counts.owned
	}
	*count++
	return uint64(owner)<<simOwnerShift | uint64(uint16(caller))<<simCallerShift | uint64(*count)
}

// simNumber returns a number for what p points at, which does not depend on addresses.
func simNumber(p uintptr, owner uint16) uint64 {
	if p == 0 {
		return 0
	}
	span := spanOfHeap(p)
	if span == nil {
		return simStaticNumber(p)
	}
	mp := acquirem()
	span.ensureSwept()
	offset := p - span.base()
	lock(&span.speciallock)
	at, _ := span.specialFindSplicePoint(offset, _KindSpecialSim)
	record := simFindNumber(*at, offset, owner)
	if record == nil {
		lock(&mheap_.speciallock)
		record = (*specialBubble)(mheap_.specialBubbleAlloc.alloc())
		unlock(&mheap_.speciallock)
		record.bubbleid = simNextNumber(owner)
		record.special.kind, record.special.offset, record.special.next = _KindSpecialSim, offset, *at
		*at = &record.special
		spanHasSpecials(span)
	}
	number := record.bubbleid
	unlock(&span.speciallock)
	releasem(mp)
	return number
}

// simFindNumber returns an owner's record among the records of one object, which begin at s. It may return nil.
func simFindNumber(s *special, offset uintptr, owner uint16) *specialBubble {
	for ; s != nil && s.offset == offset && s.kind == _KindSpecialSim; s = s.next {
		if record := (*specialBubble)(unsafe.Pointer(s)); uint16(record.bubbleid>>simOwnerShift) == owner {
			return record
		}
	}
	return nil
}
