package feed

import (
	"slices"
	"strings"
	"time"
	"unicode"
)

// Pattern stands for events that differ only in numbers, times and IDs.
type Pattern struct {
	Example Event
	words   []string // see wordsOf and anyWord
	steady  []string // has the words with their digits, or anyWord where they have varied
}

// wordsOf splits an event. A word with a digit becomes empty, because it can be a part of a time.
func wordsOf(e Event) []string {
	words := split(e)
	for i, word := range words {
		if strings.ContainsFunc(word, unicode.IsDigit) || isPartOfDate(word) {
			words[i] = ""
		}
	}
	return words
}

func split(e Event) []string {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`{}[]",`, r) }
	return strings.FieldsFunc(string(e.Data), isSeparator)
}

// HasNumbersOf reports whether two patterns also agree in the numbers that stay the same over time.
func (p Pattern) HasNumbersOf(other Pattern) bool {
	return slices.EqualFunc(p.steady, other.steady, func(a, b string) bool { return a == b || a == anyWord || b == anyWord })
}

func generalize(pattern, words []string) {
	for i, word := range words {
		if pattern[i] != word {
			pattern[i] = anyWord
		}
	}
}

func isPartOfDate(word string) bool {
	_, noDay := time.Parse("Mon", word)
	_, noMonth := time.Parse("Jan", word)
	return noDay == nil || noMonth == nil
}

// Matches reports whether an event is like the example.
func (p Pattern) Matches(e Event) bool {
	fits := func(want, got string) bool { return want == got || want == anyWord }
	return e.Name == p.Example.Name && slices.EqualFunc(p.words, wordsOf(e), fits)
}

// anyWord is a separator, so no word equals it.
const anyWord = " "

// Recurring returns the kinds of event that have kept coming during a wait. times says when each
// event has come. The progress of a job ends, so a heartbeat must span a good part of the wait.
func Recurring(events []Event, times []time.Duration, length time.Duration) (patterns []Pattern) {
	type series struct {
		Pattern
		first, last time.Duration
	}
	var all []*series
	for i, e := range events {
		words := wordsOf(e)
		n := slices.IndexFunc(all, func(s *series) bool { return s.Example.Name == e.Name && areSimilar(s.words, words) })
		if n < 0 {
			n, all = len(all), append(all, &series{Pattern: Pattern{e, words, split(e)}, first: times[i]})
		}
		all[n].last = times[i]
		generalize(all[n].words, words)
		generalize(all[n].steady, split(e))
	}
	for _, s := range all {
		if s.last-s.first > length/4 {
			patterns = append(patterns, s.Pattern)
		}
	}
	return patterns
}

// areSimilar lets a word stand in for a word with digits, because a random ID can lack digits.
func areSimilar(a, b []string) bool {
	return slices.EqualFunc(a, b, func(x, y string) bool { return x == y || x == "" || y == "" || x == anyWord })
}
