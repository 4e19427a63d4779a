package runtime

import (
	"internal/abi"
	"internal/goarch"
	"internal/runtime/sys"
	"internal/stringslite"
	"unsafe"
)

// simHashSeed returns part i of the key of all hashes, which is random without the
// overlay.
//
//go:linkname simHashSeed
func simHashSeed(i int) uintptr { return uintptr(simMix(uint64(i), 1)) }

// simMapSeed returns the seed of a new map: the same one for every map of a simulation.
// A map that a package makes once only, in the first simulation of a real process, must
// not change what comes later.
//
//go:linkname simMapSeed
//go:nosplit
func simMapSeed() uintptr {
	if b := getg().bubble; simOn(b) {
		return b.sim.mapSeed
	}
	return uintptr(rand())
}

// simHash returns the hash of a key that holds pointers.
//
//go:linkname simHash
func simHash(t *abi.Type, key unsafe.Pointer, seed uintptr) uintptr { return typehash(t, key, seed) }

// simHashPointer returns the hash of the pointer at p, of type t.
//
// Two kinds of pointers lead into the binary in most programs, to places that differ with
// every build, also with the race detector: a reflect.Type, and errors that package errors has
// made. Their hash is that of what they point at, which nobody can change.
func simHashPointer(t *_type, p unsafe.Pointer, seed uintptr) uintptr {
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
	id := simObject(*(*uintptr)(p))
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

// simObjects counts the objects outside of simulations that have a number.
var simObjects uint64

// simNumber is the number of an object, as simObject has found it in a cycle of the garbage
// collector. In the next cycle another object can have the address.
type simNumber struct {
	object uintptr
	id     uint64
	cycle  uint32
}

// simNumbers is a hash table of them: a key is looked up at least twice.
var simNumbers [1 << 10]simNumber

// simObject returns a number for what p points at, which does not depend on addresses.
// Objects on the heap get one when they are hashed for the first time.
func simObject(p uintptr) uint64 {
	if p == 0 {
		return 0
	}
	if !simOn(getg().bubble) {
		return simNumberObject(p)
	}
	known, cycle := &simNumbers[uint32(p>>3)*0x9e3779b1>>22], work.cycles.Load()
	if known.object == p && known.cycle == cycle {
		return known.id
	}
	id := simNumberObject(p)
	if gcphase == _GCoff { // or this cycle could free the object
		*known = simNumber{p, id, work.cycles.Load()}
	}
	return id
}

func simNumberObject(p uintptr) uint64 {
	span := spanOfHeap(p)
	if span == nil {
		return simStaticNumber(p)
	}
	counter := &simObjects
	if b := getg().bubble; simOn(b) {
		counter = &b.sim.objects
	}
	mp := acquirem()
	span.ensureSwept()
	offset := p - span.base()
	lock(&span.speciallock)
	at, exists := simSplicePoint(span, offset)
	if !exists {
		*counter++
		lock(&mheap_.speciallock)
		s := (*specialBubble)(mheap_.specialBubbleAlloc.alloc())
		sys.Prefetch(uintptr(unsafe.Pointer(mheap_.specialBubbleAlloc.list))) // the next record was freed long ago
		unlock(&mheap_.speciallock)
		s.bubbleid = *counter
		s.special.kind = _KindSpecialSim
		s.special.offset = offset
		s.special.next = *at
		*at = (*special)(unsafe.Pointer(s))
		spanHasSpecials(span)
	}
	id := (*specialBubble)(unsafe.Pointer(*at)).bubbleid
	if simOn(getg().bubble) {
		simLastNumbered[span.spanclass] = simNumbered{span, *at, mheap_.sweepgen}
	}
	unlock(&span.speciallock)
	releasem(mp)
	return id
}

// simNumbered is the record with the number of an object. It lasts at least until the next sweep begins.
type simNumbered struct {
	span     *mspan
	record   *special
	sweepgen uint32
}

// simLastNumbered has the latest record for each class of spans. The records of a span are a list by
// address, and objects are mostly numbered in that order.
var simLastNumbered [numSpanClasses]simNumbered

// simSplicePoint is specialFindSplicePoint for the number of an object.
func simSplicePoint(span *mspan, offset uintptr) (at **special, exists bool) {
	if last := &simLastNumbered[span.spanclass]; simOn(getg().bubble) && last.span == span && last.sweepgen == mheap_.sweepgen {
		if s := last.record; s.offset < offset && (s.next == nil || s.next.offset > offset) {
			return &s.next, false
		}
	}
	return span.specialFindSplicePoint(offset, _KindSpecialSim)
}
