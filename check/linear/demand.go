package linear

import (
	"slices"
	"sort"
)

// demand prunes the search for an order of a register's operations. It uses two facts:
//
//   - A value that is written only once never returns. So it must stay until all operations that have seen it are placed.
//   - Values that no operation names are all alike.
//
// A pruned search fails at the write that comes too early, and not at the read that has shown it. So the plain search goes
// first, and a pruned search needs [Result.locate] for a violation.
type demand struct {
	writers map[any]int // how many operations can write each value
	waiting map[any]int // how many certain operations need each value, and are not placed yet
	named   map[any]bool
}

// unnamed stands for the values that no operation has seen or compared with.
type unnamed struct{}

// canPrune reports whether the items are those of a register, with the results that clients have seen.
func canPrune(m *Model, items []item) bool {
	return m.values && !slices.ContainsFunc(items, func(it item) bool { return it.excuse != "" })
}

// newPrunedSearcher is like [newSearcher] for items that [canPrune] accepts.
func newPrunedSearcher(m *Model, items []item, l *limits) *searcher {
	d := &demand{writers: map[any]int{}, waiting: map[any]int{}, named: map[any]bool{}}
	d.writers[m.Init()]++
	for i := range items {
		switch c := items[i].call.(*Call); c.kind {
		case read:
			d.named[c.result] = true
		case swap:
			d.named[c.old] = true
			d.writers[c.value]++
		default:
			d.writers[c.value]++
		}
		d.count(&items[i], 1)
	}
	s := newSearcher(m, items, l)
	s.demand = d
	s.pair()
	return s
}

// needs returns the state that a certain operation must find.
func needs(it *item) (value any, ok bool) {
	switch c := it.call.(*Call); {
	case it.optional || c.free():
		return nil, false
	case c.kind == read:
		return c.result, true
	default:
		return c.old, c.kind == swap && c.result == true
	}
}

// count adds n to the operations that wait for the state which an item needs. d may be nil.
func (d *demand) count(it *item, n int) {
	if d == nil {
		return
	}
	if value, ok := needs(it); ok {
		d.waiting[value] += n
	}
}

// allows reports whether an item may lead from one state to the next. d may be nil.
func (d *demand) allows(it *item, from, to any) bool {
	if d == nil || from == to || d.writers[from] > 1 {
		return true
	}
	others := d.waiting[from]
	if _, ok := needs(it); ok {
		others--
	}
	return others == 0
}

// alike is like the function [alike], but does not tell unnamed values apart. d may be nil.
func (d *demand) alike(call any) (any, bool) {
	c, isCall := call.(*Call)
	if d == nil || !isCall || d.named[c.value] || c.kind == swap && !c.free() {
		return alike(call)
	}
	return effect{c.kind, unnamed{}, c.old}, true
}

// hasUrgentTwin reports whether a certain write can wait, because a write with the same effect can be placed now and
// returns earlier. c is a place in must. Only a pruned search uses that rule.
func (s *searcher) hasUrgentTwin(c, bound int32) bool {
	if s.demand == nil || s.items[s.must[c]].call.(*Call).kind != write {
		return false
	}
	own, _ := s.demand.alike(s.items[s.must[c]].call)
	for other := s.byRet.first(); other != c; other = s.byRet.after(other) {
		if it := &s.items[s.must[other]]; it.inv <= bound {
			if effect, _ := s.demand.alike(it.call); effect == own {
				return true
			}
		}
	}
	return false
}

// newFastestSearcher returns a searcher for a caller that needs an order, and no reason if there is none.
func newFastestSearcher(m *Model, items []item, l *limits) *searcher {
	if canPrune(m, items) {
		return newPrunedSearcher(m, items, l)
	}
	return newSearcher(m, items, l)
}

// stepsPerItem is about how many steps a search takes for each item if it seldom backtracks.
const stepsPerItem = 8

// locate finds the first return up to which the items have no order. The whole history is known to have none. It reports
// false if an earlier return may be the first, because a search has hit its limit.
func (r *Result) locate(m *Model, items []item, steps int) (isFirst bool) {
	var returns []int32
	for _, it := range items {
		if !it.optional {
			returns = append(returns, it.ret)
		}
	}
	slices.Sort(returns)
	isFirst = true
	first := sort.Search(len(returns)-1, func(i int) bool {
		prefix := Result{items: items, until: returns[i]}
		end := newPrunedSearcher(m, prefix.called(), &limits{most: steps, memory: DefaultMemory}).run()
		isFirst = isFirst && end != gaveUp
		return end == impossible
	})
	r.stuck(Violated, items, returns[first])
	return isFirst
}
