package failovers

import (
	"cmp"
	"slices"
)

// interleave merges lists. It takes one element from each list in turn.
func interleave[T any](lists ...[]T) (merged []T) {
	for i := 0; slices.ContainsFunc(lists, func(list []T) bool { return i < len(list) }); i++ {
		for _, list := range lists {
			if i < len(list) {
				merged = append(merged, list[i])
			}
		}
	}
	return merged
}

// spread merges lists so that the elements of each list are spread evenly over the result. The few cases that take minutes
// would otherwise all come early, and use up a small budget.
func spread[T any](lists [][]T) (merged []T) {
	type placed struct {
		element T
		at      float64 // from 0 to 1
	}
	var all []placed
	for k, list := range lists {
		offset := float64(k) / float64(len(lists))
		for i, element := range list {
			all = append(all, placed{element, (float64(i) + offset) / float64(len(list))})
		}
	}
	slices.SortStableFunc(all, func(a, b placed) int { return cmp.Compare(a.at, b.at) })
	for _, p := range all {
		merged = append(merged, p.element)
	}
	return merged
}
