package engine

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// pairsOfSteps returns the pairs whose values can exist. A step also pairs with itself.
func pairsOfSteps(m *model) (pairs []*trial) {
	for i, first := range m.scenario.steps {
		for j, second := range m.scenario.steps {
			if j < i || first.prepares || second.prepares || first.isRefused && i == j {
				continue
			}
			before, isPossible := m.stepsBefore(i, j)
			t := &trial{
				sides:      []judge.Actor{aStep(i), aStep(j)},
				before:     before,
				name:       first.name + " and " + second.name + " at once",
				key:        kernel.KeyOf(first.id + "\n" + second.id),
				isUnlikely: i != j && !second.isRefused && !m.conflict(i, j),
			}
			if i == j {
				t.name = "two " + first.name + " at once"
			}
			if isPossible {
				pairs = append(pairs, t)
			}
		}
	}
	return pairs
}

// stepsBefore returns the steps that come before steps i and j run at once: those before i, and those whose values j
// needs. isPossible is false if j needs a value that only i can supply.
func (m *model) stepsBefore(i, j int) (before []int, isPossible bool) {
	before = judge.FirstSteps(i).Steps()
	for needy := []int{j}; len(needy) > 0; needy = needy[1:] {
		for _, name := range m.steps[needy[0]].answer.used {
			source := slices.IndexFunc(m.steps, func(s stepModel) bool { return s.answer.supplies.has(name) })
			switch {
			case source >= needy[0]: // a read has set this cookie
			case source == i && isName(name): // a request can be sent without a cookie
				return nil, false
			case source > i && !slices.Contains(before, source):
				before, needy = append(before, source), append(needy, source)
			}
		}
	}
	slices.Sort(before)
	return before, true
}

// conflict reports whether two steps were seen to touch the same data.
func (m *model) conflict(i, j int) bool {
	isInSameRead := func(f state.Field) bool { return m.spec.Steps[j].Changes(state.Field{Read: f.Read}) }
	return slices.ContainsFunc(m.spec.Steps[i].Effects, isInSameRead) || m.steps[i].data.Conflicts(m.steps[j].data)
}

// place lets the steps between the steps of a pair come first, if the second step fails without them and they do not need
// the first step.
func (r *runner) place(t *trial) {
	i, j := t.sides[0].Index, t.sides[1].Index
	if t.isPlaced || j <= i+1 {
		return
	}
	t.isPlaced = true
	later := *t
	later.before = slices.DeleteFunc(judge.FirstSteps(j).Steps(), func(step int) bool {
		return step == i || step > i && r.model.spec.Steps[step].IsRefused // it may succeed without the first step
	})
	if !r.secondSideWorks(t, 0) && r.secondSideWorks(&later, 0) {
		t.before = later.before
	}
}

// secondSideWorks reports whether the second side of a pair succeeds in the order that a side leads.
func (r *runner) secondSideWorks(t *trial, leader int) bool {
	ref := r.referenceFor(t, t.sequence(leader, 1-leader))
	return ref.Failure != nil || r.reaches(t, ref) && ref.Answers()[len(t.before)+1-leader].OK()
}

// reaches reports whether the steps before a trial have ended as listed in a reference.
func (r *runner) reaches(t *trial, ref *judge.Reference) bool {
	return slices.EqualFunc(t.before, ref.Answers()[:len(t.before)], func(step int, got *judge.Answer) bool {
		return r.model.spec.Steps[step].EndsAsListed(got)
	})
}

// runsOfPair returns the overtakings of a pair. If the steps in between only make room for the second
// step, the pair also races without them.
func runsOfPair(r *runner, t *trial) []plannedRun {
	for leader := range 2 {
		switch ref := r.referenceFor(t, t.sequence(leader, 1-leader)); {
		case ref.Failure != nil: // The same order fails again as a run of the search, which has a story.
			return []plannedRun{attempt{trial: t, leader: leader}.plan(true)}
		case !r.reaches(t, ref):
			return nil
		}
	}
	runs := overtakings(r, t)
	if c := t.contest; c != nil && !slices.Equal(c.before, t.before) && r.secondSideWorks(c, 1) {
		runs = append(runs, runsOfPair(r, c)...)
	}
	return runs
}
