package state

import (
	"maps"
	"slices"
	"strings"
)

// The items of a list share their rules. That does not fit a list of names and values, in which the uptime varies and
// the total does not. So a field that varies in a list is also learned and compared for each item by itself. The name
// of an item is its words that are compared.

// namedValues has the words and scalars that the rules of their list leave out, for the items that have a name.
type namedValues struct {
	order  []Field
	values map[Field]any // nil if several items have the name
}

// learnNames finds the items in which a varying field is steady. A sample says so only if the field varies in another
// item. Otherwise it may just lack the cause, such as a stall.
func (m *Mask) learnNames(a, b *State) {
	c := m.compare(a, b)
	m.walkBoth(a, b, func(f Field, as, bs column) bool {
		inA, inB := c.namedValuesOf(f, as), c.namedValuesOf(f, bs)
		varies := map[Field]bool{}
		for _, v := range inA.order {
			if inA.values[v] != inB.values[v] {
				varies[v.whole()] = true
			}
		}
		for _, v := range inA.order {
			if x, y := inA.values[v], inB.values[v]; x != nil && y != nil && varies[v.whole()] {
				observe(m.steadyNames, v.of(""), v.item, x == y)
			}
		}
		return true
	})
}

// fieldsByName returns the fields that are compared by the names of their items. If a field varies in most of many
// items, the others have agreed by chance.
func (m *Mask) fieldsByName() map[Field]bool {
	const few = 4
	fields := map[Field]bool{}
	for f, names := range m.steadyNames {
		steady := 0
		for isSteady := range maps.Values(names) {
			if isSteady {
				steady++
			}
		}
		if steady > 0 && len(names)-steady <= max(steady, few) && !m.IsID(f) {
			fields[f] = true
		}
	}
	return fields
}

func (c comparison) diffByName() (differences []Difference) {
	fields := c.mask.fieldsByName()
	if len(fields) == 0 {
		return nil
	}
	c.mask.walkBoth(c.got, c.want, func(f Field, gots, wants column) bool {
		got, want := c.namedValuesOf(f, gots), c.namedValuesOf(f, wants)
		for _, v := range want.order {
			g, w := got.values[v], want.values[v]
			isSteady := fields[v.of("")] && c.mask.steadyNames[v.of("")][v.item]
			if isSteady && g != nil && w != nil && textOf(g) != textOf(w) && c.treatmentOf(v).rule != ignored {
				differences = append(differences, c.report(Difference{Field: v, got: g, want: w})...)
			}
		}
		return true
	})
	return differences
}

// hasNamed reports whether a state has a value in the field of one item.
func (m *Mask) hasNamed(s *State, f Field) (found bool) {
	c := m.compare(s, s)
	m.walk(s, func(list Field, values column) {
		found = found || list.contains(f) && c.namedValuesOf(list, values).values[f] != nil
	})
	return found
}

// namedValuesOf takes the lists of a field. A line without a name of its own, such as "value: 35" or "<dd>35</dd>", is
// named by the line before it.
func (c comparison) namedValuesOf(f Field, lists column) (all namedValues) {
	var items []itemWords
	uses := map[string]int{}
	for _, value := range lists {
		heading := ""
		for _, value := range itemsOf(value) {
			it := itemWords{heading: heading}
			c.sortWords(&it, f.items(), value)
			if len(it.fields) > 0 {
				items = append(items, it)
				uses[it.name()]++
				heading = ""
			} else if kindOf(value) == scalar && it.name() != "" {
				heading = it.name()
			}
		}
	}
	all.values = make(map[Field]any, len(items))
	for _, it := range items {
		name := it.name()
		if name == "" || uses[name] > 1 {
			name = strings.TrimSpace(it.heading + " " + name)
		}
		for i, field := range it.fields {
			v := field.of(name)
			if _, isTaken := all.values[v]; isTaken || name == "" {
				all.values[v] = nil
			} else {
				all.values[v] = it.values[i]
				all.order = append(all.order, v)
			}
		}
	}
	return all
}

// itemWords is the words of an item, sorted by whether they are compared.
type itemWords struct {
	heading        string
	words, numbers []string // are compared
	fields         []Field  // are not
	values         []any    // of those fields
}

// name prefers words, because steps tend to change numbers.
func (it *itemWords) name() string {
	if len(it.words) > 0 {
		return strings.Join(it.words, " ")
	}
	return strings.Join(it.numbers, " ")
}

func (c comparison) sortWords(it *itemWords, f Field, value any) {
	value = c.mask.open(f, value)
	if c.treatmentOf(f).rule == ignored || kindOf(value) == list && !f.isLine() {
		return
	}
	for s, child := range childrenOf(value) {
		c.sortWords(it, f.then(s), child)
	}
	text := textOf(value)
	words, isVisible := wordsOf(text), visibleWords(text)
	for _, w := range words {
		switch rule := c.ruleForWord(f, w); {
		case rule == varyingValue && len(words) == 1:
			it.fields, it.values = append(it.fields, f), append(it.values, value)
		case rule == varyingValue && w.label != "":
			it.fields, it.values = append(it.fields, f.at(w.label)), append(it.values, w.text)
		case rule != exact || !isVisible(w.text):
		case isWholeNumber(w.text):
			it.numbers = append(it.numbers, w.text)
		default:
			it.words = append(it.words, w.text)
		}
	}
}

// visibleWords returns a test for the words of a line that are not the names of its tags.
func visibleWords(line string) func(word string) bool {
	var tags []string
	for t := range tokensOf(line) {
		if t.name != "" {
			tags = with(tags, t.name)
		}
	}
	return func(word string) bool { return !slices.Contains(tags, word) }
}
