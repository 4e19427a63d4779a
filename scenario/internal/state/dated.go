package state

import (
	"maps"
	"slices"
)

// VaryingNumbers returns the plain numbers that vary between runs, except for IDs and times.
func (m *Mask) VaryingNumbers() (fields []Field) {
	for _, f := range slices.SortedFunc(maps.Keys(m.rules), Field.compare) {
		if f.label == blank && m.ruleFor(f) == varyingValue && m.ruleFor(f.whole()) == varyingValue && !m.IsID(f) {
			fields = append(fields, f)
		}
	}
	return fields
}

// SteadyAmong returns those of some varying numbers that are the same in two states.
func (m *Mask) SteadyAmong(numbers []Field, a, b *State) []Field {
	if len(numbers) == 0 {
		return nil
	}
	inA, inB := m.textsOf(a), m.textsOf(b)
	return slices.DeleteFunc(slices.Clone(numbers), func(f Field) bool { return !slices.Equal(inA[f.whole()], inB[f.whole()]) })
}

// Comparing returns a view of the mask in which some varying numbers are compared after all.
func (m *Mask) Comparing(numbers []Field) *Mask {
	if len(numbers) == 0 {
		return m
	}
	view := *m
	view.rules = maps.Clone(m.rules)
	for _, f := range numbers {
		delete(view.rules, f)
		delete(view.rules, f.whole())
	}
	return &view
}

// textsOf returns the sorted texts in each field of a state.
func (m *Mask) textsOf(s *State) map[Field][]string {
	texts := map[Field][]string{}
	m.walk(s, func(f Field, values column) { texts[f] = values.texts() })
	return texts
}
