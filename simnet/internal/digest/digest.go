// Package digest computes a 64-bit digest of a Go value, to notice that a
// message was changed after it was sent.
//
// The digest covers what fields, pointers, interfaces, slices and maps lead to.
// It depends on values only, never on addresses or on the order of maps, and is
// the same on every machine. [Skipped] says which fields do not count.
package digest

import (
	"encoding/binary"
	"math/bits"
	"reflect"
)

// MaxValues is the largest number of composite values (structs, pointers,
// elements, entries) in one value that has a digest.
const MaxValues = 1_000_000

// Hasher computes digests. It compiles each type once, and is for one goroutine.
// The zero value is ready for use.
type Hasher struct {
	types map[reflect.Type]*Type
	walk  walk // reused
}

// Sum returns the digest of a value of type t. It reports false when the value
// has more than [MaxValues] values in it.
func (h *Hasher) Sum(t *Type, value any) (sum uint64, ok bool) {
	w := &h.walk
	w.sum, w.left, w.path = 0, MaxValues, w.path[:0]
	t.visit(w, value)
	return w.sum, w.left >= 0
}

// walk is the state of one computation.
type walk struct {
	sum  uint64
	left int         // values that may still be visited
	path []reference // from the value to where the walk is
}

// reference is a pointer, slice or map on the path. One that occurs twice closes
// a cycle.
type reference struct {
	addr uintptr
	typ  reflect.Type
}

// Odd numbers without a pattern: the first binary digits of the golden ratio and
// of the square roots of 2 and 3.
const (
	keyA = 0x9E3779B97F4A7C15
	keyB = 0x6A09E667F3BCC909
	keyC = 0xBB67AE8584CAA73B
)

// fold mixes two numbers: the halves of their 128-bit product, combined.
func fold(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return (hi ^ lo) + keyC
}

// mix returns sum with a number mixed in.
func mix(sum, v uint64) uint64 { return fold(sum^v^keyB, keyA) }

// mixBytes mixes in a length and that many bytes, sixteen at a time. They are
// read as little-endian numbers on every machine.
func mixBytes(sum uint64, b []byte) uint64 {
	sum = mix(sum, uint64(len(b)))
	for ; len(b) >= 16; b = b[16:] {
		sum = fold(sum^binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])^keyB)
	}
	switch {
	case len(b) > 8:
		sum = fold(sum^binary.LittleEndian.Uint64(b), padded(b[8:])^keyB)
	case len(b) > 0:
		sum = fold(sum^padded(b), keyB)
	}
	return sum
}

// padded reads one to eight bytes as a little-endian number. The reads may overlap. A copy into
// an array would make the processor wait until the array is written.
func padded(b []byte) uint64 {
	n := uint(len(b))
	if n >= 4 {
		return uint64(binary.LittleEndian.Uint32(b)) | uint64(binary.LittleEndian.Uint32(b[n-4:]))<<(8*(n-4))
	}
	return uint64(b[0]) | uint64(b[n/2])<<(8*(n/2)) | uint64(b[n-1])<<(8*(n-1))
}

// mixString is mixBytes for the bytes of a string.
func mixString(sum uint64, s string) uint64 { return mixBytes(sum, bytesOf(s)) }

// add mixes a number in.
func (w *walk) add(v uint64) { w.sum = mix(w.sum, v) }

// spend counts a value and reports whether the walk may go on.
func (w *walk) spend() bool {
	w.left--
	return w.left >= 0
}

// enter adds a reference to the path. It reports false when that closes a cycle.
func (w *walk) enter(p ptr, t reflect.Type) bool {
	r := reference{uintptr(p), t}
	for i := len(w.path) - 1; i >= 0; i-- {
		if w.path[i] == r {
			w.add(uint64(len(w.path) - i))
			return false
		}
	}
	w.path = append(w.path, r)
	return true
}

func (w *walk) leave() { w.path = w.path[:len(w.path)-1] }
