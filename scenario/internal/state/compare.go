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
func (m *Mask) Diff(got, want *State) (differences []Difference) {
	c := comparison{mask: m, clocks: clocksOf(got, want)}
	for i, g := range got.Answers {
		switch w, whole := want.Answers[i], (Field{Read: g.Read}); {
		case g.Skipped || w.Skipped:
		case g.Problem != w.Problem:
			differences = append(differences, Difference{Field: whole, got: g.shown(), want: w.shown()})
		case g.Problem == "":
			differences = append(differences, c.diff(whole, g.Value, w.Value)...)
		}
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
	mask    *Mask
	clocks  clocks
	isQuick bool // one difference is enough, and it needs no description
}

func (c comparison) diff(f Field, got, want any) (differences []Difference) {
	rule, gotKind, wantKind := c.mask.ruleFor(f), kindOf(got), kindOf(want)
	both := max(gotKind, wantKind)
	sameKind := gotKind == wantKind || min(gotKind, wantKind) == empty && both != scalar
	switch {
	case rule == ignored || both == empty:
		return nil
	case !sameKind, both == scalar && !c.scalarsMatch(f, rule, textOf(got), textOf(want)):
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

func (c comparison) scalarsMatch(f Field, rule rule, got, want string) bool {
	switch {
	case got == want:
		return true
	case rule == varyingTime:
		return c.clocks.explain(got, want)
	case rule != varyingValue:
		return false
	}
	rest := wordsOf(got)
	for _, text := range wordsOf(want) {
		if !c.mask.isSteady[word{f, text}] {
			continue
		}
		i := slices.Index(rest, text)
		if i < 0 {
			return false
		}
		rest = slices.Delete(rest, i, i+1)
	}
	return true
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
	case len(extra) > len(missing):
		whole.odd = "it has an extra " + Show(extra[len(extra)-1])
	case len(extra) < len(missing):
		whole.odd = "it lacks " + Show(missing[len(missing)-1])
	default:
		var nearest []Difference
		for _, item := range missing {
			if d := c.diff(f.items(), extra[0], item); nearest == nil || len(d) < len(nearest) {
				nearest = d
			}
		}
		return nearest
	}
	return []Difference{whole}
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
