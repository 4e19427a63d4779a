package timeline

import (
	"cmp"
	"math/big"
	"slices"
)

// reduce returns the edges among the chosen events, except those that a longer path implies.
// The events are in order of time, at most [MaxSteps].
func (w *window) reduce(chosen []int) []Edge {
	var out []Edge
	ancestors := make([]big.Int, len(chosen)) // sets of places in chosen
	for i, event := range chosen {
		var direct []link // to places in chosen
		for _, l := range w.links(event) {
			if place, ok := slices.BinarySearch(chosen, l.to); ok {
				direct = append(direct, link{place, l.order})
				ancestors[i].Or(&ancestors[i], &ancestors[place])
			}
		}
		slices.SortFunc(direct, func(a, b link) int { return cmp.Compare(a.to, b.to) })
		for _, l := range direct {
			if ancestors[i].Bit(l.to) == 0 {
				out = append(out, Edge{w.events[chosen[l.to]].num, w.events[event].num, l.order})
			}
		}
		for _, l := range direct {
			ancestors[i].SetBit(&ancestors[i], l.to, 1)
		}
	}
	return out
}
