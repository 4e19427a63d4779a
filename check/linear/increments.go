package linear

import (
	"cmp"
	"slices"
)

// increments decides a counter to which each addition adds 1, without a search.
//
// The counts give each step of the counter a window. Step k comes after the call of each read that has seen less than k,
// and before the return of each read that has seen k or more. The windows only move forward. So each step can take,
// among the increments that were called in time, the increment that returns first.
type increments struct {
	items []item
	adds  []int32 // by their calls
	reads []int32 // by their counts, and then by their calls
}

// newIncrements reports false if the operations are not of that sort.
func newIncrements(items []item) (*increments, bool) {
	n := &increments{items: items}
	for i := range items {
		switch c := items[i].call.(*Call); {
		case c.kind == add && c.value == int64(1) && c.result == nil:
			n.adds = append(n.adds, int32(i))
		case c.kind == add:
			return nil, false
		case !items[i].optional:
			n.reads = append(n.reads, int32(i))
		}
	}
	slices.SortStableFunc(n.reads, func(a, b int32) int { return cmp.Compare(n.count(a), n.count(b)) })
	return n, true
}

func (n *increments) count(read int32) int64 { return n.items[read].call.(*Call).result.(int64) }

// arrange returns an order of the items. If there is none, it returns the refutation.
func (n *increments) arrange() (order []int32, wrong refutation) {
	returnsFirst := slices.Clone(n.reads) // among the reads from each position on
	for i := len(n.reads) - 2; i >= 0; i-- {
		if later := returnsFirst[i+1]; n.items[later].ret < n.items[n.reads[i]].ret {
			returnsFirst[i] = later
		}
	}
	var called []int32 // increments without a step, by their returns
	var steps int64
	var lastRead *item // the read that was called last, among those that are placed
	uncalled := n.adds
	for i, read := range n.reads {
		first := &n.items[returnsFirst[i]]
		if lastRead != nil && first.ret < lastRead.inv {
			return nil, refute(lastRead, "a read that had returned before its call saw more: %v", first.op)
		}
		for ; len(uncalled) > 0 && n.items[uncalled[0]].inv < first.ret; uncalled = uncalled[1:] {
			at, _ := slices.BinarySearchFunc(called, uncalled[0], func(a, b int32) int { return cmp.Compare(n.items[a].ret, n.items[b].ret) })
			called = slices.Insert(called, at, uncalled[0])
		}
		for ; steps < n.count(read) && len(called) > 0; steps++ {
			order, called = append(order, called[0]), called[1:]
		}
		if steps != n.count(read) {
			return nil, refute(first, "only %d increments were called before its return", steps)
		}
		it := &n.items[read]
		if len(called) > 0 && n.items[called[0]].ret < it.inv {
			return nil, refute(it, "the earlier counts leave no room in it for %v", n.items[called[0]].op)
		}
		if order = append(order, read); lastRead == nil || it.inv > lastRead.inv {
			lastRead = it
		}
	}
	rest := slices.DeleteFunc(slices.Concat(called, uncalled), func(add int32) bool { return n.items[add].optional })
	slices.Sort(rest)
	return append(order, rest...), refutation{}
}

// orderCounter proposes an order for the operations of a counter, or returns nil.
func orderCounter(items []item) []int32 {
	if n, ok := newIncrements(items); ok {
		order, _ := n.arrange()
		return order
	}
	return proposeCount(items)
}

// refuteCounter finds a count that no order explains.
func refuteCounter(items []item) refutation {
	if at, why := countOutOfBounds(items); at >= 0 {
		return refutation{at, why}
	}
	if n, ok := newIncrements(items); ok {
		_, wrong := n.arrange()
		return wrong
	}
	return refutation{}
}
