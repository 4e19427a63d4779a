package state

import (
	"cmp"
	"slices"
)

// matching pairs the items of two lists.
//
// It sorts both lists by their summaries, and merges them. That pairs nearly all items with one comparison each. But an
// item can match several items that do not match each other, as times and allowed values do. So augmenting paths
// place the rest.
type matching struct {
	comparison
	field     Field   // of the items
	got, want []*item // sorted
	// effort is how many more comparisons the search may make. It keeps the time linear when many items are wrong.
	// Items that it leaves over are still compared, so it hides no difference.
	effort int
}

// These limit the effort. Lists of a few dozen items never reach the limit.
const (
	baseEffort    = 4096
	effortPerItem = 4
)

func (c comparison) match(f Field, got, want []any) *matching {
	m := &matching{comparison: c, field: f, got: c.summarize(f, got, c.got), want: c.summarize(f, want, c.want)}
	for _, items := range [][]*item{m.got, m.want} {
		slices.SortFunc(items, func(a, b *item) int { return cmp.Or(a.compare(b), a.index-b.index) })
	}
	m.merge(m.got, m.want, (*item).compare)
	m.merge(free(m.got), free(m.want), byHash)
	m.augment()
	return m
}

func byHash(a, b *item) int  { return cmp.Compare(a.hash, b.hash) }
func byIndex(a, b *item) int { return a.index - b.index }

// free returns the items that have no partner.
func free(items []*item) []*item {
	return slices.DeleteFunc(slices.Clone(items), func(it *item) bool { return it.partner != nil })
}

// unpaired returns the items that have no partner, in the order of their lists.
func (m *matching) unpaired() (extra, missing []*item) {
	extra, missing = free(m.got), free(m.want)
	slices.SortFunc(extra, byIndex)
	slices.SortFunc(missing, byIndex)
	return extra, missing
}

// merge pairs the items of two sorted lists that match, and that the order tells apart by no more than their times.
func (m *matching) merge(got, want []*item, order func(a, b *item) int) {
	for len(got) > 0 && len(want) > 0 {
		g, w := got[0], want[0]
		isAlike := order(g, w) == 0 || g.hash == w.hash && g.loose == w.loose
		switch {
		case isAlike && m.matches(m.field, g.value, w.value):
			g.partner, w.partner = w, g
			got, want = got[1:], want[1:]
		case order(g, w) <= 0:
			got = got[1:]
		default:
			want = want[1:]
		}
	}
}

// try compares two items, unless the effort is used up.
func (m *matching) try(g, w *item) bool {
	m.effort--
	return m.effort >= 0 && m.matches(m.field, g.value, w.value)
}

// alike returns the items of a sorted list that have the hash of an item.
func alike(sorted []*item, it *item) []*item {
	begin, _ := slices.BinarySearchFunc(sorted, it, byHash)
	end, _ := slices.BinarySearchFunc(sorted, it, func(a, b *item) int { return cmp.Or(byHash(a, b), -1) })
	return sorted[begin:end]
}

// augment finds partners for the items that the merge has left. Another item may have to give up its partner for that.
func (m *matching) augment() {
	m.effort = baseEffort + effortPerItem*len(m.got)
	vacant, seen := free(m.want), map[*item]bool{}
	var place func(g *item) bool
	place = func(g *item) bool {
		for _, candidates := range [][]*item{alike(vacant, g), alike(m.want, g), vacant} {
			for _, w := range candidates {
				if m.effort <= 0 {
					return false
				}
				if seen[w] {
					m.effort--
				} else if m.try(g, w) {
					if seen[w] = true; w.partner == nil || place(w.partner) {
						g.partner, w.partner = w, g
						return true
					}
				}
			}
		}
		return false
	}
	left := len(vacant)
	for _, g := range free(m.got) {
		if left > 0 && place(g) {
			left, seen = left-1, map[*item]bool{}
		}
	}
}

// withoutCopies returns extra items without up to most of those that match an expected item.
func (m *matching) withoutCopies(extra []*item, most int) (others []*item) {
	m.isCopy, m.effort = true, baseEffort+effortPerItem*len(m.got)
	for _, g := range extra {
		if most > 0 && m.hasOriginal(g) {
			most--
		} else {
			others = append(others, g)
		}
	}
	return others
}

func (m *matching) hasOriginal(g *item) bool {
	similar := alike(m.want, g)
	nearest, _ := slices.BinarySearchFunc(similar, g, (*item).compare)
	for i := 0; i < len(similar) && m.effort > 0; i++ {
		if m.try(g, similar[(max(nearest-1, 0)+i)%len(similar)]) {
			return true
		}
	}
	return false
}
