package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Difference is a field that is not as it should be.
type Difference struct {
	Field     Field
	got, want any
	odd       string // says which item of a list is missing or extra; may be empty
	repeated  string // a serial number that two items have; may be empty
}

// problem is the value of a read that has failed.
type problem string

// IsOutage reports whether the read has failed, for another reason than that something is missing.
func (d Difference) IsOutage() bool {
	p, isProblem := d.got.(problem)
	return isProblem && !strings.HasPrefix(string(p), "4")
}

// String is like `credit in GET /account is 120, not 110`.
func (d Difference) String() string {
	if d.repeated != "" {
		return fmt.Sprintf("%v is %s in two items", d.Field, d.repeated)
	}
	if d.odd != "" {
		return fmt.Sprintf("%v has %s, not %d; %s",
			d.Field, human.Plural(len(itemsOf(d.got)), "item"), len(itemsOf(d.want)), d.odd)
	}
	show := func(value any) string {
		if p, ok := value.(problem); ok {
			return string(p)
		}
		return Show(value)
	}
	return fmt.Sprintf("%v is %s, not %s", d.Field, show(d.got), show(d.want))
}

// Diff returns the fields in which a state differs from the state of a run without faults. Lists are compared
// without their order.
func (m *Mask) Diff(got, want *State) []Difference { return m.diff(got, want, false) }

// Matches reports whether [Mask.Diff] is empty. It is much faster for states that differ.
func (m *Mask) Matches(got, want *State) bool { return len(m.diff(got, want, true)) == 0 }

func (m *Mask) diff(got, want *State, isQuick bool) (differences []Difference) {
	c := comparison{mask: m, got: got, want: want, clocks: clocksOf(got, want), words: map[string][]word{}, isQuick: isQuick}
	for i, g := range got.Answers {
		switch w, whole := want.Answers[i], (Field{Read: g.Read}); {
		case g.Skipped, w.Skipped, isQuick && len(differences) > 0:
		case g.Problem != w.Problem:
			differences = append(differences, Difference{Field: whole, got: g.shown(), want: w.shown()})
		case g.Problem == "":
			differences = append(differences, c.diff(whole, m.withoutIgnoredLines(g.Value), m.withoutIgnoredLines(w.Value))...)
		}
	}
	if len(differences) == 0 {
		return m.repeatedSerials(got, want)
	}
	return differences
}

func (a Answer) shown() any {
	switch {
	case a.Problem == "":
		return a.Value
	case a.Detail == "":
		return problem(a.Problem)
	}
	return problem(a.Problem + " (" + a.Detail + ")")
}

// comparison compares two states.
type comparison struct {
	mask      *Mask
	got, want *State
	clocks    clocks
	words     map[string][]word // of each text so far
	isQuick   bool              // one difference is enough, and it needs no description
}

func (c comparison) diff(f Field, got, want any) (differences []Difference) {
	rule, gotKind, wantKind := c.mask.ruleFor(f), kindOf(got), kindOf(want)
	both := max(gotKind, wantKind)
	sameKind := gotKind == wantKind || min(gotKind, wantKind) == empty && both != scalar
	switch {
	case rule == ignored || both == empty:
		return nil
	case sameKind && both == scalar:
		return c.diffScalars(f, rule, got, want)
	case !sameKind:
		return []Difference{{Field: f, got: got, want: want}}
	case both == list, both == object && rule == varyingKeys:
		return c.diffLists(f, got, want)
	}
	for _, key := range keysOf(got, want) {
		differences = append(differences, c.diff(f.member(key), memberOf(got, key), memberOf(want, key))...)
		if c.isQuick && len(differences) > 0 {
			break
		}
	}
	return differences
}

func (c comparison) diffLists(f Field, got, want any) []Difference {
	whole := Difference{Field: f, got: got, want: want}
	if c.isQuick && len(itemsOf(got)) != len(itemsOf(want)) {
		return []Difference{whole}
	}
	extra, missing := c.unmatched(f.items(), itemsOf(got), itemsOf(want))
	switch {
	case len(extra)+len(missing) == 0:
		return nil
	case c.isQuick:
	default:
		differences, extra, missing := c.pairNearest(f.items(), extra, missing)
		switch {
		case len(extra) > len(missing):
			whole.odd = "it has an extra " + Show(extra[0])
		case len(extra) < len(missing):
			whole.odd = "it lacks " + Show(missing[0])
		default:
			return differences
		}
	}
	return []Difference{whole}
}

// pairNearest pairs the most similar items of two lists. It returns how they differ, and the items that are left.
func (c comparison) pairNearest(f Field, got, want []any) (differences []Difference, extra, missing []any) {
	const most = 10 // pairs, because this takes cubic time
	for range min(len(got), len(want), most) {
		var nearest []Difference
		var nearestGot, nearestWant int
		for g := range min(len(got), most) {
			for w := range want {
				if d := c.diff(f, got[g], want[w]); nearest == nil || distance(d) < distance(nearest) {
					nearest, nearestGot, nearestWant = d, g, w
				}
			}
		}
		for _, d := range nearest {
			if !slices.ContainsFunc(differences, func(told Difference) bool { return told.Field == d.Field }) {
				differences = append(differences, d)
			}
		}
		got, want = slices.Delete(got, nearestGot, nearestGot+1), slices.Delete(want, nearestWant, nearestWant+1)
	}
	return differences, got, want
}

// distance counts differences. Another number in the same text counts less than another value.
func distance(differences []Difference) (sum int) {
	const ofValue = 10
	for _, d := range differences {
		if d.Field.Label == "" {
			sum += ofValue
		} else {
			sum++
		}
	}
	return sum
}

// unmatched pairs as many items of two lists as possible, and returns the others. An item can match several items
// that do not match each other, so this is a maximum matching, by augmenting paths.
func (c comparison) unmatched(f Field, got, want []any) (extra, missing []any) {
	c.isQuick = true
	partners := map[int]int{} // the item of got for an item of want
	var place func(g int, seen map[int]bool) bool
	place = func(g int, seen map[int]bool) bool {
		for n := range want {
			w := (g + n) % len(want) // most lists keep their order
			if seen[w] || len(c.diff(f, got[g], want[w])) > 0 {
				continue
			}
			seen[w] = true
			if other, isTaken := partners[w]; !isTaken || place(other, seen) {
				partners[w] = g
				return true
			}
		}
		return false
	}
	for g := range got {
		if !place(g, map[int]bool{}) {
			extra = append(extra, got[g])
		}
	}
	for w := range want {
		if _, isTaken := partners[w]; !isTaken {
			missing = append(missing, want[w])
		}
	}
	return extra, missing
}
