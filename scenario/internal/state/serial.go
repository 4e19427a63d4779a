package state

import (
	"slices"
	"strconv"
	"strings"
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
	before, additions := map[Field][]string{}, map[Field]addition{}
	m.walkNumbers(c.Before, func(f Field, texts []string) { before[f] = texts })
	m.walkNumbers(c.After, func(f Field, texts []string) {
		isCompared := m.ruleFor(f) == exact && m.ruleFor(f.at("")) == exact
		if !isCompared || !strings.Contains(f.Path, "[]") || len(without(before[f], texts)) > 0 {
			return
		}
		added := addition{earlier: len(before[f])}
		for _, text := range without(texts, before[f]) {
			digits, _ := numberIn(text)
			n, err := strconv.Atoi(digits)
			if err != nil {
				return
			}
			added.numbers = append(added.numbers, n)
		}
		slices.Sort(added.numbers)
		if len(added.numbers) > 0 {
			additions[f] = added
		}
	})
	return additions
}

// AddsNumbers reports whether a step adds items with whole numbers that are compared.
func (m *Mask) AddsNumbers(c Change) bool { return len(m.additionsOf(c)) > 0 }

// LearnSerials finds the fields that a counter fills, from one step at two lengths of a list. The number of the new item
// then follows the length of the list, and not the request. A fault may leave a gap in such numbers.
func (m *Mask) LearnSerials(a, b Change) {
	others := m.additionsOf(b)
	for f, added := range m.additionsOf(a) {
		longer := others[f].earlier - added.earlier
		follows := func(n, other int) bool { return other == n+longer }
		if longer != 0 && slices.EqualFunc(added.numbers, others[f].numbers, follows) {
			m.addSerial(f)
		}
	}
}

// addSerial lets the numbers of a field vary, as long as they stay distinct.
func (m *Mask) addSerial(f Field) {
	m.relax(f, varyingValue)
	m.serials[f.at("")] = append(m.serials[f.at("")], f.Label)
}

// IsSerial reports whether the numbers of a field only have to be distinct.
func (m *Mask) IsSerial(f Field) bool {
	return len(m.serials[f]) > 0 || slices.Contains(m.serials[f.at("")], f.Label)
}

// repeatedSerials returns the serial numbers that two items share, unless the reference repeats some too.
func (m *Mask) repeatedSerials(got, want *State) (differences []Difference) {
	if len(m.serials) == 0 {
		return nil
	}
	repeated := func(sorted []string) []string { return without(sorted, slices.Compact(slices.Clone(sorted))) }
	m.walkBoth(got, want, func(f Field, gots, wants column) bool {
		for _, label := range slices.Compact(slices.Sorted(slices.Values(m.serials[f]))) {
			twice := repeated(gots.byLabel()[label])
			if len(twice) > 0 && len(repeated(wants.byLabel()[label])) == 0 && m.ruleFor(f.at(label)) != ignored {
				differences = append(differences, Difference{Field: f, repeated: twice[0]})
			}
		}
		return true
	})
	return differences
}

// MayBeGap reports whether an item of a list has a slightly higher number than it should.
func (d Difference) MayBeGap() bool {
	const widest = 3
	got, _ := strconv.Atoi(textOf(d.got))
	want, err := strconv.Atoi(textOf(d.want))
	return err == nil && got > want && got <= want+widest && strings.Contains(d.Field.Path, "[]")
}
