package shrinker

import (
	"math"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
)

const (
	maxRenumbered = 4 // items that are renumbered; with more it is not tried
	maxShift      = 3 // largest shift when one operation is removed
)

// renumberLater returns variants of rest, the items that are left without the operations gone, in
// which later items have smaller numbers. An item can be about the 18th message on a link or the
// 18th sync; without an earlier operation it is the 17th.
func renumberLater(gone, rest []item) (out [][]item) {
	first := kernel.Time(math.MaxInt64)
	for _, e := range gone {
		if !e.isOperation() {
			return nil
		}
		first = min(first, e.choice.Time)
	}
	var later []int
	for i, e := range rest {
		if e.hasNumber() && (e.fault != nil || e.choice.Time >= first) {
			later = append(later, i)
		}
	}
	if len(gone) == 0 || len(later) == 0 || len(later) > maxRenumbered {
		return nil
	}
	for _, by := range shifts(uint64(len(gone))) {
		if list := renumber(rest, later, by); list != nil {
			out = append(out, list)
		}
		for _, i := range later {
			if list := renumber(rest, []int{i}, by); list != nil && len(later) > 1 {
				out = append(out, list)
			}
		}
	}
	return out
}

// shifts returns how many messages or writes that many operations may have made, the likely
// numbers first.
func shifts(operations uint64) []uint64 {
	if operations == 1 {
		return []uint64{0, 1, 2, maxShift}
	}
	return slices.Compact([]uint64{0, operations, operations / 2, 2 * operations})
}

// renumber lowers the numbers of the items at these positions. It returns nil if that is not
// possible, or changes nothing.
func renumber(entries []item, places []int, by uint64) []item {
	out, same := slices.Clone(entries), true
	for _, i := range places {
		if f := out[i].fault; f != nil {
			same = same && by == 0
			moved := *f
			if moved.When.Nth -= int(by); moved.When.Nth < 1 {
				return nil
			}
			out[i].fault = &moved
			continue
		}
		moved := *out[i].choice
		if moved.N <= by {
			return nil
		}
		same = same && by == 0 && moved.Of == 0
		moved.N, moved.Of = moved.N-by, 0
		out[i].choice = &moved
	}
	if same {
		return nil
	}
	return out
}

// hasNumber reports whether an item refers to something by number: the fate of a message or of a
// disk operation, or a fault that waits for the n-th occurrence.
func (e item) hasNumber() bool {
	switch {
	case e.fault != nil:
		return e.fault.When.Nth > 1
	case e.choice == nil || e.isOperation():
		return false
	}
	return !choice.OfSetup(*e.choice) && !choice.OfScheduler(*e.choice)
}
