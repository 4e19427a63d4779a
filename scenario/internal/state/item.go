package state

import (
	"cmp"
	"hash/fnv"
	"slices"
)

// item is an item of a list, with a summary that says which items of another list it is likely to match. The summary
// only saves time: [comparison.diff] decides.
type item struct {
	value   any
	index   int   // in its list
	partner *item // in the other list; nil if it has none yet

	hash  uint64   // of all that is compared exactly
	loose uint64   // of the saved values that it holds, and the values that may be replaced by allowed ones
	times int64    // the sum of its times, in seconds since its run began
	parts []uint64 // the distinct hashes of its words and values
}

func (it *item) compare(other *item) int {
	return cmp.Or(cmp.Compare(it.hash, other.hash), cmp.Compare(it.loose, other.loose), cmp.Compare(it.times, other.times))
}

func valuesOf(items []*item) (values []any) {
	for _, it := range items {
		values = append(values, it.value)
	}
	return values
}

// summarize returns the items of a list of a state.
func (c comparison) summarize(f Field, values []any, of *State) []*item {
	items := make([]*item, len(values))
	for i, value := range values {
		it := &item{value: value, index: i}
		c.addValue(it, f, value, of)
		slices.Sort(it.parts)
		it.parts = slices.Compact(it.parts)
		items[i] = it
	}
	return items
}

func (c comparison) addValue(it *item, f Field, value any, of *State) {
	t := c.treatmentOf(f)
	if t.rule == ignored {
		return
	}
	value = c.mask.open(f, value)
	hash := it.hash
	if kindOf(value) == scalar {
		c.addText(it, f, textOf(value), of)
	}
	for s, child := range childrenOf(value) {
		c.addValue(it, f.then(s), child, of)
	}
	if t.isTolerant() || kindOf(value) == list && c.mayRepeat(f) {
		it.hash, it.loose = hash, it.loose+it.hash-hash
	}
}

func (c comparison) addText(it *item, f Field, text string, of *State) {
	addTime := func(text string) bool {
		t, ok := parseTime(text, monthFirst)
		if ok {
			it.times += t.Unix() - of.Began.Unix()
		}
		return ok
	}
	if c.mask.rules[f] == varyingTime && addTime(text) {
		return
	}
	for _, name := range c.savedIn(f, text, of) {
		it.loose += hashOf(f, name)
	}
	for _, w := range wordsOf(text) {
		rule := c.ruleForWord(f, w)
		if rule > varyingTime || rule == varyingTime && addTime(w.text) {
			continue
		}
		part := hashOf(f, w.text)
		if w.label != "" && (c.mask.rules[f] != varyingValue || c.mask.steadyWords[f][w.label]) {
			part = hashOf(f.at(w.label), w.text)
		}
		it.parts = append(it.parts, part)
		if number := f.at(w.label); len(c.mask.references[number]) > 0 || c.treatmentOf(number).isTolerant() {
			it.loose += part
		} else {
			it.hash += part
		}
	}
}

// hashOf returns a hash of a word in a field. The sum of such hashes is a hash of words in any order.
func hashOf(f Field, text string) uint64 {
	h := fnv.New64a()
	for _, part := range []string{text, f.label, f.path.packed} {
		_, _ = h.Write([]byte(part)) // it never fails
	}
	sum := h.Sum64()
	return sum * (sum>>32 | 1) // FNV alone is too near to linear for sums
}
