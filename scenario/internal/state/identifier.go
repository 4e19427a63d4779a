package state

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Identifier is a value that a step has saved, and that may come from a counter. A fault can leave a gap in that
// counter, and no run without faults shows such a gap.
type Identifier struct {
	Name   string   // among [State.Values]
	Field  string   // the path in the answer that it was saved from, or the end of that path
	Askers []string // the reads that need it
}

// numberIn returns the last whole number of a word such as "7", "order-7" or "ORD-2026-0007", without leading zeros.
// It returns "" for a fraction, a time, and a word without digits.
func numberIn(word string) string {
	word = word[:strings.LastIndexAny(word, digits)+1]
	before := strings.TrimRight(word, digits)
	isFraction := len(before) > 1 && strings.ContainsAny(before[len(before)-1:], ".:") && isDigit(before[len(before)-2])
	if word == "" || isFraction || timeLength(word) == len(word) {
		return ""
	}
	return cmp.Or(strings.TrimLeft(word[len(before):], "0"), "0")
}

// counterIn returns the last part of a saved value that has a number, such as "7" of "/orders/7/edit". Of a link it
// also returns the segment before that part.
func counterIn(saved string) (counter, collection string) {
	segments := strings.FieldsFunc(saved, func(r rune) bool { return strings.ContainsRune("/?=", r) })
	for i, segment := range slices.Backward(segments) {
		if numberIn(segment) == "" {
			continue
		}
		if i > 0 {
			collection = segments[i-1]
		}
		return segment, collection
	}
	return "", ""
}

// savedNumber returns the number in a saved value, or "".
func (s *State) savedNumber(name string) string {
	counter, _ := counterIn(s.Values[name])
	return numberIn(counter)
}

// LearnIdentifier finds the fields that hold an identifier, from the states before and after a step. Call it after
// [Mask.Learn].
//
// A field is an ID if it has the identifier's name, in the item of a list or in a read that has asked for it.
// Elsewhere that name may stand for a total or a version. Any other field that gains the same number may be a reference
// or a mere quantity. So it may differ between two runs only just as the identifier does.
func (m *Mask) LearnIdentifier(id Identifier, before, after *State) {
	counter, collection := counterIn(after.Values[id.Name])
	saved, varies := m.saved[id.Name]
	if counter == "" || saved.isRandom {
		return
	}
	if keys, _ := splitPath(id.Field); len(keys) > 0 {
		id.Field = keys[len(keys)-1]
	}
	if !varies {
		m.learnKeys(counter, before, after)
	}
	hasNumber := func(word string) bool { return numberIn(word) == numberIn(counter) }
	earlier, later := m.numbersOf(before), m.numbersOf(after)
	for f, words := range later {
		gained := without(words, earlier[f])
		if !slices.ContainsFunc(gained, hasNumber) || m.isRandomWord(f) {
			continue
		}
		isNew := len(words) > len(earlier[f])
		isOfNewItem := isNew && (f.InList() || slices.Contains(id.Askers, f.Read))
		isNamed := f.whole().isNamed(id.Field) || f.isNamed(id.Field)
		isLink := collection != "" && (f.isNamed(collection) || f.whole().isNamed("id"))
		isKey := f.path.has(toKey) && len(later[f.ofValues().at(blank)]) == 0       // and not of a histogram
		isSpelledOut := !isWholeNumber(counter) && slices.Contains(gained, counter) // so it is no quantity
		switch {
		case isOfNewItem && (isNamed || isLink || isKey):
			m.addID(f)
			m.owners[id.Name] = with(m.owners[id.Name], f)
			if isSpelledOut && counter == after.Values[id.Name] {
				m.follows[f.whole()] = with(m.follows[f.whole()], follower{name: id.Name})
			}
		case varies: // then a reference has varied with it
		case isOfNewItem, isSpelledOut, isLink, f.soundsLikeReference(id.Name):
			m.references[f] = with(m.references[f], id.Name)
		}
	}
}

// isRandomWord reports whether a label is made of random letters.
func (m *Mask) isRandomWord(f Field) bool {
	return m.rules[f.whole()] == varyingValue && f.label != blank && !m.steadyWords[f.whole()][f.label]
}

