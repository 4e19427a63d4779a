package state

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// word is a part of a text. A time is one word, even if it has spaces.
type word struct {
	text string
	// label says where a word with digits stands, such as "Closes on …". It is unique in its text. The words with one
	// label are a field of their own, so a counter on a page does not hide the other numbers.
	label string
}

const blank = "…"

const separators = " \t\r\n<>\"',;=/?&(){}[]"

func endsWord(r rune) bool { return strings.ContainsRune(separators, r) }

const timePattern = `\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::\d\d)?)?)?` +
	`|\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d [\w+-]+` +
	`|` + monthPattern + ` \d\d?, \d{4}|\d\d? ` + monthPattern + ` \d{4}`

const monthPattern = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*`

var (
	wordPattern   = regexp.MustCompile(timePattern + `|[^` + regexp.QuoteMeta(separators) + `]+`)
	numberPattern = regexp.MustCompile(timePattern + `|\d+(?:\.\d+)?(?:e[+-]\d+)?`)
	metricPattern = regexp.MustCompile(`^\w+\{.*\} \S+$`)
	tagPattern    = regexp.MustCompile(`^h[1-6]$`)
)

func hasNumber(text string) bool {
	return strings.ContainsFunc(text, unicode.IsDigit) && !tagPattern.MatchString(text)
}

// outlineOf returns a text without its numbers and times.
func outlineOf(text string) string { return wordPattern.ReplaceAllStringFunc(text, blanked) }

// blanked returns a word without its numbers.
func blanked(text string) string {
	if _, err := time.ParseDuration(text); err == nil {
		return blank
	}
	return numberPattern.ReplaceAllString(text, blank)
}

// wordsOf splits a text. A label has the two plain words before a number. If there are fewer, it has the next word too.
// The value in a line of Prometheus metrics has the name of its metric.
func wordsOf(text string) (words []word) {
	const context = 2
	texts, uses := wordPattern.FindAllString(text, -1), map[string]int{}
	isMetric := metricPattern.MatchString(text)
	var before []string
	for i, text := range texts {
		if !hasNumber(text) {
			words, before = append(words, word{text: text}), append(before, text)
			continue
		}
		parts := append(slices.Clone(before[max(len(before)-context, 0):]), blanked(text))
		if len(before) < context && i+1 < len(texts) && !hasNumber(texts[i+1]) {
			parts = append(parts, texts[i+1])
		}
		if isMetric && i == len(texts)-1 {
			parts = []string{texts[0], blanked(text)}
		}
		label := strings.Join(parts, " ")
		if uses[label]++; uses[label] > 1 {
			label += fmt.Sprintf(" (%d)", uses[label])
		}
		words = append(words, word{text, label})
	}
	return words
}

// wordsOf splits each text only once, because the items of two lists are compared many times.
func (c comparison) wordsOf(text string) []word {
	if c.words[text] == nil {
		c.words[text] = wordsOf(text)
	}
	return c.words[text]
}

// diffScalars compares two strings, numbers or booleans.
func (c comparison) diffScalars(f Field, rule rule, got, want any) (differences []Difference) {
	gotText, wantText := textOf(got), textOf(want)
	if gotText == wantText || rule == varyingTime && c.clocks.explain(gotText, wantText) {
		return nil
	}
	whole := []Difference{{Field: f, got: got, want: want}}
	gotWords, wantWords := c.wordsOf(gotText), c.wordsOf(wantText)
	if rule == varyingValue {
		if !c.hasSteadyWords(f, gotWords, wantWords) || !c.hasSteadyWords(f, wantWords, gotWords) {
			return whole
		}
	} else if !slices.EqualFunc(gotWords, wantWords, word.isLike) || outlineOf(gotText) != outlineOf(wantText) {
		return whole
	}
	for _, w := range wantWords {
		i, number := slices.IndexFunc(gotWords, w.hasLabelOf), f.at(w.label)
		isCompared := i >= 0 && (rule != varyingValue || c.mask.isSteady[number])
		if isCompared && !c.numbersMatch(number, gotWords[i].text, w.text) {
			differences = append(differences, Difference{Field: number, got: gotWords[i].text, want: w.text})
		}
	}
	if len(differences) > 0 && len(wantWords) == 1 {
		return whole
	}
	return differences
}

func (w word) hasLabelOf(other word) bool { return w.label != "" && w.label == other.label }
func (w word) isLike(other word) bool     { return w == other || w.hasLabelOf(other) }

// hasSteadyWords reports whether a text has the words of another text that have never varied. For a number, it is enough
// that the text has its label.
func (c comparison) hasSteadyWords(f Field, text, other []word) bool {
	rest := slices.Clone(text)
	for _, w := range other {
		isNeeded := c.mask.isSteady[f.at(w.text)]
		if number := f.at(w.label); w.label != "" && c.mask.isSteady[number] {
			isNeeded = c.mask.ruleFor(number) == exact && !slices.ContainsFunc(text, w.hasLabelOf)
		}
		if !isNeeded {
			continue
		}
		i := slices.IndexFunc(rest, func(r word) bool { return r.text == w.text })
		if i < 0 {
			return false
		}
		rest = slices.Delete(rest, i, i+1)
	}
	return true
}

func (c comparison) numbersMatch(f Field, got, want string) bool {
	switch rule := c.mask.ruleFor(f); {
	case got == want, rule > varyingTime:
		return true
	case rule == varyingTime:
		return c.clocks.explain(got, want)
	}
	return c.isSameIdentifier(f, got, want)
}

// learnWords finds the words that two columns share, and the numbers in their texts that vary.
func (m *Mask) learnWords(f Field, as, bs column, clocks clocks) {
	wordsA, wordsB := as.words(), bs.words()
	for _, text := range wordsA {
		if _, isKnown := m.isSteady[f.at(text)]; !isKnown {
			m.isSteady[f.at(text)] = true
		}
	}
	for _, text := range slices.Concat(without(wordsA, wordsB), without(wordsB, wordsA)) {
		m.isSteady[f.at(text)] = false
	}
	m.learnNumbers(f, as, bs, clocks)
}

// LearnNumbers is like [Mask.Learn], but nothing except numbers and times may vary.
func (m *Mask) LearnNumbers(a, b *State) {
	m.walkBoth(a, b, func(f Field, as, bs column) bool {
		if as.shape() != bs.shape() {
			return false
		}
		m.learnNumbers(f, as, bs, clocksOf(a, b))
		return true
	})
}

func (m *Mask) learnNumbers(f Field, as, bs column, clocks clocks) {
	numbersA, numbersB := as.byLabel(), bs.byLabel()
	for _, label := range labelsOf(numbersA) {
		if len(numbersA[label]) == len(numbersB[label]) {
			m.learnValues(f.at(label), numbersA[label], numbersB[label], clocks)
		}
	}
}

// withLineBreaks ends a line after each block of an HTML page, so that the items of a list are lines.
func withLineBreaks(text string) string {
	if !strings.HasPrefix(strings.TrimSpace(text), "<") {
		return text
	}
	for _, tag := range []string{"li", "tr", "p", "div", "option", "article", "item", "entry"} {
		for _, start := range []string{"<" + tag + ">", "<" + tag + " "} {
			text = strings.ReplaceAll(text, start, "\n"+start)
		}
		text = strings.ReplaceAll(text, "</"+tag+">", "</"+tag+">\n")
	}
	var lines strings.Builder
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines.WriteString(line + "\n")
		}
	}
	return lines.String()
}
