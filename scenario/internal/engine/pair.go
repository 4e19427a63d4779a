package engine

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// pairsOfSteps returns the pairs whose values can exist. A step also pairs with itself.
func pairsOfSteps(m *model) (pairs []*trial) {
	for i, first := range m.scenario.steps {
		for j, second := range m.scenario.steps {
			if j < i || first.prepares || second.prepares || i == j && (first.isRefused || first.stream != nil) {
				continue
			}
			before, isPossible := m.stepsBefore(i, j)
			t := &trial{
				sides:      []judge.Actor{aStep(i), aStep(j)},
				before:     before,
				name:       first.name + " and " + second.name + " at once",
				key:        kernel.KeyOf(first.id + "\n" + second.id),
				isUnlikely: i != j && !second.isRefused && second.stream == nil && !m.conflict(i, j),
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

// isReachable reports whether the steps before a trial end as listed. They may lack an earlier step.
func (r *runner) isReachable(t *trial) bool {
	if t.sequence().IsListed() {
		return true
	}
	ref := r.referenceFor(t, t.sequence(0, 1))
	return ref.Failure != nil || r.reaches(t, ref)
}

// runsOfContest lets a pair race without the steps in between, if those only make room for its second step.
func (r *runner) runsOfContest(t *trial) []plannedRun {
	c := t.contest
	if c == nil || slices.Equal(c.before, t.before) || !r.secondSideWorks(c, 1) {
		return nil
	}
	return slices.Concat(firstSideHeld(r, c), secondSideHeld(r, c))
}

// failedOrder returns the run that sends a pair one step at a time, if the last run has failed
// because the reference of that order fails.
func (r *runner) failedOrder(t *trial) (_ plannedRun, ok bool) {
	if !t.isPair() || r.player == nil || r.player.failure == nil {
		return plannedRun{}, false
	}
	spec := &r.model.spec
	for _, pair := range []*trial{t, cmp.Or(t.contest, t)} {
		for leader := range 2 {
			ref := spec.References[judge.Need{Sequence: spec.Simplest(pair.sequence(leader, 1-leader))}.Key()]
			if ref != nil && ref.Failure == r.player.failure {
				return attempt{trial: pair, leader: leader}.plan(true), true
			}
		}
	}
	return plannedRun{}, false
}
