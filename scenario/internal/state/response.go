package state

import (
	"maps"
	"slices"
	"strings"
)

// Words has the words in each field of the response to a step. Times are left out.
type Words map[Field][]string

// savedPrefix begins the name of the field that stands for a saved value.
const savedPrefix = "{{"

// WordsOf returns the words of a response and of the values that were saved from it.
func (m *Mask) WordsOf(request string, body []byte, saved map[string]string) Words {
	named := map[string]any{}
	for name, text := range saved {
		if segments := segmentsOf(text); len(segments) > 0 {
			named[savedPrefix+name+"}}"] = segments[len(segments)-1]
		}
	}
	words := Words{}
	response := &State{Answers: []Answer{{Read: request, Value: Parse(body)}, {Read: request, Value: named}}}
	m.walk(response, func(f Field, values column) {
		for _, text := range values.texts() {
			for begin, end := range spansOf(text) {
				if !IsTime(text[begin:end]) {
					words[f] = append(words[f], text[begin:end])
				}
			}
		}
	})
	return words
}

// Fields returns the fields in a fixed order.
func (w Words) Fields() []Field { return slices.SortedFunc(maps.Keys(w), Field.compare) }

// In returns a function that reports whether a field has a word.
func (w Words) In(f Field) func(word string) bool {
	return func(word string) bool { return slices.Contains(w[f], word) }
}

// ID returns the only word of a field, if that word can identify an item. It can if the test has
// saved it, or if it is too long to appear in a state by chance.
func (w Words) ID(f Field) (id string, ok bool) {
	if len(w[f]) != 1 {
		return "", false
	}
	return w[f][0], len(w[f][0]) >= shortestUnique || f.IsSaved()
}

// IsSaved reports whether a field of [Words] stands for a saved value.
func (f Field) IsSaved() bool { return strings.HasPrefix(f.Name(), savedPrefix) }

// CommonWords returns the words that a field has in each of some responses.
func CommonWords(all []Words, f Field) []string {
	if len(all) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(all[0][f]), func(word string) bool {
		return slices.ContainsFunc(all, func(w Words) bool { return !w.In(f)(word) })
	})
}

// Shows reports whether any value or key of a state has an ID.
func (s *State) Shows(id string) bool {
	return slices.ContainsFunc(s.Answers, func(a Answer) bool { return shows(a.Value, id) })
}

func shows(value any, id string) bool {
	for s, child := range childrenOf(value) {
		if s.kind == toMember && s.key == id || shows(child, id) {
			return true
		}
	}
	return holds(textOf(value), id)
}
