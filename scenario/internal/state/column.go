package state

import (
	"encoding/json"
	"maps"
	"slices"
)

// column is all values of a field in one state. Comparing columns needs no pairs of items.
type column []any

// walkBoth calls visit with all values that two states have in a field, unless the field is left out. If visit returns
// true, the fields within follow.
func (m *Mask) walkBoth(a, b *State, visit func(f Field, as, bs column) bool) {
	for i, x := range a.Answers {
		if y := b.Answers[i]; x.hasValue() && y.hasValue() {
			m.walkFrom(Field{Read: x.Read}, column{x.Value}, column{y.Value}, visit)
		}
	}
}

// walk is like walkBoth for one state.
func (m *Mask) walk(s *State, visit func(f Field, values column)) {
	for _, a := range s.Answers {
		if a.hasValue() && a.Replica == "" {
			m.walkFrom(Field{Read: a.Read}, column{a.Value}, nil, func(f Field, values, _ column) bool {
				visit(f, values)
				return true
			})
		}
	}
}

func (m *Mask) walkFrom(f Field, as, bs column, visit func(f Field, as, bs column) bool) {
	if m.ruleFor(f) == ignored {
		return
	}
	for _, values := range []column{as, bs} {
		for i := range values {
			values[i] = m.open(f, values[i])
		}
	}
	if !visit(f, as, bs) {
		return
	}
	inA, inB := as.children(), bs.children()
	for _, s := range union(slices.Collect(maps.Keys(inA)), slices.Collect(maps.Keys(inB))) {
		m.walkFrom(f.then(s), inA[s], inB[s], visit)
	}
}

func (c column) children() map[step]column {
	children := map[step]column{}
	for _, value := range c {
		for s, child := range childrenOf(value) {
			children[s] = append(children[s], child)
		}
	}
	return children
}

// shape counts the scalars of a column, and the items of its lists.
type shape struct{ scalars, items int }

func (c column) shape() (s shape) {
	for _, value := range c {
		s.items += len(itemsOf(value))
		if kindOf(value) == scalar {
			s.scalars++
		}
	}
	return s
}

// members counts the members of its objects.
func (c column) members() (n int) {
	for _, value := range c {
		members, _ := value.(map[string]any)
		n += len(members)
	}
	return n
}

// texts returns its scalars, sorted.
func (c column) texts() []string {
	texts := make([]string, 0, len(c))
	for _, value := range c {
		if kindOf(value) == scalar {
			texts = append(texts, textOf(value))
		}
	}
	slices.Sort(texts)
	return texts
}

// numbers returns its numbers, sorted.
func (c column) numbers() []string {
	return slices.DeleteFunc(slices.Clone(c), func(value any) bool {
		_, isNumber := value.(json.Number)
		return !isNumber
	}).texts()
}

// wording is what the scalars of a column consist of. All its lists are sorted.
type wording struct {
	outlines []string            // the scalars; a text of several words lacks its numbers
	words    []string            // the words and the labels of the strings
	numbers  map[string][]string // the words of each label
}

func (c column) wording() wording {
	all := wording{numbers: map[string][]string{}}
	for _, value := range c {
		if kindOf(value) != scalar {
			continue
		}
		text := textOf(value)
		words := wordsOf(text)
		if len(words) > 1 && !IsTime(text) {
			text = outlineOf(text)
		}
		all.outlines = append(all.outlines, text)
		_, isString := value.(string)
		for _, w := range words {
			if w.label != "" {
				all.numbers[w.label] = append(all.numbers[w.label], w.text)
			}
			if isString {
				all.words = append(all.words, w.text)
			}
			if isString && w.label != "" {
				all.words = append(all.words, w.label)
			}
		}
	}
	slices.Sort(all.outlines)
	slices.Sort(all.words)
	for _, label := range all.labels() {
		slices.Sort(all.numbers[label])
	}
	return all
}

func (w wording) labels() []string { return slices.Sorted(maps.Keys(w.numbers)) }

// numbersOf returns the sorted words of each label in a state.
func (m *Mask) numbersOf(s *State) map[Field][]string {
	numbers := map[Field][]string{}
	m.walk(s, func(f Field, values column) {
		for label, words := range values.wording().numbers {
			numbers[f.at(label)] = words
		}
	})
	return numbers
}

// without returns what a sorted list has more often than another sorted list.
func without(list, other []string) (rest []string) {
	for _, text := range list {
		for len(other) > 0 && other[0] < text {
			other = other[1:]
		}
		if len(other) > 0 && other[0] == text {
			other = other[1:]
		} else {
			rest = append(rest, text)
		}
	}
	return rest
}
