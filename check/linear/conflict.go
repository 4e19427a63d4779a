package linear

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/human"
)

const (
	// mostSuspects is how many operations may be the one that conflicts.
	mostSuspects = 32
	// conflictSteps is how many steps the search for it may take.
	conflictSteps = 200_000
)

// conflict names the operation that the one which cannot be placed disagrees with:
// without it, or without it and what returned later, there is an order.
func (r *Result) conflict(m *Model) string {
	run := r.called()
	var suspects []int32 // places in run, the last to return first
	for i, it := range run {
		if !it.optional && it.ret < r.until {
			suspects = append(suspects, int32(i))
		}
	}
	slices.SortFunc(suspects, func(a, b int32) int { return cmp.Compare(run[b].ret, run[a].ret) })
	suspects = suspects[:min(len(suspects), mostSuspects)]
	l := &limits{most: conflictSteps, memory: DefaultMemory}
	fits := func(without []int32) bool {
		var rest []item
		for i := range run {
			if !slices.Contains(without, int32(i)) {
				rest = append(rest, run[i])
			}
		}
		return newFastestSearcher(m, rest, l).run() == found
	}
	for i := range suspects {
		if fits(suspects[i : i+1]) {
			return fmt.Sprintf("; it conflicts with %v", run[suspects[i]].op)
		}
	}
	for i := 1; i < len(suspects); i++ {
		if fits(suspects[:i+1]) {
			return fmt.Sprintf("; it conflicts with %v and %s that returned later", run[suspects[i]].op, human.Plural(i, "operation"))
		}
	}
	return ""
}
