package state

import (
	"cmp"
	"slices"
)

// diffLists compares two lists without their order.
func (c comparison) diffLists(f Field, got, want []any) []Difference {
	if len(got) == 1 && len(want) == 1 {
		return c.diff(f.items(), got[0], want[0])
	}
	if slices.EqualFunc(got, want, func(g, w any) bool { return c.matches(f.items(), g, w) }) { // Most lists keep their order.
		return nil
	}
	whole := Difference{Field: f, got: got, want: want}
	anyLength := c.treatmentOf(f).isLeftOut
	if c.isQuick && !anyLength && (len(got) < len(want) || len(got) > len(want) && !c.mayRepeat(f) && !c.allowsExtra) {
		return []Difference{whole}
	}
	m := c.match(f.items(), got, want)
	extra, missing := m.unpaired()
	if c.allowsExtra && len(missing) == 0 {
		return nil
	}
	if len(extra) > len(missing) {
		others := m.withoutCopies(extra, len(extra)-len(missing))
		whole.isRepeat = len(others) == 0
		if c.mayRepeat(f) {
			extra = others
		}
	}
	if !c.isQuick {
		whole.unlike, whole.lacking = valuesOf(extra), valuesOf(missing)
	}
	differences, extra, missing := c.pairNearest(f.items(), extra, missing)
	if len(extra)+len(missing) == 0 || anyLength {
		return differences
	}
	whole.extra, whole.missing = valuesOf(extra), valuesOf(missing)
	return []Difference{whole}
}

// pairNearest pairs the most similar items of two lists. It returns one difference for each field in which those pairs
// differ, and the items that are left of the longer list.
func (c comparison) pairNearest(f Field, got, want []*item) (differences []Difference, extra, missing []*item) {
	isPaired, isTold := map[*item]bool{}, map[Field]bool{}
	pair := func(g, w *item) {
		if isPaired[g] || isPaired[w] {
			return
		}
		isPaired[g], isPaired[w] = true, true
		if c.isQuick && len(differences) > 0 {
			return
		}
		for _, d := range c.diff(f, g.value, w.value) {
			if !isTold[d.Field] {
				isTold[d.Field] = true
				differences = append(differences, d)
			}
		}
	}
	rest := func(items []*item) []*item {
		return slices.DeleteFunc(items, func(it *item) bool { return isPaired[it] })
	}
	for _, near := range candidatesOf(got, want) {
		pair(near.got, near.want)
	}
	got, want = rest(got), rest(want)
	for i := range min(len(got), len(want)) {
		pair(got[i], want[i])
	}
	return differences, rest(got), rest(want)
}

// candidate is two items that have some parts in common.
type candidate struct {
	got, want *item
	shared    int // how many
}

// candidatesOf returns the items that resemble each other, the most similar first. A part that many items have says
// little, and is skipped so that this takes linear time.
func candidatesOf(got, want []*item) (candidates []candidate) {
	const many = 16
	holders := map[uint64][]*item{}
	for _, w := range want {
		for _, part := range w.parts {
			holders[part] = append(holders[part], w)
		}
	}
	for _, g := range got {
		index := map[*item]int{}
		for _, part := range g.parts {
			if len(holders[part]) > many {
				continue
			}
			for _, w := range holders[part] {
				if _, isKnown := index[w]; !isKnown {
					index[w] = len(candidates)
					candidates = append(candidates, candidate{got: g, want: w})
				}
				candidates[index[w]].shared++
			}
		}
	}
	slices.SortFunc(candidates, func(a, b candidate) int {
		return cmp.Or(b.shared-a.shared, a.got.index-b.got.index, a.want.index-b.want.index)
	})
	return candidates
}
