package state

import "slices"

// diffLists compares the items that are not as in a fresh install. An item that both releases have must be there.
// Each release can also have items of its own, such as rows that it creates at its first start.
func (u *threeWay) diffLists(f Field, got, old, fresh []any) {
	items := f.items()
	twins := u.releases.partners(items, fresh, old, u.areTwins(items))
	origins := u.old.partners(items, got, old, u.areTwins(items))
	matching := u.fresh.match(items, got, fresh)
	extra, missing := matching.unpaired()
	pairNearestIf(extra, missing, func(g, w *item) bool { return kindOf(g.value) == kindOf(w.value) })
	wrong := Difference{Field: f, got: got, want: fresh}
	likeOld, added := wrong, wrong

	for _, w := range missing {
		switch g, twin := w.partner, twins[w.index]; {
		case g != nil && twin != nil:
			u.diff(items, g.value, u.originOf(items, origins[g.index], twin, got).value, w.value)
		case g != nil && origins[g.index] != nil && u.old.matches(items, g.value, origins[g.index].value):
			u.LikeOld = append(u.LikeOld, u.fresh.diff(items, g.value, w.value)...)
		case g != nil:
			u.New = append(u.New, u.fresh.diff(items, g.value, w.value)...)
		case twin != nil:
			wrong.missing = append(wrong.missing, w.value)
		default:
			likeOld.missing = append(likeOld.missing, w.value)
		}
	}
	for _, g := range free(extra) {
		switch {
		case isOnlyInOld(origins[g.index], twins):
			likeOld.extra = append(likeOld.extra, g.value)
		case isLineOfText(items, g.value) && slices.Contains(twins, nil) && !u.repeatsData(matching, g):
			added.extra = append(added.extra, g.value)
		default:
			wrong.extra = append(wrong.extra, g.value)
		}
	}
	if !u.fresh.treatmentOf(f).isLeftOut {
		if u.fresh.mayRepeat(f) && len(matching.withoutCopies(free(extra), len(extra))) == 0 {
			wrong.extra = nil
		}
		u.Wrong, u.LikeOld, u.New = withItems(u.Wrong, wrong), withItems(u.LikeOld, likeOld), withItems(u.New, added)
	}
}

// withItems adds the difference of a list, if it has extra or missing items.
func withItems(differences []Difference, d Difference) []Difference {
	if len(d.extra)+len(d.missing) == 0 {
		return differences
	}
	return append(differences, d)
}

// originOf returns the old item with which an item is compared. That is the twin of its fresh partner, unless the
// list has both that twin and the item's own origin unchanged. origin may be nil.
func (u *threeWay) originOf(f Field, origin, twin *item, got []any) *item {
	isTwin := func(value any) bool { return u.old.matches(f, value, twin.value) }
	if origin != nil && u.old.matches(f, origin.partner.value, origin.value) && slices.ContainsFunc(got, isTwin) {
		return origin
	}
	return twin
}

// isOnlyInOld reports whether an old item resembles its partner more than it resembles any item of a fresh install.
// Otherwise that partner is a copy. origin may be nil.
func isOnlyInOld(origin *item, twins []*item) bool {
	return origin != nil && !slices.ContainsFunc(twins, func(twin *item) bool {
		return twin != nil && twin.index == origin.index && twin.likeness() >= origin.likeness()
	})
}

// likeness counts the parts that an item shares with its partner.
func (it *item) likeness() (shared int) {
	for _, part := range it.parts {
		if _, ok := slices.BinarySearch(it.partner.parts, part); ok {
			shared++
		}
	}
	return shared
}

func isLineOfText(f Field, value any) bool { return f.isLine() && kindOf(value) == scalar }

// repeatsData reports whether a line is a copy of a line of the fresh install, and is more than markup.
func (u *threeWay) repeatsData(m *matching, line *item) bool {
	isOriginal := func(w *item) bool { return u.fresh.matches(m.field, line.value, w.value) }
	return visibleText(line.value) != "" && slices.ContainsFunc(m.want, isOriginal)
}

// areTwins returns a function that reports whether an item can be the new form of an old item. The lines of a page
// come and go with its template, so a line must show most words of the old line.
func (u *threeWay) areTwins(f Field) func(it, old *item) bool {
	return func(it, old *item) bool {
		if !isLineOfText(f, it.value) || !isLineOfText(f, old.value) {
			return kindOf(it.value) == kindOf(old.value)
		}
		words := u.steadyWords(f, visibleText(old.value))
		return 2*len(without(words, u.steadyWords(f, visibleText(it.value)))) < len(words)
	}
}

// partners returns for each item of a list its partner in another list, or nil.
func (c comparison) partners(f Field, list, other []any, canPair func(a, b *item) bool) []*item {
	m := c.match(f, list, other)
	extra, missing := m.unpaired()
	pairNearestIf(extra, missing, canPair)
	partners := make([]*item, len(list))
	for _, it := range m.got {
		partners[it.index] = it.partner
	}
	return partners
}

// pairNearestIf makes partners of the most similar items of two lists, and then of the other items in their order.
func pairNearestIf(got, want []*item, canPair func(g, w *item) bool) {
	pair := func(g, w *item) {
		if g.partner == nil && w.partner == nil && canPair(g, w) {
			g.partner, w.partner = w, g
		}
	}
	for _, near := range candidatesOf(got, want) {
		pair(near.got, near.want)
	}
	got, want = free(got), free(want)
	for i := range min(len(got), len(want)) {
		pair(got[i], want[i])
	}
}
