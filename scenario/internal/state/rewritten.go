package state

import (
	"slices"
	"strings"
)

// Rewritten returns the times and the generated values that have changed between two states of one run. They vary
// from run to run, so no other comparison sees that. A value that has only got another format does not count.
func (m *Mask) Rewritten(before, after *State) (differences []Difference) {
	c := m.compare(after, before)
	m.walkBoth(before, after, func(f Field, was, is column) bool {
		if was.shape() != is.shape() {
			return false
		}
		gone, added := without(was.texts(), is.texts()), without(is.texts(), was.texts())
		if len(gone) == 0 || f.isLine() {
			return true
		}
		if rule := m.rules[f]; rule == varyingTime && areOtherTimes(gone, added) ||
			rule == varyingValue && slices.EqualFunc(gone, added, isOtherToken) {
			differences = append(differences, c.report(Difference{Field: f, got: added[0], want: gone[0]})...)
		}
		return true
	})
	return differences
}

// areOtherTimes reports whether two lists have times, and no way to read them makes them the same.
func areOtherTimes(was, is []string) bool {
	isSame := func(a, b instant) bool { return a.Sub(b.Time).Abs() <= max(a.precision, b.precision) }
	for _, oldOrder := range []dateOrder{monthFirst, dayFirst} {
		for _, order := range []dateOrder{monthFirst, dayFirst} {
			a, b := parseTimes(was, oldOrder), parseTimes(is, order)
			if a == nil || b == nil || slices.EqualFunc(a, b, isSame) {
				return false
			}
		}
	}
	return true
}

// isOtherToken reports whether two texts are different random words of one format. A number may be a measurement.
func isOtherToken(was, is string) bool {
	isToken := func(text string) bool {
		return strings.Trim(strings.ToLower(text), digits+"abcdefghijklmnopqrstuvwxyz-_") == "" && !isWholeNumber(text)
	}
	return len(was) == len(is) && isToken(was) && isToken(is) && !strings.EqualFold(was, is)
}

// Replaced returns the values that vary from run to run, and that differ between two states of one
// run. It leaves out lists whose length has changed, and the lines of a page.
func (m *Mask) Replaced(before, after *State) (times, others []Difference) {
	c := m.compare(after, before)
	m.walkBoth(before, after, func(f Field, was, is column) bool {
		if was.shape() != is.shape() {
			return false
		}
		gone, added := without(was.texts(), is.texts()), without(is.texts(), was.texts())
		if len(gone) == 0 || len(added) == 0 || !m.varies(f) {
			return true
		}
		switch d := c.report(Difference{Field: f, got: added[0], want: gone[0]}); {
		case !IsTime(gone[0]):
			others = append(others, d...)
		case areOtherTimes(gone, added):
			times = append(times, d...)
		}
		return true
	})
	return times, others
}

// Added returns the fields that vary from run to run, and that gain a value between two states of one run.
func (m *Mask) Added(before, after *State) (fields []Field) {
	earlier := m.textsOf(before)
	m.walk(after, func(f Field, values column) {
		if m.varies(f) && len(without(values.texts(), earlier[f])) > 0 {
			fields = append(fields, f)
		}
	})
	return fields
}

func (m *Mask) varies(f Field) bool {
	return !f.isLine() && (m.rules[f] != exact || m.hasLooseNumbers[f])
}
