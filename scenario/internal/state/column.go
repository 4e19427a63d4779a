package state

import (
	"encoding/json"
	"maps"
	"slices"
)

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

// outlines is like texts, but blanks the numbers in texts of several words.
func (c column) outlines() []string {
	texts := c.texts()
	for i, text := range texts {
		if _, _, isTime := parseTime(text); !isTime && len(wordsOf(text)) > 1 {
			texts[i] = outlineOf(text)
		}
	}
	slices.Sort(texts)
	return texts
}

// words returns the words and the labels of its strings, sorted.
func (c column) words() (words []string) {
	for _, value := range c {
		text, _ := value.(string)
		for _, w := range wordsOf(text) {
			words = append(words, w.text)
			if w.label != "" {
				words = append(words, w.label)
			}
		}
	}
	slices.Sort(words)
	return words
}

// byLabel returns the sorted words of each label in its scalars.
func (c column) byLabel() map[string][]string {
	numbers := map[string][]string{}
	for _, text := range c.texts() {
		for _, w := range wordsOf(text) {
			if w.label != "" {
				i, _ := slices.BinarySearch(numbers[w.label], w.text)
				numbers[w.label] = slices.Insert(numbers[w.label], i, w.text)
			}
		}
	}
	return numbers
}

func labelsOf(numbers map[string][]string) []string { return slices.Sorted(maps.Keys(numbers)) }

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
