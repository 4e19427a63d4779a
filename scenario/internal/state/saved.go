package state

import (
	"maps"
	"net/url"
	"slices"
	"strings"
)

// A saved value that differs from run to run is followed by its name. Where the reference holds its own value of that
// name, a state must hold its own too. So references between items are compared, although all IDs vary.

// shortestUnique is the length from which an ID does not appear anywhere by chance.
const shortestUnique = 6

// savedValue is what a mask knows of the values that are saved under a name.
type savedValue struct {
	segment  int  // which part of a link is the ID, see segmentsOf
	isUnique bool // the ID is too long to appear anywhere by chance
	isRandom bool // it varies in more than its digits
}

// follower says where to look for a saved value in a text.
type follower struct {
	name  string
	label string // of the word that holds it; empty for anywhere
}

// segmentsOf returns the parts of a link. Any other text is one part.
func segmentsOf(text string) []string {
	if !strings.HasPrefix(text, "/") && !strings.Contains(text, "://") || tokenLength(text) > 0 {
		return []string{text}
	}
	return strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("/?=&#", r) })
}

// savedID returns the ID that a state has saved under a name, or "".
func (m *Mask) savedID(s *State, name string) string {
	segments := segmentsOf(s.Values[name])
	if v, varies := m.saved[name]; varies && v.segment > 0 && v.segment < len(segments) {
		return segments[v.segment]
	}
	if len(segments) == 1 {
		return segments[0]
	}
	return s.Values[name]
}

// learnSavedValues finds the saved values that differ between two runs. A short one is followed only in the fields that
// hold it in both runs. A time is not followed, because other times equal it by chance.
func (m *Mask) learnSavedValues(a, b *State) {
	var short []string
	for _, name := range slices.Sorted(maps.Keys(a.Values)) {
		x, y := a.Values[name], b.Values[name]
		if x == y || x == "" || y == "" || clocksOf(a, b).explain(x, y) {
			continue
		}
		if _, isKnown := m.saved[name]; !isKnown {
			v := savedValue{segment: lastDifference(segmentsOf(x), segmentsOf(y))}
			m.saved[name] = v
			x, y = m.savedID(a, name), m.savedID(b, name)
			v.isUnique, v.isRandom = min(len(x), len(y)) >= shortestUnique, outlineOf(x) != outlineOf(y)
			m.saved[name] = v
		}
		if !m.saved[name].isUnique {
			short = append(short, name)
		}
	}
	if len(short) == 0 {
		return
	}
	m.walkBoth(a, b, func(f Field, as, bs column) bool {
		for _, name := range short {
			inA, inB := as.labelsHolding(m.savedID(a, name)), bs.labelsHolding(m.savedID(b, name))
			for label, n := range inA {
				if inB[label] == n {
					m.follows[f] = with(m.follows[f], follower{name, label})
				}
			}
		}
		return true
	})
}

// lastDifference returns the last index at which two lists of the same length differ, or 0.
func lastDifference(a, b []string) int {
	for i := range slices.Backward(a) {
		if len(a) == len(b) && a[i] != b[i] {
			return i
		}
	}
	return 0
}

// labelsHolding counts the words that hold an ID, by their labels. Only a number needs a label to find it by.
func (c column) labelsHolding(id string) map[string]int {
	counts := map[string]int{}
	for _, value := range c {
		switch text := textOf(value); {
		case !holds(text, id):
		case !isWholeNumber(id):
			counts[""]++
		default:
			for _, w := range wordsOf(text) {
				if numberIn(w.text) == numberIn(id) {
					counts[w.label]++
				}
			}
		}
	}
	return counts
}

// holds reports whether a text has an ID, and not just as a part of a longer word or number.
func holds(text, id string) bool {
	if strings.Contains(text, "%") {
		text = strings.ReplaceAll(text, url.QueryEscape(id), id)
	}
	continuesAt := func(i int) bool { return i >= 0 && i < len(text) && (isDigit(text[i]) || isLetter(text[i])) }
	for from := 0; id != ""; from++ {
		i := strings.Index(text[from:], id)
		if i < 0 {
			break
		}
		if from += i; !continuesAt(from-1) && !continuesAt(from+len(id)) {
			return true
		}
	}
	return false
}

func (m *Mask) followersEverywhere() (followers []follower) {
	for _, name := range slices.Sorted(maps.Keys(m.saved)) {
		if m.saved[name].isUnique {
			followers = append(followers, follower{name: name})
		}
	}
	return followers
}

// savedIn returns the sorted names of the saved values that a text of a state holds. It leaves out the names that
// either state lacks.
func (c comparison) savedIn(f Field, text string, of *State) (names []string) {
	if c.mask.unfollowed[f] || c.isVerbatim(f) {
		return nil
	}
	for _, v := range slices.Concat(c.followers, c.mask.follows[f]) {
		id := c.mask.savedID(of, v.name)
		if c.got.Values[v.name] == "" || c.want.Values[v.name] == "" || !holds(text, id) {
			continue
		}
		isInPlace := v.label == "" || numberIn(byLabel(wordsOf(text))[v.label]) == numberIn(id)
		if isInPlace && c.treatmentOf(f.at(v.label)).rule != ignored {
			names = append(names, v.name)
		}
	}
	slices.Sort(names)
	return names
}

// diffSavedValues compares two scalars that match in everything else. An ID that both hold is right, even if only one
// state knows it by a name, because that name has been saved again.
func (c comparison) diffSavedValues(d Difference) []Difference {
	gotText, wantText := textOf(d.got), textOf(d.want)
	got, want := c.savedIn(d.Field, gotText, c.got), c.savedIn(d.Field, wantText, c.want)
	firstMissing := func(names []string, of *State, otherText string) string {
		if names = without(names, c.savedIn(d.Field, otherText, of)); len(names) > 0 {
			return names[0]
		}
		return ""
	}
	d.gotSaved = firstMissing(without(got, want), c.got, wantText)
	d.wantSaved = firstMissing(without(want, got), c.want, gotText)
	if !d.isOfSavedValue() || c.isCopy && d.gotSaved == "" {
		return nil
	}
	return c.report(d)
}
