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
				steps:      [2]int{i, j},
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
	before = judge.FirstSteps(i).Steps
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
	i, j := t.steps[0], t.steps[1]
	if t.isPlaced || j <= i+1 {
		return
	}
	t.isPlaced = true
	works := func(s judge.Sequence) bool {
		ref := r.referenceFor(t, s)
		return !ref.IsUnreachable && ref.Sides[1] == ""
	}
	later := t.sequence(0, 1)
	later.Steps = slices.DeleteFunc(judge.FirstSteps(j).Steps, func(step int) bool {
		return step == i || step > i && r.model.spec.Steps[step].IsRefused // it may succeed without the first step
	})
	if !works(t.sequence(0, 1)) && works(later) {
		t.before = later.Steps
	}
}

// overtakings returns a run for each place at which one step of a pair can overtake the other step. If the steps in between
// only make room for the second step, the pair also races without them.
func overtakings(r *runner, t *trial) []plannedRun {
	r.place(t)
	runs := overtakingsInPlace(r, t)
	if c := t.contest; c != nil && !slices.Equal(c.before, t.before) && r.referenceFor(c, c.sequence(1, 0)).Sides[1] == "" {
		runs = append(runs, overtakingsInPlace(r, c)...)
	}
	return runs
}

func overtakingsInPlace(r *runner, t *trial) (runs []plannedRun) {
	for leader := range 2 {
		switch ref := r.referenceFor(t, t.sequence(leader, 1-leader)); {
		case ref.Failure != nil: // the same order fails again as a run of the search, which has a story
			return []plannedRun{attempt{trial: t, leader: leader}.plan(true)}
		case ref.IsUnreachable:
			return nil
		}
	}
	for leader := range 2 {
		if a := (attempt{trial: t, leader: leader}); leader == 0 || !t.isDouble() {
			send := func(c *client, between func()) { overlapSteps(c, a, between) }
			other := r.model.steps[t.steps[1-leader]]
			runs = append(runs, r.holdsOf(a, rival{other.data, other.answer.Took}, send)...)
		}
	}
	// The run without a hold follows the likely holds, because its failure does not show which step is to blame.
	return likelyFirst(append(runs, attempt{trial: t, atOnce: true}.plan(true)))
}

// likelyFirst moves the most promising run to the front, because every trial gets its first run.
func likelyFirst(runs []plannedRun) []plannedRun {
	best := slices.IndexFunc(runs, func(p plannedRun) bool { return p.IsLikely })
	for i, p := range runs {
		if p.IsLikely && !p.AtOnce && p.Rank < runs[best].Rank {
			best = i
		}
	}
	if best > 0 {
		runs[0], runs[best] = runs[best], runs[0]
	}
	return runs
}
