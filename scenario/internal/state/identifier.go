package state

import (
	"slices"
	"strings"
	"unicode"
)

// Identifier is a value that a step has saved, and that may come from a counter. A fault can leave a gap in that
// counter, and no run without faults shows such a gap.
type Identifier struct {
	Name   string   // among [State.Values]
	Field  string   // of the answer that it was saved from
	Askers []string // the reads that need it
}

// numberIn returns the last whole number of a text such as "7", "order-7" or "/orders/7/edit", or "". Of a link it
// also returns the segment before that number.
func numberIn(text string) (number, collection string) {
	segments := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("/?=", r) })
	for i, segment := range slices.Backward(segments) {
		numbers := strings.FieldsFunc(segment, func(r rune) bool { return !unicode.IsDigit(r) })
		if len(numbers) != 1 {
			continue
		}
		if i > 0 {
			collection = segments[i-1]
		}
		return numbers[0], collection
	}
	return "", ""
}

// LearnIdentifier finds the fields that hold an identifier, from the states before and after a step.
//
// A field is not compared if it has the identifier's name, in the item of a list or in a read that has asked for it.
// Elsewhere that name may stand for a total or a version. Any other new field with the same number may be a reference
// or a mere quantity. So it may differ between two runs only just as the identifier does.
func (m *Mask) LearnIdentifier(id Identifier, before, after *State) {
	number, collection := numberIn(after.Values[id.Name])
	if number == "" {
		return
	}
	hasNumber := func(text string) bool {
		n, _ := numberIn(text)
		return n == number
	}
	earlier := map[Field]int{}
	m.walkNumbers(before, func(f Field, texts []string) { earlier[f] = len(texts) })
	m.walkNumbers(after, func(f Field, texts []string) {
		if len(texts) <= earlier[f] || !slices.ContainsFunc(texts, hasNumber) {
			return
		}
		isOfItem := strings.Contains(f.Path, "[]") || slices.Contains(id.Askers, f.Read)
		isNamed := f.at("").isNamed(id.Field) || f.isNamed(id.Field)
		isLink := collection != "" && (f.isNamed(collection) || f.at("").isNamed("id"))
		switch {
		case !isOfItem:
		case isNamed, isLink:
			m.addSerial(f)
		case !slices.Contains(m.identifiers[f], id.Name):
			m.identifiers[f] = append(m.identifiers[f], id.Name)
		}
	})
}

// walkNumbers calls visit with the words of each label.
func (m *Mask) walkNumbers(s *State, visit func(f Field, texts []string)) {
	m.walkBoth(s, s, func(f Field, values, _ column) bool {
		numbers := values.byLabel()
		for _, label := range labelsOf(numbers) {
			visit(f.at(label), numbers[label])
		}
		return true
	})
}

// isSameIdentifier reports whether two numbers are what their runs have saved under one name.
func (c comparison) isSameIdentifier(f Field, got, want string) bool {
	isSaved := func(text, saved string) bool {
		a, _ := numberIn(text)
		b, _ := numberIn(saved)
		return a != "" && a == b
	}
	return slices.ContainsFunc(c.mask.identifiers[f], func(name string) bool {
		return isSaved(got, c.got.Values[name]) && isSaved(want, c.want.Values[name])
	})
}
