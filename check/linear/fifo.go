package linear

import (
	"cmp"
	"slices"
	"sort"
)

// element is a value in a queue: how it came in and went out, and the bounds of
// the moments at which it did.
type element struct {
	in, out        int32 // items; out is -1 if nobody is known to have taken it
	inFrom, inTo   int32
	outFrom, outTo int32
	era, place     int32 // how many takes of nothing come before it, and its place in the order
	queued         bool  // it has a place
}

// fifo proposes an order for the operations of a queue, in n log n time. A search
// would have to guess the order in which values came in long before somebody takes
// them, which is hopeless if some of them may have come in at any time.
type fifo struct {
	items    []item
	elements []*element         // in the order of the queue
	byItem   map[int32]*element // that an item puts or takes
	spare    []int32            // takes whose outcome is unknown, called by now
	empty    []empty            // takes of nothing, in the order of their moments
	head     int                // elements that have been taken
	tail     int                // elements that have been put
	now      int32
	order    []int32
}

// empty is a take of nothing, and the moment at which the queue is empty for it.
type empty struct{ at, item int32 }

// proposeFIFO returns an order of items that may explain a queue, or nil.
func proposeFIFO(items []item) []int32 {
	q := &fifo{items: items, byItem: map[int32]*element{}}
	if !q.match() || !q.empties() {
		return nil
	}
	q.arrange()
	if !q.play() {
		return nil
	}
	return q.order
}

func (q *fifo) call(i int32) *Call { return q.items[i].call.(*Call) }

// match finds out who took what. It reports false if somebody took what nobody put.
func (q *fifo) match() bool {
	puts := map[any][]*element{}
	for i := range q.items {
		it := &q.items[i]
		if c := q.call(int32(i)); c.kind == enqueue {
			puts[c.value] = append(puts[c.value], &element{in: int32(i), out: -1, inFrom: it.inv, inTo: it.ret, outFrom: it.inv, outTo: never})
		}
	}
	taken := map[any]int{}
	for i := range q.items {
		it := &q.items[i]
		c := q.call(int32(i))
		if c.kind != dequeue || it.optional || c.result == nil {
			continue
		}
		n := taken[c.result]
		if taken[c.result]++; n == len(puts[c.result]) {
			return false
		}
		e := puts[c.result][n]
		e.out, e.outFrom, e.outTo, e.inTo = int32(i), max(it.inv, e.inFrom), it.ret, min(e.inTo, it.ret)
		q.byItem[int32(i)] = e
	}
	for i := range q.items { // not by value: the order of a map is random
		c := q.call(int32(i))
		if c.kind != enqueue {
			continue
		}
		e := puts[c.value][0]
		puts[c.value] = puts[c.value][1:]
		if e.out >= 0 || !q.items[i].optional { // what nobody saw may not have been put
			q.elements, q.byItem[int32(i)] = append(q.elements, e), e
		}
	}
	return true
}

// empties finds a moment for each take of nothing: the first one at which no value
// must be in the queue. It reports false if there is none.
func (q *fifo) empties() bool {
	var in []*element // by the moment from which on they must be in the queue
	for _, e := range q.elements {
		if e.out >= 0 && e.inTo < e.outFrom {
			in = append(in, e)
		}
	}
	slices.SortFunc(in, func(a, b *element) int { return cmp.Compare(a.inTo, b.inTo) })
	next, until := 0, int32(-1) // up to when one of those before next must be in it
	for i := range q.items {    // in the order of their calls
		it := &q.items[i]
		if c := q.call(int32(i)); c.kind != dequeue || it.optional || c.result != nil {
			continue
		}
		at := it.inv
		for {
			for ; next < len(in) && in[next].inTo <= at; next++ {
				until = max(until, in[next].outFrom)
			}
			if until <= at {
				break
			}
			at = until
		}
		if at >= it.ret {
			return false
		}
		q.empty = append(q.empty, empty{at, int32(i)})
	}
	for _, e := range q.elements {
		last := e.outFrom
		if e.out < 0 { // as late as possible, since somebody would have to take it
			last = e.inTo
		}
		n, _ := slices.BinarySearchFunc(q.empty, last, func(m empty, last int32) int { return cmp.Compare(m.at, last) })
		e.era = int32(n)
	}
	return true
}

// arrange sorts the elements: by era, and within one so that those that were put or
// taken first for certain come first.
func (q *fifo) arrange() {
	byIn, byOut := slices.Clone(q.elements), slices.Clone(q.elements)
	slices.SortStableFunc(byIn, func(a, b *element) int {
		return cmp.Or(cmp.Compare(a.era, b.era), cmp.Compare(a.inTo, b.inTo))
	})
	slices.SortStableFunc(byOut, func(a, b *element) int {
		return cmp.Or(cmp.Compare(a.era, b.era), cmp.Compare(a.outTo, b.outTo), cmp.Compare(a.inTo, b.inTo))
	})
	left := func(list []*element) []*element {
		for len(list) > 0 && list[0].queued {
			list = list[1:]
		}
		return list
	}
	for n := range q.elements {
		byIn, byOut = left(byIn), left(byOut)
		next := byOut[0]
		if next.inFrom > byIn[0].inTo {
			next = byIn[0]
		}
		next.queued, next.place = true, int32(n)
	}
	slices.SortFunc(q.elements, func(a, b *element) int { return cmp.Compare(a.place, b.place) })
}

// play runs the queue. Values are put as late as possible and taken as early as
// possible.
func (q *fifo) play() bool {
	type end struct {
		at, item int32
		ret      bool
	}
	var ends []end
	for i := range q.items {
		it := &q.items[i]
		ends = append(ends, end{it.inv, int32(i), false})
		if !it.optional {
			ends = append(ends, end{it.ret, int32(i), true})
		}
	}
	slices.SortFunc(ends, func(a, b end) int { return cmp.Compare(a.at, b.at) })
	passed := 0
	for _, e := range ends {
		q.now = e.at
		if !e.ret && q.items[e.item].optional && q.call(e.item).kind == dequeue {
			q.spare = append(q.spare, e.item)
		}
		if of := q.byItem[e.item]; e.ret && of != nil { // others took nothing
			if !q.put(int(of.place)) || of.out == e.item && q.head <= int(of.place) {
				return false
			}
		}
		q.take()
		for ; passed < len(q.empty) && q.empty[passed].at <= q.now; passed++ {
			n := sort.Search(len(q.elements), func(i int) bool { return q.elements[i].era > int32(passed) })
			if !q.put(n-1) || q.head < q.tail {
				return false
			}
			q.order = append(q.order, q.empty[passed].item)
		}
	}
	return true
}

// put puts the elements up to a place.
func (q *fifo) put(place int) bool {
	for ; q.tail <= place; q.take() {
		e := q.elements[q.tail]
		if e.inFrom > q.now {
			return false
		}
		q.order = append(q.order, e.in)
		q.tail++
	}
	return true
}

// take takes what can be taken by now.
func (q *fifo) take() {
	for ; q.head < q.tail; q.head++ {
		switch e := q.elements[q.head]; {
		case e.out >= 0 && q.items[e.out].inv <= q.now:
			q.order = append(q.order, e.out)
		case e.out < 0 && len(q.spare) > 0:
			q.order = append(q.order, q.spare[0])
			q.spare = q.spare[1:]
		default:
			return
		}
	}
}
