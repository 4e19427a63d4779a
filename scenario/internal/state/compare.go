package state

import (
	"maps"
	"reflect"
)

// Diff returns the fields in which a state differs from the state of a run without faults. Lists are compared
// without their order.
func (m *Mask) Diff(got, want *State) []Difference { return m.diff(got, want, false) }

// Matches reports whether [Mask.Diff] is empty. It is faster for states that differ.
func (m *Mask) Matches(got, want *State) bool { return len(m.diff(got, want, true)) == 0 }

func (m *Mask) diff(got, want *State, isQuick bool) []Difference {
	c := m.compare(got, want)
	c.isQuick = isQuick
	differences := c.diffStates()
	if len(differences) > 0 && len(got.OtherValues) > 0 && m.Matches(got.ofOtherSide(), want) {
		return nil
	}
	return differences
}

func (s *State) ofOtherSide() *State {
	other := *s
	other.Values, other.OtherValues = map[string]string{}, nil
	maps.Copy(other.Values, s.Values)
	maps.Copy(other.Values, s.OtherValues)
	return &other
}

// comparison compares two states.
type comparison struct {
	*operands
	isQuick     bool // one difference is enough, and it needs no description
	isCopy      bool // the item is an extra copy, so it may have an ID that nobody has saved
	allowsExtra bool // a list may have items that the reference lacks
}

// operands is two states, and what has been worked out about them so far.
type operands struct {
	mask      *Mask
	got, want *State
	clocks    clocks
	followers []follower // that count in all fields

	treatments map[Field]treatment
	ranks      map[renumbering]bool // nil until it is needed
}

func (m *Mask) compare(got, want *State) comparison {
	return comparison{operands: &operands{
		mask:       m,
		got:        got,
		want:       want,
		clocks:     clocksOf(got, want),
		followers:  m.followersEverywhere(),
		treatments: map[Field]treatment{},
	}}
}

func (c comparison) diffStates() (differences []Difference) {
	for i, g := range c.got.Answers {
		earlier := len(differences)
		switch w, whole := c.want.Answers[i], (Field{Read: g.Read}); {
		case g.Skipped, w.Skipped:
		case g.Problem != w.Problem, g.IsOutage != w.IsOutage:
			d := Difference{Field: whole, got: g.shown(), want: w.shown(), isOutage: g.IsOutage}
			differences = append(differences, c.report(d)...)
		case g.Problem == "" && !reflect.DeepEqual(g.Value, w.Value):
			differences = append(differences, c.diffValues(g, w)...)
		}
		differences = append(differences[:earlier], onReplica(g.Replica, differences[earlier:], differences[:earlier])...)
		if c.isQuick && len(differences) > 0 {
			return differences
		}
	}
	if differences = append(differences, c.diffByName()...); len(differences) > 0 {
		return differences
	}
	return c.sharedIDs()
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

func (c comparison) matches(f Field, got, want any) bool {
	c.isQuick = true
	return len(c.diff(f, got, want)) == 0
}

func (c comparison) diff(f Field, got, want any) (differences []Difference) {
	t := c.treatmentOf(f)
	if t.rule == ignored || t.allows(got) {
		return nil
	}
	got, want = c.mask.open(f, got), c.mask.open(f, want)
	gotKind, wantKind := kindOf(got), kindOf(want)
	both := max(gotKind, wantKind)
	switch {
	case gotKind != wantKind && (min(gotKind, wantKind) != empty || both == scalar):
		return c.report(Difference{Field: f, got: got, want: want})
	case both == scalar:
		return c.diffScalars(f, t.rule, got, want)
	case both == list:
		return c.diffLists(f, itemsOf(got), itemsOf(want))
	}
	for _, s := range union(stepsOf(got), stepsOf(want)) {
		differences = append(differences, c.diff(f.then(s), childOf(got, s), childOf(want, s))...)
		if c.isQuick && len(differences) > 0 {
			break
		}
	}
	return differences
}
