package kernel

import (
	"cmp"
	"math/bits"
	"slices"
)

// Buckets read a time as a number in base 64.
const (
	digitBits = 6
	radix     = 1 << digitBits
	digits    = (64 + digitBits - 1) / digitBits
)

// buckets is a monotone radix heap of the keys that are later than base. A key is in the
// bucket of the highest digit in which its time differs from base.
//
// The buckets are linked lists in one slice. A run therefore allocates nothing for each
// bucket, and a key moves to another bucket without being copied.
type buckets struct {
	base   Time
	cells  []cell
	free   uint32                // first unused cell; len(cells) ends their list
	used   uint16                // bit p is set when filled[p] is not 0
	filled [digits]uint64        // bit v of filled[p] is set when lists[p][v] is not empty
	lists  [digits][radix]bucket // by the place of the digit, from the lowest, and its value
}

// bucket is an unordered list of cells.
type bucket struct{ head, size uint32 }

// cell is a key in a bucket.
type cell struct {
	key
	next uint32
}

// link adds cell c, whose index is i.
func (b *bucket) link(c *cell, i uint32) {
	c.next, b.head = b.head, i
	b.size++
}

// highest returns the place of the highest digit in which two times differ.
func highest(a, b Time) uint { return uint(uint8(bits.Len64(uint64(a^b)|1)-1) / digitBits) }

// digit returns the digit of a time at a place.
func digit(t Time, place uint) uint { return uint(t>>(digitBits*place&63)) % radix }

// file adds a key that is later than base.
//
//go:norace
func (h *buckets) file(k key) {
	i := h.free
	if int(i) == len(h.cells) {
		h.cells = append(h.cells, cell{next: i + 1})
	}
	c := &h.cells[i]
	c.key, h.free = k, c.next
	p := highest(k.time, h.base)
	v := digit(k.time, p)
	h.lists[p][v].link(c, i)
	h.filled[p] |= 1 << v
	h.used |= 1 << p
}

// lower moves base back. Keys in buckets of digits below the highest one that
// changes now differ from base in that digit first; all others stay right.
func (h *buckets) lower(base Time) {
	top := highest(h.base, base)
	for h.used&(1<<top-1) != 0 {
		b, _ := h.takeFirst()
		h.spread(b, top)
	}
	h.base = base
}

// takeFirst removes the bucket with the earliest keys. There must be one.
func (h *buckets) takeFirst() (b bucket, place uint) {
	place = uint(bits.TrailingZeros16(h.used))
	filled := h.filled[place]
	list := &h.lists[place][uint(bits.TrailingZeros64(filled))%radix]
	filled &= filled - 1
	if filled == 0 {
		h.used &= h.used - 1
	}
	b, list.size, h.filled[place] = *list, 0, filled
	return b, place
}

// spread files the keys of a removed bucket by their digit at a place.
//
//go:norace
func (h *buckets) spread(b bucket, place uint) {
	cells, lists, filled, next := h.cells, &h.lists[place], uint64(0), b.head
	for range b.size {
		i, c := next, &cells[next]
		next = c.next
		v := digit(c.time, place)
		lists[v].link(c, i)
		filled |= 1 << v
	}
	h.filled[place] |= filled
	h.used |= 1 << place
}

// takeEarliest removes the earliest keys and moves base past them. It returns them in order,
// in the memory of room. They are at most bottomTake, unless all have the same time.
//
//go:norace
func (h *buckets) takeEarliest(room []key) []key {
	if h.used == 0 {
		return room[:0]
	}
	b, place := h.takeFirst()
	for b.size > bottomTake && place > 0 {
		h.spread(b, place-1)
		b, place = h.takeFirst()
	}
	keys := slices.Grow(room[:0], int(b.size))[:b.size]
	cells, next := h.cells, b.head
	c := &cells[next]
	h.base = c.time | (1<<(digitBits*place&63) - 1) // the last time that belongs to the bucket
	for i := range keys {
		c = &cells[next]
		next = c.next
		if i < bottomTake {
			sink(keys[:i+1], c.key)
		} else {
			keys[i] = c.key
		}
	}
	c.next, h.free = h.free, b.head
	if len(keys) > bottomTake {
		slices.SortFunc(keys, func(a, b key) int { return cmp.Compare(a.low, b.low) })
	}
	return keys
}
