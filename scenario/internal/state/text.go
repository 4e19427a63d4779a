package state

import "slices"

// diffScalars compares two strings, numbers or booleans.
func (c comparison) diffScalars(f Field, rule rule, got, want any) (differences []Difference) {
	gotText, wantText := textOf(got), textOf(want)
	if gotText == wantText || rule == varyingTime && c.clocks.explain(gotText, wantText) {
		return nil
	}
	whole := Difference{Field: f, got: got, want: want}
	if c.isQuick && c.isVerbatim(f) && len(c.mask.references) == 0 {
		return c.report(whole)
	}
	gotWords, wantWords := wordsOf(gotText), wordsOf(wantText)
	whole.varies = !c.isQuick && c.hasVaryingWords(f, wantText)
	if rule == varyingValue {
		if !c.hasSteadyWords(f, gotWords, wantWords) || !c.hasSteadyWords(f, wantWords, gotWords) {
			return c.report(whole)
		}
	} else if !slices.EqualFunc(gotWords, wantWords, word.isLike) || outlineOf(gotText) != outlineOf(wantText) {
		return c.report(whole)
	}
	numbers := byLabel(gotWords)
	for _, w := range wantWords {
		number, isThere := numbers[w.label]
		isCompared := isThere && (rule != varyingValue || c.mask.steadyWords[f][w.label])
		if isCompared && !c.numbersMatch(f.at(w.label), number, w.text) {
			differences = append(differences, c.report(Difference{Field: f.at(w.label), got: number, want: w.text})...)
		}
	}
	switch {
	case len(differences) == 0:
		return c.diffSavedValues(whole)
	case len(wantWords) == 1:
		return c.report(whole)
	}
	return differences
}

// hasVaryingWords reports whether a text of the reference has a word that varies. The markup of a cell does not count.
func (c comparison) hasVaryingWords(f Field, text string) bool {
	words := wordsOf(text)
	if f.heading() != "" {
		text = withoutTags(text)
	}
	return slices.ContainsFunc(words, func(w word) bool { return c.ruleForWord(f, w) != exact && holds(text, w.text) })
}

// isVerbatim reports whether no rule applies to the texts of a field, so that they need not be split.
func (c comparison) isVerbatim(f Field) bool {
	return c.mask.rules[f] == exact && !c.mask.hasLooseNumbers[f] && !c.mask.hasNames()
}

func (w word) isLike(other word) bool { return w == other || w.label != "" && w.label == other.label }

// ruleForWord says how a word in the texts of a field is compared.
func (c comparison) ruleForWord(f Field, w word) rule {
	varies, isSteady := c.mask.rules[f] == varyingValue, c.mask.steadyWords[f]
	switch {
	case w.label != "" && (!varies || isSteady[w.label]):
		return c.treatmentOf(f.at(w.label)).rule
	case !varies || isSteady[w.text]:
		return exact
	}
	return varyingValue
}

// hasSteadyWords reports whether a text has the words of another text that have never varied. For a number, it is enough
// that the text has its label.
func (c comparison) hasSteadyWords(f Field, text, other []word) bool {
	numbers, unused := byLabel(text), map[string]int{}
	for _, w := range text {
		unused[w.text]++
	}
	for _, w := range other {
		if c.ruleForWord(f, w) != exact || c.mask.steadyWords[f][w.label] && numbers[w.label] != "" {
			continue
		}
		if unused[w.text]--; unused[w.text] < 0 {
			return false
		}
	}
	return true
}

func (c comparison) numbersMatch(f Field, got, want string) bool {
	switch rule := c.treatmentOf(f).rule; {
	case got == want, rule > varyingTime:
		return true
	case rule == varyingTime:
		return c.clocks.explain(got, want)
	}
	return c.isSameReference(f, got, want)
}

// comparesPartOf reports whether anything counts of a text that the reference has in a field.
func (c comparison) comparesPartOf(f Field, text string) bool {
	counts := func(w word) bool { return c.ruleForWord(f, w) <= varyingTime }
	return slices.ContainsFunc(wordsOf(text), counts) || len(c.savedIn(f, text, c.want)) > 0
}
