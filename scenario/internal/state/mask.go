package state

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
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
	named []string // the user ignores these fields
	rules map[Field]rule
	// isSteady has the words and the labels of texts, each as the label of a field. It is false for one that has come
	// or gone without a fault.
	isSteady    map[Field]bool
	identifiers map[Field][]string // the saved values that a number may stand for
	serials     map[Field][]string // the labels of the numbers that a counter fills
}

// NewMask returns a mask that ignores the fields with these names.
func NewMask(names []string) *Mask {
	return &Mask{
		named:       names,
		rules:       map[Field]rule{},
		isSteady:    map[Field]bool{},
		identifiers: map[Field][]string{},
		serials:     map[Field][]string{},
	}
}

// Clone returns a copy that learns by itself which fields vary. It shares what is known of identifiers.
func (m *Mask) Clone() *Mask {
	clone := *m
	clone.rules, clone.isSteady = maps.Clone(m.rules), maps.Clone(m.isSteady)
	return &clone
}

func (m *Mask) ruleFor(f Field) rule {
	if slices.ContainsFunc(m.named, f.isNamed) {
		return ignored
	}
	return m.rules[f]
}

// withoutIgnoredLines returns an answer without the lines in which a word fits a name such as "go_*".
func (m *Mask) withoutIgnoredLines(value any) any {
	for _, name := range m.named {
		prefix, isPrefix := strings.CutSuffix(name, "*")
		if lines, isList := value.([]any); isList && isPrefix {
			value = slices.DeleteFunc(slices.Clone(lines), func(line any) bool {
				text, _ := line.(string)
				begins := func(word string) bool { return strings.HasPrefix(word, prefix) }
				return strings.Contains(text, prefix) && slices.ContainsFunc(strings.FieldsFunc(text, endsWord), begins)
			})
		}
	}
	return value
}

func (m *Mask) relax(f Field, r rule) { m.rules[f] = max(m.rules[f], r) }

// Ignore leaves a field out.
func (m *Mask) Ignore(f Field) { m.relax(f, ignored) }

// Varying returns the fields that were seen to vary: those that hold times, and the others.
func (m *Mask) Varying() (times, others []Field) {
	listed := map[Field]rule{}
	for f, rule := range m.rules {
		switch whole := f.at(""); {
		case f.Label == "", strings.Contains(f.Label, " ") && m.rules[whole] != varyingTime:
			listed[f] = rule
		case m.rules[whole] == exact: // the number is the whole value
			listed[whole] = varyingValue
		}
	}
	byName := func(a, b Field) int {
		return cmp.Or(cmp.Compare(a.Read, b.Read), cmp.Compare(a.Path, b.Path), cmp.Compare(a.Label, b.Label))
	}
	for _, f := range slices.SortedFunc(maps.Keys(listed), byName) {
		switch listed[f] {
		case varyingTime:
			times = append(times, f)
		case varyingKeys:
			others = append(others, f.member("(keys)"))
		default:
			if f.Label == "" && listed[f] == varyingValue && m.hasSteadyWord(f) {
				f.Label = someWords
			}
			others = append(others, f)
		}
	}
	return times, others
}

// ComparesWords reports whether some text varies only in part. A new word in such a text counts only after
// [Mask.Learn] has seen it in two states.
func (m *Mask) ComparesWords() bool {
	for f, rule := range m.rules {
		if rule == varyingValue && f.Label == "" && m.hasSteadyWord(f) {
			return true
		}
	}
	return false
}

func (m *Mask) hasSteadyWord(f Field) bool {
	for w, isSteady := range m.isSteady {
		if isSteady && w.at("") == f && m.rules[w] == exact {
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

// learnTexts keeps a field exact if it holds sentences in which only numbers and times vary.
func (m *Mask) learnTexts(f Field, as, bs column, clocks clocks) {
	m.learnWords(f, as, bs, clocks)
	m.learnValues(f, as.outlines(), bs.outlines(), clocks)
}

// learnValues takes the sorted values that a field has in two states.
func (m *Mask) learnValues(f Field, as, bs []string, clocks clocks) {
	switch onlyA, onlyB := without(as, bs), without(bs, as); {
	case len(onlyA) == 0:
	case slices.EqualFunc(onlyA, onlyB, clocks.explain):
		m.relax(f, varyingTime)
	default:
		m.relax(f, varyingValue)
	}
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
		numbersA, numbersB := as.byLabel(), bs.byLabel()
		for _, label := range labelsOf(numbersA) {
			x, y := numbersA[label], numbersB[label]
			_, err := strconv.ParseFloat(x[0], 64)
			isFigure := err == nil && f.isLine() && label != blank // as on a page of metrics
			if isFigure && m.ruleFor(f.at(label)) == exact && len(x) == len(y) && !slices.Equal(x, y) {
				fields = append(fields, f.at(label))
			}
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
			walk(Field{Read: x.Read}, column{m.withoutIgnoredLines(x.Value)}, column{m.withoutIgnoredLines(y.Value)})
		}
	}
}
