package state

import (
	"slices"
	"strconv"
)

// Change is the states before and after a step.
type Change struct{ Before, After *State }

// addition is the whole numbers that a step has added to a field of a list's items.
type addition struct {
	numbers []int // sorted
	earlier int   // how many items the list had before
}

// additionsOf leaves out the fields that are not compared, and those in which the step has changed an earlier item.
func (m *Mask) additionsOf(c Change) map[Field]addition {
	before, additions := m.numbersOf(c.Before), map[Field]addition{}
	for f, words := range m.numbersOf(c.After) {
		isCompared := m.ruleFor(f) == exact && m.ruleFor(f.whole()) == exact
		if !isCompared || !f.InList() || len(without(before[f], words)) > 0 {
			continue
		}
		if numbers := wholeNumbersIn(without(words, before[f])); len(numbers) > 0 {
			additions[f] = addition{numbers, len(before[f])}
		}
	}
	return additions
}

// AddsNumbers reports whether a step adds items with whole numbers that are compared.
func (m *Mask) AddsNumbers(c Change) bool { return len(m.additionsOf(c)) > 0 }

// LearnCountedIDs finds the fields that a counter fills, from one step at two lengths of a list. The number of the new
// item then follows the length of the list, and not the request. A fault may leave a gap in such numbers.
//
// It also finds the numbers that have equaled a saved ID by chance: they stay the same when that ID changes.
// So call it after [Mask.LearnIdentifier].
func (m *Mask) LearnCountedIDs(a, b Change) {
	others := m.additionsOf(b)
	for f, added := range m.additionsOf(a) {
		other := others[f]
		longer := other.earlier - added.earlier
		follows := func(n, o int) bool { return o == n+longer }
		if longer != 0 && slices.EqualFunc(added.numbers, other.numbers, follows) {
			m.addID(f)
		}
		wasChance := func(name string) bool {
			first, _ := strconv.Atoi(a.After.savedNumber(name))
			second, err := strconv.Atoi(b.After.savedNumber(name))
			return err == nil && first != second && slices.Contains(added.numbers, first)
		}
		if len(m.references[f]) > 0 && slices.Equal(added.numbers, other.numbers) {
			m.references[f] = slices.DeleteFunc(slices.Clone(m.references[f]), wasChance)
		}
	}
}

// addID lets the numbers of a field vary, as long as they stay distinct.
func (m *Mask) addID(f Field) {
	m.relax(f, varyingValue)
	m.ids[f.whole()] = with(m.ids[f.whole()], f.label)
}

// IsID reports whether the numbers of a field come from a counter, so that they may have gaps and must be distinct.
func (m *Mask) IsID(f Field) bool {
	return len(m.ids[f]) > 0 || slices.Contains(m.ids[f.whole()], f.label)
}

// sharedIDs returns the IDs that two items have, unless the reference repeats some too.
func (c comparison) sharedIDs() (differences []Difference) {
	if len(c.mask.ids) == 0 {
		return nil
	}
	c.mask.walkBoth(c.got, c.want, func(f Field, gots, wants column) bool {
		for _, label := range slices.Sorted(slices.Values(c.mask.ids[f])) {
			got := gots.wording().numbers[label]
			distinct := slices.Compact(slices.Clone(got))
			if len(distinct) == len(got) || c.mask.ruleFor(f.at(label)) == ignored {
				continue
			}
			want := wants.wording().numbers[label]
			areCopies := len(distinct) >= len(want) // in a list that may be longer
			if !areCopies && len(slices.Compact(want)) == len(want) {
				differences = append(differences, c.report(Difference{Field: f, sharedID: without(got, distinct)[0]})...)
			}
		}
		return true
	})
	return differences
}
