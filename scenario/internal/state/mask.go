package state

import (
	"maps"
	"slices"
	"strings"
)

// rule says how a field is compared. Later rules are more lenient.
type rule uint8

const (
	exact        rule = iota
	varyingTime       // it may differ by as much as the clocks of the two runs
	varyingValue      // it must be there, with the words that have never varied
	ignored
)

// Mask says which fields are not compared exactly.
type Mask struct {
	ignoredNames []string
	tolerance    Tolerance
	samples      []sample // that it has learned from

	forms map[Field]form
	rules map[Field]rule
	// hasLooseNumbers has the fields in whose texts some number has a rule.
	hasLooseNumbers map[Field]bool
	// steadyWords has the words and the labels of texts. It is false for one that has come or gone without a fault.
	steadyWords map[Field]map[string]bool
	// steadyNames has the varying fields of lists, with the names of their items. It is true for an item in which
	// the field has never varied.
	steadyNames map[Field]map[string]bool

	saved      map[string]savedValue // the saved values that vary, by name
	follows    map[Field][]follower  // the short saved values that a field is known to hold
	unfollowed map[Field]bool        // these fields hold other saved values from run to run
	ids        map[Field][]string    // the labels of the numbers that a counter fills
	owners     map[string][]Field    // those among them that a saved value comes from
	references map[Field][]string    // the saved values that an exact number may stand for
}

// NewMask returns a mask that ignores the fields with these names.
func NewMask(names []string) *Mask {
	return &Mask{
		ignoredNames:    names,
		forms:           map[Field]form{},
		rules:           map[Field]rule{},
		hasLooseNumbers: map[Field]bool{},
		steadyWords:     map[Field]map[string]bool{},
		steadyNames:     map[Field]map[string]bool{},
		saved:           map[string]savedValue{},
		follows:         map[Field][]follower{},
		unfollowed:      map[Field]bool{},
		ids:             map[Field][]string{},
		owners:          map[string][]Field{},
		references:      map[Field][]string{},
	}
}

// Clone returns a copy that learns by itself.
func (m *Mask) Clone() *Mask {
	return &Mask{
		ignoredNames:    m.ignoredNames,
		tolerance:       m.tolerance,
		samples:         slices.Clip(m.samples),
		forms:           maps.Clone(m.forms),
		rules:           maps.Clone(m.rules),
		hasLooseNumbers: maps.Clone(m.hasLooseNumbers),
		steadyWords:     cloneSets(m.steadyWords),
		steadyNames:     cloneSets(m.steadyNames),
		saved:           maps.Clone(m.saved),
		follows:         maps.Clone(m.follows),
		unfollowed:      maps.Clone(m.unfollowed),
		ids:             maps.Clone(m.ids),
		owners:          maps.Clone(m.owners),
		references:      maps.Clone(m.references),
	}
}

func cloneSets(sets map[Field]map[string]bool) map[Field]map[string]bool {
	clone := map[Field]map[string]bool{}
	for f, set := range sets {
		clone[f] = maps.Clone(set)
	}
	return clone
}

// with returns a list that has a value. It does not change the list, which clones share.
func with[T comparable](list []T, value T) []T {
	if slices.Contains(list, value) {
		return list
	}
	return append(slices.Clip(list), value)
}

func (m *Mask) ruleFor(f Field) rule {
	if slices.ContainsFunc(m.ignoredNames, f.isNamed) {
		return ignored
	}
	return m.rules[f]
}

func (m *Mask) relax(f Field, r rule) {
	m.rules[f] = max(m.rules[f], r)
	if f.label != "" {
		m.hasLooseNumbers[f.whole()] = true
	}
}

// Ignore leaves a field out.
func (m *Mask) Ignore(f Field) { m.relax(f, ignored) }

// Varying returns the fields that were seen to vary: those that hold times, and the others.
func (m *Mask) Varying() (times, others []Field) {
	listed := map[Field]rule{}
	for f, rule := range m.rules {
		switch whole := f.whole(); {
		case f.label == "", f.item != "", strings.Contains(f.label, " ") && m.rules[whole] != varyingTime:
			listed[f] = rule
		case m.rules[whole] == exact: // the number is the whole value
			listed[whole] = varyingValue
		}
	}
	for _, f := range slices.SortedFunc(maps.Keys(listed), Field.compare) {
		switch {
		case listed[f] == varyingTime:
			times = append(times, f)
		case m.rules[f] == varyingValue && m.hasSteadyWord(f):
			others = append(others, f.at(someWords))
		default:
			others = append(others, f)
		}
	}
	readAlike := func(f, g Field) bool { return f.String() == g.String() }
	return slices.CompactFunc(times, readAlike), slices.CompactFunc(others, readAlike)
}

// NeedsTwoSamples reports whether some text or list varies only in part. A new word or name in it counts only after
// [Mask.Learn] has seen it in two states.
func (m *Mask) NeedsTwoSamples() bool {
	for f, rule := range m.rules {
		if rule == varyingValue && m.hasSteadyWord(f) {
			return true
		}
	}
	return len(m.fieldsByName()) > 0
}

func (m *Mask) hasSteadyWord(f Field) bool {
	for text, isSteady := range m.steadyWords[f] {
		if isSteady && m.rules[f.at(text)] == exact {
			return true
		}
	}
	return false
}

// HasField reports whether a name, as [NewMask] takes it, stands for anything in a state. Fields that are left out
// count too.
func (m *Mask) HasField(s *State, name string) (found bool) {
	prefix, isPrefix := strings.CutSuffix(name, "*")
	fits := func(line any) bool { return isPrefix && hasWordWithPrefix(line, prefix) }
	unmasked := &Mask{forms: m.forms}
	unmasked.walk(s, func(f Field, values column) {
		isLabel := func(label string) bool { return f.at(label).isNamed(name) }
		found = found || f.isNamed(name) || f.isLine() && slices.ContainsFunc(values, fits) ||
			slices.ContainsFunc(values.wording().labels(), isLabel)
	})
	for f, items := range m.steadyNames {
		for item := range items {
			found = found || f.of(item).isNamed(name)
		}
	}
	return found
}

// ComparedValues counts the values in the answer to a read that are compared, at least in part. The length of a list
// is a value too. The result is 0 for a read that has failed, for an empty answer, and if everything in it varies.
func (m *Mask) ComparedValues(s *State, read string) (n int) {
	c := m.compare(s, s)
	m.walk(s, func(f Field, values column) {
		if f.Read != read {
			return
		}
		for _, value := range values {
			items := itemsOf(value)
			isOneLine := len(items) == 1 && kindOf(items[0]) == scalar && f.isLine()
			if len(items) > 0 && !isOneLine || kindOf(value) == scalar && c.comparesPartOf(f, textOf(value)) {
				n++
			}
		}
	})
	return n
}

// Count returns how many strings, numbers and booleans a state has in a field, even if that field is left out.
func (m *Mask) Count(s *State, f Field) (n int) {
	if f.item != "" && m.hasNamed(s, f) {
		return 1
	}
	unmasked := &Mask{forms: m.forms}
	unmasked.walk(s, func(g Field, values column) {
		switch g {
		case f:
			n = values.shape().scalars
		case f.whole().of(f.item):
			n = len(values.wording().numbers[f.label])
		}
	})
	return n
}
