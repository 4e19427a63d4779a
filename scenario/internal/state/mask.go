package state

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// rule says how a field is compared. Later rules are more lenient.
type rule uint8

const (
	exact        rule = iota
	varyingTime       // it may differ by as much as the clocks of the two runs
	varyingValue      // it must be there, with the words that have never varied
	varyingKeys       // it is an object that counts as a list of its members
	ignored
)

// Mask says which fields are not compared exactly.
type Mask struct {
	named    []string // the user ignores these fields
	rules    map[Field]rule
	isSteady map[word]bool // false if it has varied; absent if it was never seen
}

// word is a part of the text of a field.
type word struct {
	field Field
	text  string
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`<>"',;=/?&`, r) })
}

// NewMask returns a mask that ignores the fields with these names.
func NewMask(names []string) *Mask {
	return &Mask{named: names, rules: map[Field]rule{}, isSteady: map[word]bool{}}
}

// Clone returns a copy that learns by itself.
func (m *Mask) Clone() *Mask {
	return &Mask{named: m.named, rules: maps.Clone(m.rules), isSteady: maps.Clone(m.isSteady)}
}

func (m *Mask) ruleFor(f Field) rule {
	if slices.ContainsFunc(m.named, f.isNamed) {
		return ignored
	}
	return m.rules[f]
}

func (m *Mask) relax(f Field, r rule) { m.rules[f] = max(m.rules[f], r) }

// Ignore leaves a field out.
func (m *Mask) Ignore(f Field) { m.relax(f, ignored) }

// Varying returns the fields that were seen to vary: those that hold times, and the others.
func (m *Mask) Varying() (times, others []Field) {
	byName := func(a, b Field) int { return cmp.Or(cmp.Compare(a.Read, b.Read), cmp.Compare(a.Path, b.Path)) }
	for _, f := range slices.SortedFunc(maps.Keys(m.rules), byName) {
		switch m.rules[f] {
		case varyingTime:
			times = append(times, f)
		case varyingKeys:
			others = append(others, f.member("(keys)"))
		default:
			others = append(others, f)
		}
	}
	return times, others
}

// ComparesWords reports whether some text varies only in part. A new word in such a text counts only after
// [Mask.Learn] has seen it in two states.
func (m *Mask) ComparesWords() bool {
	for w, isSteady := range m.isSteady {
		if isSteady && m.rules[w.field] == varyingValue {
			return true
		}
	}
	return false
}

// Learn takes two states that are both right after the same steps. What differs between them varies by itself.
func (m *Mask) Learn(a, b *State) {
	clocks := clocksOf(a, b)
	m.walkBoth(a, b, func(f Field, as, bs column) bool {
		switch {
		case as.shape() != bs.shape():
			m.Ignore(f)
		case !slices.Equal(keysOf(as...), keysOf(bs...)) && as.members() == bs.members():
			m.relax(f, varyingKeys)
		case len(as.texts()) > 0:
			m.learnTexts(f, as, bs, clocks)
		}
		return true
	})
}

func (m *Mask) learnTexts(f Field, as, bs column, clocks clocks) {
	onlyA, onlyB := without(as.texts(), bs.texts()), without(bs.texts(), as.texts())
	switch {
	case len(onlyA) == 0:
	case slices.EqualFunc(onlyA, onlyB, clocks.explain):
		m.relax(f, varyingTime)
	default:
		m.relax(f, varyingValue)
	}
	wordsA, wordsB := as.words(), bs.words()
	for _, text := range wordsA {
		if _, isKnown := m.isSteady[word{f, text}]; !isKnown {
			m.isSteady[word{f, text}] = true
		}
	}
	for _, text := range slices.Concat(without(wordsA, wordsB), without(wordsB, wordsA)) {
		m.isSteady[word{f, text}] = false
	}
}

// LearnIdentifier takes a number that a step has saved from a field with some name. It is an identifier where the
// item of a list has it under that name, or a read that has asked for it. Elsewhere it may be a total or a version.
// Identifiers can have gaps after a fault.
func (m *Mask) LearnIdentifier(s *State, name, number string, askers []string) {
	m.walkBoth(s, s, func(f Field, values, _ column) bool {
		identifies := strings.Contains(f.Path, "[]") || slices.Contains(askers, f.Read)
		if identifies && f.isNamed(name) && slices.Contains(values.texts(), number) {
			m.relax(f, varyingValue)
		}
		return true
	})
}

// ChangedNumbers returns the numbers that differ between two states. It leaves out what has lost or gained items.
func (m *Mask) ChangedNumbers(a, b *State) (fields []Field) {
	m.walkBoth(a, b, func(f Field, as, bs column) bool {
		if as.shape() != bs.shape() {
			return false
		}
		if m.rules[f] == exact && !slices.Equal(as.numbers(), bs.numbers()) {
			fields = append(fields, f)
		}
		return true
	})
	return fields
}

// walkBoth calls visit with all values that two states have in a field. If visit returns true, the fields within follow.
func (m *Mask) walkBoth(a, b *State, visit func(f Field, as, bs column) bool) {
	var walk func(f Field, as, bs column)
	walk = func(f Field, as, bs column) {
		if len(as)+len(bs) == 0 || m.ruleFor(f) == ignored || !visit(f, as, bs) || m.rules[f] == ignored {
			return
		}
		isKeyed := m.rules[f] == varyingKeys
		walk(f.items(), as.items(isKeyed), bs.items(isKeyed))
		if isKeyed {
			return
		}
		for _, key := range keysOf(slices.Concat(as, bs)...) {
			walk(f.member(key), as.member(key), bs.member(key))
		}
	}
	for i, x := range a.Answers {
		if y := b.Answers[i]; !x.Skipped && !y.Skipped && x.Problem == "" && y.Problem == "" {
			walk(Field{Read: x.Read}, column{x.Value}, column{y.Value})
		}
	}
}

// column is all values of a field in one state. Comparing columns needs no pairs of items.
type column []any

// shape counts the scalars of a column, and the items of its lists.
func (c column) shape() [2]int { return [2]int{len(c.texts()), len(c.items(false))} }

// members counts the members of its objects.
func (c column) members() int { return len(c.items(true)) - len(c.items(false)) }

func (c column) items(withMembers bool) (items column) {
	for _, value := range c {
		if withMembers || kindOf(value) == list {
			items = append(items, itemsOf(value)...)
		}
	}
	return items
}

func (c column) member(key string) (values column) {
	for _, value := range c {
		values = append(values, memberOf(value, key))
	}
	return values
}

// texts returns its scalars, sorted.
func (c column) texts() (texts []string) {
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

// words returns the words of its strings, sorted.
func (c column) words() (words []string) {
	for _, value := range c {
		text, _ := value.(string)
		words = append(words, wordsOf(text)...)
	}
	slices.Sort(words)
	return words
}

// without returns what a sorted list has more often than another sorted list.
func without(list, other []string) (rest []string) {
	for _, text := range list {
		i, found := slices.BinarySearch(other, text)
		if found {
			other = other[i+1:]
		} else {
			rest = append(rest, text)
		}
	}
	return rest
}
