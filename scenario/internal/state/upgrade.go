package state

import "slices"

// Releases is how the same steps end on two releases, each by itself.
type Releases struct {
	Old, Fresh *State
	// OldFields has the fields that the old release has shown after any step, see [Mask.FieldsOf].
	OldFields map[Field]bool
}

// Upgraded sorts the differences between an upgraded service and a fresh install.
type Upgraded struct {
	Wrong   []Difference // the old release has something else too
	LikeOld []Difference
	New     []Difference // only the new release has these fields
}

// FieldsOf returns the fields that some states have.
func (m *Mask) FieldsOf(states ...*State) map[Field]bool {
	fields := map[Field]bool{}
	for _, s := range states {
		(&Mask{forms: m.forms}).walk(s, func(f Field, _ column) { fields[f] = true })
	}
	return fields
}

// DiffUpgraded compares the state of an upgraded service with both releases. Each field of each item may be like
// either release.
func (m *Mask) DiffUpgraded(got *State, r Releases) Upgraded {
	u := &threeWay{
		old:       m.compare(got, r.Old),
		fresh:     m.compare(got, r.Fresh),
		releases:  m.compare(r.Fresh, r.Old),
		oldFields: r.OldFields,
	}
	for i, a := range got.Answers {
		u.diffAnswers(a, r.Old.Answers[i], r.Fresh.Answers[i])
	}
	unlikeOld := append(u.old.diffByName(), u.old.sharedIDs()...)
	for _, d := range append(u.fresh.diffByName(), u.fresh.sharedIDs()...) {
		if slices.ContainsFunc(unlikeOld, func(other Difference) bool { return other.Field == d.Field }) {
			u.Wrong = append(u.Wrong, d)
		}
	}
	return u.Upgraded
}

// threeWay compares one state with the states of two releases.
type threeWay struct {
	Upgraded
	old, fresh comparison // of that state with each release
	releases   comparison // of the fresh install with the old release
	oldFields  map[Field]bool
}

func (u *threeWay) diffAnswers(got, old, fresh Answer) {
	whole := Field{Read: got.Read}
	problems := Difference{Field: whole, got: got.shown(), want: fresh.shown(), isOutage: got.IsOutage}
	isNewRead := old.Skipped || !u.oldFields[whole]
	switch {
	case got.Skipped, fresh.Skipped, got.Problem != "" && got.Problem == fresh.Problem:
	case got.hasValue() && fresh.hasValue() && old.hasValue():
		u.diff(whole, got.Value, old.Value, fresh.Value)
	case got.hasValue() && fresh.hasValue():
		u.New = append(u.New, u.fresh.diff(whole, got.Value, fresh.Value)...)
	case isNewRead && !problems.IsOutage():
		u.New = append(u.New, problems)
	case !isNewRead && got.Problem == old.Problem:
		u.LikeOld = append(u.LikeOld, problems)
	default:
		u.Wrong = append(u.Wrong, u.fresh.report(problems)...)
	}
}

func (u *threeWay) diff(f Field, got, old, fresh any) {
	differences := u.fresh.diff(f, got, fresh)
	if len(differences) == 0 {
		return
	}
	isLikeOld := u.old.matches(f, got, old)
	mask := u.fresh.mask
	got, old, fresh = mask.open(f, got), mask.open(f, old), mask.open(f, fresh)
	switch shape := max(kindOf(got), kindOf(fresh)); {
	case isLikeOld:
		u.LikeOld = append(u.LikeOld, differences...)
	case shape == object && kindOf(got) == object && (kindOf(fresh) == object || canBe(object, old, fresh)):
		u.diffObjects(f, got, old, fresh)
	case shape == list && canBe(list, got, old, fresh):
		u.diffLists(f, itemsOf(got), itemsOf(old), itemsOf(fresh))
	case shape > scalar && kindOf(got) == kindOf(fresh): // the new release has another structure
		u.New = append(u.New, differences...)
	case f.isLine() && shape == scalar && u.differsInNewWords(f, got, old, fresh):
		u.New = append(u.New, differences...)
	default:
		u.Wrong = append(u.Wrong, differences...)
	}
}