// soundsLikeReference reports whether a field is named like "order_id", "orderID" or "last_order". Nothing else tells
// a reference to the first order from the number of orders, because no run without faults has a gap.
func (f Field) soundsLikeReference(saved string) bool {
	if !strings.Contains(f.label, " ") {
		f = f.whole()
	}
	name := f.Name()
	endsWith := func(suffix string) bool { return strings.HasSuffix(name, suffix) }
	return name != f.String() && (slices.ContainsFunc([]string{"_id", "Id", "ID"}, endsWith) ||
		len(name) > len(saved) && strings.HasSuffix(strings.ToLower(name), strings.ToLower(saved)))
}

// learnKeys finds the objects that gain an identifier as a key. A row of a table has the key 0, and is no such object.
func (m *Mask) learnKeys(id string, before, after *State) {
	holders := func(s *State) map[Field]bool {
		fields := map[Field]bool{}
		m.walk(s, func(f Field, values column) {
			keys := keysOf(values...)
			isOther := func(key string) bool { return key == "0" || blanked(key) != blanked(id) }
			if m.forms[f] == asParsed && slices.Contains(keys, id) && !slices.ContainsFunc(keys, isOther) {
				fields[f] = true
			}
		})
		return fields
	}
	earlier := holders(before)
	for _, f := range slices.SortedFunc(maps.Keys(holders(after)), Field.compare) {
		if !earlier[f] {
			m.setForm(f, asEntries)
			m.relearn()
		}
	}
}

// isSameReference reports whether two numbers stand for the same item in their runs. They do if both are saved under
// one name. An ID whose answer was lost has no name, and neither has one whose name was saved again. Such IDs go by
// their rank among the IDs of their list.
func (c comparison) isSameReference(f Field, got, want string) bool {
	got, want = numberIn(got), numberIn(want)
	return got != "" && got != want && slices.ContainsFunc(c.mask.references[f], func(name string) bool {
		if c.got.Values[name] != "" && want == c.want.savedNumber(name) {
			return got == c.got.savedNumber(name)
		}
		return c.renumberings()[renumbering{name, got, want}]
	})
}

// renumbering is two IDs that have the same rank in a list from which a saved value comes.
type renumbering struct{ name, got, want string }

func (c comparison) renumberings() map[renumbering]bool {
	if c.ranks != nil {
		return c.ranks
	}
	c.ranks = map[renumbering]bool{}
	inGot, inWant := c.mask.numbersOf(c.got), c.mask.numbersOf(c.want)
	for name, fields := range c.mask.owners {
		for _, f := range fields {
			got, want := wholeNumbersIn(inGot[f]), wholeNumbersIn(inWant[f])
			for i := range min(len(got), len(want)) {
				c.ranks[renumbering{name, strconv.Itoa(got[i]), strconv.Itoa(want[i])}] = true
			}
		}
	}
	return c.ranks
}

// wholeNumbersIn returns the sorted numbers of some words, or nil if a word has none.
func wholeNumbersIn(words []string) (numbers []int) {
	for _, word := range words {
		n, err := strconv.Atoi(numberIn(word))
		if err != nil {
			return nil
		}
		numbers = append(numbers, n)
	}
	slices.Sort(numbers)
	return numbers
}

// LearnOtherID learns that a state is also right if a saved value is another value. That serves an
// ID whose counter has no digits, such as a short link. Other IDs are left to [Mask.LearnIdentifier].
func (m *Mask) LearnOtherID(s *State, name, other string) {
	id := s.Values[name]
	if id == "" || outlineOf(id) == outlineOf(other) {
		return
	}
	renamed := *s
	renamed.Values, renamed.Answers = maps.Clone(s.Values), slices.Clone(s.Answers)
	renamed.Values[name] = other
	for i, a := range s.Answers {
		renamed.Answers[i].Value = replacing(a.Value, id, other)
	}
	m.Learn(&renamed, s)
}

// replacing returns a copy of a JSON value in which a word is another word.
func replacing(value any, word, other string) any {
	switch v := value.(type) {
	case string:
		for begin, end := range spansOf(v) {
			if v[begin:end] == word {
				return v[:begin] + other + v[end:]
			}
		}
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			items[i] = replacing(item, word, other)
		}
		return items
	case map[string]any:
		members := map[string]any{}
		for key, member := range v {
			members[textOf(replacing(key, word, other))] = replacing(member, word, other)
		}
		return members
	}
	return value
}
