package kernel

import (
	"math/bits"
	"slices"
)

// key orders the events: by time, then by a seeded tie, then by slot number.
type key struct {
	time Time
	low  uint64 // tie in the upper half, slot number in the lower
}

func makeKey(t Time, tie, slot uint32) key { return key{t, uint64(tie)<<32 | uint64(slot)} }

func (k key) slot() uint32 { return uint32(k.low) }

func (k key) before(o key) bool {
	return k.time < o.time || k.time == o.time && k.low < o.low
}

// Sizes at which the bottom is taken whole, and at which it is split again.
const (
	bottomTake  = 32
	bottomSplit = 96
)

// queue is a monotone radix heap with a sorted bottom. Keys later than base are in
// the buckets; all others are in the bottom, so a key earlier than one that was
// already looked at is still found. When the bottom is long and cannot be split,
// because most of it is of one instant, further keys join the crowd.
//
// Here and in a few other inner functions that every event passes, go:norace
// saves a fifth of the time of a run under the race detector. The functions
// that users call stay checked, so a call from another goroutine is still
// found.
type queue struct {
	bottom []key // earliest first; those before first are gone
	first  int
	crowd  crowd
	size   int
	buckets
}

//go:norace
func (q *queue) push(k key) {
	q.size++
	switch {
	case k.time > q.base:
		q.file(k)
	case q.first > 0 && (q.first == len(q.bottom) || k.before(q.bottom[q.first])):
		q.first-- // the next event takes the place of the last one
		q.bottom[q.first] = k
	case len(q.bottom)-q.first < bottomSplit:
		q.insert(k)
	default:
		q.squeeze(k)
	}
}

// squeeze is push for a key that belongs into the bottom, which is long.
func (q *queue) squeeze(k key) {
	switch {
	case !q.split() && !k.before(q.bottom[q.first]):
		q.crowd.push(k)
	case k.time > q.base: // which split has lowered
		q.file(k)
	default:
		q.insert(k)
	}
}

// insert puts k in its place in the bottom.
//
//go:norace
func (q *queue) insert(k key) {
	if q.first >= bottomSplit { // about as many are gone as can be left
		q.bottom = q.bottom[:copy(q.bottom, q.bottom[q.first:])]
		q.first = 0
	}
	q.bottom = append(q.bottom, k)
	sink(q.bottom[q.first:], k)
}

// sink puts k in its place among sorted keys, whose last element is free. Moving the later
// keys one by one takes less time than a binary search, whose steps wait for each other.
//
//go:norace
func sink(keys []key, k key) {
	i := len(keys) - 1
	for ; i > 0 && k.before(keys[i-1]); i-- {
		keys[i] = keys[i-1]
	}
	keys[i] = k
}

// split moves the later half of the bottom, or more, into the buckets. It
// reports false when the earlier half is of one instant.
func (q *queue) split() bool {
	first, median := q.bottom[q.first].time, q.bottom[(q.first+len(q.bottom))/2].time
	if first == median {
		return false
	}
	bit := bits.Len64(uint64(first^median)) - 1
	q.lower(first | (1<<bit - 1))
	end := len(q.bottom)
	for ; q.bottom[end-1].time > q.base; end-- {
		q.file(q.bottom[end-1])
	}
	q.bottom = q.bottom[:end]
	return true
}

// peek returns the first key.
//
//go:norace
func (q *queue) peek() (key, bool) {
	if q.first == len(q.bottom) && !q.advance() {
		return key{}, false
	}
	return q.bottom[q.first], true
}

// drop removes the key that peek returned.
//
//go:norace
func (q *queue) drop() {
	q.size--
	q.first++
	if len(q.crowd) > 0 {
		q.advance()
	}
}

// advance puts the first key into the bottom, where peek finds it, when it is in a
// bucket or in the crowd. It reports whether there is a key.
func (q *queue) advance() bool {
	if q.first == len(q.bottom) {
		q.bottom, q.first = q.takeEarliest(q.bottom), 0
	}
	if len(q.crowd) > 0 && (len(q.bottom) == 0 || q.crowd[0].before(q.bottom[q.first])) {
		if q.first == 0 {
			q.bottom, q.first = slices.Insert(q.bottom, 0, key{}), 1
		}
		q.first--
		q.bottom[q.first] = q.crowd[0]
		q.base = max(q.base, q.crowd[0].time) // after a split it can be later, if the buckets are empty
		q.crowd.pop()
	}
	return q.size > 0
}

// crowd is a binary heap of keys.
type crowd []key

func (c *crowd) push(k key) {
	h := append(*c, k)
	i := len(h) - 1
	for i > 0 && k.before(h[(i-1)/2]) {
		h[i] = h[(i-1)/2]
		i = (i - 1) / 2
	}
	h[i] = k
	*c = h
}

func (c *crowd) pop() {
	h := *c
	n := len(h) - 1
	k := h[n]
	h = h[:n]
	*c = h
	if n == 0 {
		return
	}
	i := 0
	for {
		child := 2*i + 1
		if child >= n {
			break
		}
		if child+1 < n && h[child+1].before(h[child]) {
			child++
		}
		if k.before(h[child]) {
			break
		}
		h[i] = h[child]
		i = child
	}
	h[i] = k
}