// canBe reports whether each value has a kind, or is empty.
func canBe(k kind, values ...any) bool {
	return !slices.ContainsFunc(values, func(v any) bool { return kindOf(v) != k && kindOf(v) != empty })
}

func (u *threeWay) diffObjects(f Field, got, old, fresh any) {
	for _, s := range union(stepsOf(got), stepsOf(fresh)) {
		field, gotChild, freshChild := f.then(s), childOf(got, s), childOf(fresh, s)
		if oldStep, ok := counterpart(s, old, fresh); ok || s.kind == toMember && u.oldFields[field] {
			u.diff(field, gotChild, childOf(old, oldStep), freshChild)
		} else if moved, ok := u.movedTo(f, s, old, fresh); ok {
			u.diff(field, gotChild, moved, freshChild)
		} else {
			u.New = append(u.New, u.fresh.diff(field, gotChild, freshChild)...)
		}
	}
}

// counterpart returns the step into a value of the old release that stands for a step of the new release. A new
// column moves other columns, so a column is found by its name.
func counterpart(s step, old, fresh any) (_ step, ok bool) {
	steps := stepsOf(old)
	if slices.Contains(steps, s) {
		return s, s.kind != toCell || s.name != "" || len(steps) == len(stepsOf(fresh))
	}
	if i := slices.IndexFunc(steps, func(other step) bool { return s.name != "" && other.name == s.name }); i >= 0 {
		return steps[i], true
	}
	return s, false
}

// movedTo returns the old value that a new member holds: a member that was renamed, or the whole value if it has
// got an envelope. The two releases show that by having the same data there.
func (u *threeWay) movedTo(f Field, to step, old, fresh any) (moved any, ok bool) {
	var gone []any
	for _, s := range stepsOf(old) {
		if !slices.Contains(stepsOf(fresh), s) {
			gone = append(gone, childOf(old, s))
		}
	}
	if len(gone) == len(stepsOf(old)) {
		gone = append(gone, old)
	}
	most := 0
	for _, value := range gone {
		data := u.dataIn(f.then(to), value)
		shared := func(s step) int { return len(data) - len(without(data, u.dataIn(f.then(s), childOf(fresh, s)))) }
		hasMore := func(other step) bool { return other != to && shared(other) >= shared(to) }
		if n := shared(to); to.kind == toMember && n > most && !slices.ContainsFunc(stepsOf(fresh), hasMore) {
			moved, most = value, n
		}
	}
	return moved, most > 0
}

// dataIn returns the sorted scalars within a value, except for those that vary or that many fields have by chance.
func (u *threeWay) dataIn(f Field, value any) (data []string) {
	u.fresh.mask.walkFrom(f, column{value}, nil, func(f Field, values, _ column) bool {
		if u.fresh.mask.rules[f] == exact {
			data = append(data, slices.DeleteFunc(values.texts(), isCommonplace)...)
		}
		return true
	})
	slices.Sort(data)
	return data
}

func isCommonplace(text string) bool {
	return slices.Contains([]string{"true", "false", "0", "1"}, text)
}

// IsSetBy reports whether a request has the value that the field should have.
func (d Difference) IsSetBy(request string) bool {
	want := textOf(d.want)
	return holds(request, want) && (!isCommonplace(want) || holds(request, d.Field.Name()))
}

// differsInNewWords reports whether the releases word a line differently, and it still has all words on which they
// agree. A line can show several fields.
func (u *threeWay) differsInNewWords(f Field, got, old, fresh any) bool {
	inFresh := u.steadyWords(f, textOf(fresh))
	agreed := without(inFresh, without(inFresh, u.steadyWords(f, textOf(old))))
	return len(agreed) > 0 && len(without(agreed, u.steadyWords(f, textOf(got)))) == 0 &&
		!u.releases.matches(f, fresh, old)
}

// steadyWords returns the sorted words of a text that are compared exactly.
func (u *threeWay) steadyWords(f Field, text string) (words []string) {
	for _, w := range wordsOf(text) {
		if u.fresh.ruleForWord(f, w) == exact {
			words = append(words, w.text)
		}
	}
	slices.Sort(words)
	return words
}
