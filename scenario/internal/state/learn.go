package state

import (
	"maps"
	"slices"
	"strconv"
)

// sample is two states that are both right after the same steps.
type sample struct {
	a, b        *State
	onlyNumbers bool // nothing except numbers and times may vary
}

// Learn takes two states that are both right after the same steps. What differs between them varies by itself.
func (m *Mask) Learn(a, b *State) { m.add(sample{a: a, b: b}) }

// LearnNumbers is like [Mask.Learn], but nothing except numbers and times may vary.
func (m *Mask) LearnNumbers(a, b *State) { m.add(sample{a: a, b: b, onlyNumbers: true}) }

func (m *Mask) add(s sample) {
	m.samples = append(m.samples, s)
	if !m.learn(s) {
		m.relearn()
	}
}

// relearn goes over all samples again, after a field has changed its form. No field does that twice.
func (m *Mask) relearn() {
	for _, s := range m.samples {
		if !m.learn(s) {
			m.relearn()
			return
		}
	}
}

// setForm changes the form of a field, and forgets how the fields within it vary.
func (m *Mask) setForm(f Field, to form) {
	m.forms[f] = to
	maps.DeleteFunc(m.rules, func(g Field, r rule) bool { return f.contains(g) && r != ignored && !m.IsID(g) })
}

// learn takes a sample. It reports false if it has changed the form of a field instead.
func (m *Mask) learn(s sample) bool {
	forms, clocks := len(m.forms), clocksOf(s.a, s.b)
	m.walkBoth(s.a, s.b, func(f Field, as, bs column) bool {
		if !s.onlyNumbers {
			return m.learnColumns(f, as, bs, clocks)
		}
		if as.shape() != bs.shape() {
			return false
		}
		m.learnNumbers(f, as.wording(), bs.wording(), clocks)
		return true
	})
	if !s.onlyNumbers {
		m.learnBinaryAnswers(s.a, s.b)
	}
	if len(m.forms) > forms {
		return false
	}
	m.learnNames(s.a, s.b)
	if !s.onlyNumbers {
		m.learnSavedValues(s.a, s.b)
		m.learnFromDifferences(s.a, s.b)
	}
	return len(m.forms) == forms
}

// learnColumns reports whether the fields within a field are to be learned too.
func (m *Mask) learnColumns(f Field, as, bs column, clocks clocks) bool {
	switch {
	case as.shape() != bs.shape():
		m.Ignore(f)
		return false
	case m.forms[f] == asParsed && as.members() == bs.members() && !slices.Equal(keysOf(as...), keysOf(bs...)):
		m.setForm(f, asEntries)
		return false
	case as.shape().scalars == 0:
		return true
	case m.rules[f] == exact && m.learnEncoding(f, as.texts(), bs.texts()):
		return false
	}
	a, b := as.wording(), bs.wording()
	m.learnWords(f, a.words, b.words)
	m.learnNumbers(f, a, b, clocks)
	m.learnValues(f, a.outlines, b.outlines, clocks) // a sentence stays exact if only its numbers vary
	return true
}

// learnEncoding reports whether the texts of a field differ, and turn out to be encoded documents.
func (m *Mask) learnEncoding(f Field, as, bs []string) bool {
	if m.forms[f] != asParsed || slices.Equal(as, bs) {
		return false
	}
	encoding := encodingOf(slices.Concat(as, bs))
	if encoding != asParsed {
		m.setForm(f, encoding)
	}
	return encoding != asParsed
}

// learnBinaryAnswers looks for the encoding of whole answers. A walk sees only their lines.
func (m *Mask) learnBinaryAnswers(a, b *State) {
	for i, x := range a.Answers {
		f, text, other := Field{Read: x.Read}, textOf(x.Value), textOf(b.Answers[i].Value)
		if isBinary(text) && m.learnEncoding(f, []string{text}, []string{other}) {
			delete(m.rules, f)
		}
	}
}

// learnWords takes the sorted words that a field has in two states.
func (m *Mask) learnWords(f Field, as, bs []string) {
	for _, text := range as {
		observe(m.steadyWords, f, text, true)
	}
	for _, text := range slices.Concat(without(as, bs), without(bs, as)) {
		observe(m.steadyWords, f, text, false)
	}
}

// observe notes whether a word or a name of a field was steady in a sample. What has varied once is never steady.
func observe(sets map[Field]map[string]bool, f Field, text string, isSteady bool) {
	if sets[f] == nil {
		sets[f] = map[string]bool{}
	}
	wasSteady, isKnown := sets[f][text]
	sets[f][text] = isSteady && (wasSteady || !isKnown)
}

func (m *Mask) learnNumbers(f Field, a, b wording, clocks clocks) {
	for _, label := range a.labels() {
		if len(a.numbers[label]) == len(b.numbers[label]) {
			m.learnValues(f.at(label), a.numbers[label], b.numbers[label], clocks)
		}
	}
}

// learnValues takes the sorted values that a field has in two states.
func (m *Mask) learnValues(f Field, as, bs []string, clocks clocks) {
	switch onlyA, onlyB := without(as, bs), without(bs, as); {
	case len(onlyA) == 0:
	case clocks.explainAll(onlyA, onlyB), clocks.explainAll(as, bs):
		m.relax(f, varyingTime)
	default:
		m.relax(f, varyingValue)
	}
}

// learnFromDifferences learns what columns cannot show: the same values belong to other items in each run.
func (m *Mask) learnFromDifferences(a, b *State) {
	differences := m.Diff(a, b)
	if i := slices.IndexFunc(differences, Difference.isOfSavedValue); i >= 0 {
		m.unfollowed[differences[i].Field] = true
		m.learnFromDifferences(a, b)
		return
	}
	for _, d := range differences {
		if page := (Field{Read: d.Field.Read}); d.Field.path.has(toCell) && m.forms[page] == asParsed {
			m.setForm(page, asLines)
		}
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
		if !f.isLine() {
			return true
		}
		inA, inB := as.wording(), bs.wording()
		for _, label := range inA.labels() {
			x, y := inA.numbers[label], inB.numbers[label]
			_, err := strconv.ParseFloat(x[0], 64)
			isFigure := err == nil && label != blank // as on a page of metrics
			if isFigure && m.ruleFor(f.at(label)) == exact && len(x) == len(y) && !slices.Equal(x, y) {
				fields = append(fields, f.at(label))
			}
		}
		return true
	})
	for _, d := range m.compare(b, a).diffByName() {
		if _, _, areNumbers := d.Numbers(); areNumbers {
			fields = append(fields, d.Field)
		}
	}
	return fields
}
