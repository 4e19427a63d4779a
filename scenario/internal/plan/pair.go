package plan

import (
	"cmp"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// PairsOfSteps returns the pairs whose values can exist. A step also pairs with itself.
func PairsOfSteps(m *model.Model) (pairs []*trial.Trial) {
	for i, first := range m.Scenario.Steps {
		for j, second := range m.Scenario.Steps {
			if j < i || first.Prepares || second.Prepares || i == j && (first.IsRefused || first.Stream != nil) {
				continue
			}
			before, isPossible := m.StepsBefore(i, j)
			t := &trial.Trial{
				Sides:      []judge.Actor{judge.StepActor(i), judge.StepActor(j)},
				Before:     before,
				Name:       first.Name + " and " + second.Name + " at once",
				Key:        kernel.KeyOf(first.ID + "\n" + second.ID),
				IsUnlikely: i != j && !second.IsRefused && second.Stream == nil && !m.Conflict(i, j),
			}
			if i == j {
				t.Name = "two " + first.Name + " at once"
			}
			if isPossible {
				pairs = append(pairs, t)
			}
		}
	}
	return pairs
}

// PlacePair lets the steps between the steps of a pair come first, if the second step fails without them and they do not need
// the first step.
func (p *Planner) PlacePair(t *trial.Trial) {
	i, j := t.Sides[0].Index, t.Sides[1].Index
	if t.IsPlaced || j <= i+1 {
		return
	}
	t.IsPlaced = true
	later := *t
	later.Before = slices.DeleteFunc(judge.FirstSteps(j).Steps(), func(step int) bool {
		return step == i || step > i && p.model.Spec.Steps[step].IsRefused // it may succeed without the first step
	})
	if !p.secondSideWorks(t, 0) && p.secondSideWorks(&later, 0) {
		t.Before = later.Before
	}
}

// secondSideWorks reports whether the second side of a pair succeeds in the order that a side leads.
func (p *Planner) secondSideWorks(t *trial.Trial, leader int) bool {
	ref := p.referenceFor(t, t.Sequence(leader, 1-leader))
	return ref.Failure != nil || p.reaches(t, ref) && ref.Answers()[len(t.Before)+1-leader].OK()
}

// reaches reports whether the steps before a trial have ended as listed in a reference.
func (p *Planner) reaches(t *trial.Trial, ref *judge.Reference) bool {
	return slices.EqualFunc(t.Before, ref.Answers()[:len(t.Before)], func(step int, got *judge.Answer) bool {
		return p.model.Spec.Steps[step].EndsAsListed(got)
	})
}

// isReachable reports whether the steps before a trial end as listed. They may lack an earlier step.
func (p *Planner) isReachable(t *trial.Trial) bool {
	if t.Sequence().IsListed() {
		return true
	}
	ref := p.referenceFor(t, t.Sequence(0, 1))
	return ref.Failure != nil || p.reaches(t, ref)
}

// runsOfContest lets a pair race without the steps in between, if those only make room for its second step.
func (p *Planner) runsOfContest(t *trial.Trial) []trial.Run {
	c := t.Contest
	if c == nil || slices.Equal(c.Before, t.Before) || !p.secondSideWorks(c, 1) {
		return nil
	}
	return slices.Concat(p.FirstSideHeld(c), p.SecondSideHeld(c))
}

// FailedOrder returns the run that sends a pair one step at a time, if a run has failed
// because the reference of that order fails. f is the failure of that run, and may be nil.
func (p *Planner) FailedOrder(t *trial.Trial, f *judge.Failure) (_ trial.Run, ok bool) {
	if !t.IsPair() || f == nil {
		return trial.Run{}, false
	}
	spec := &p.model.Spec
	for _, pair := range []*trial.Trial{t, cmp.Or(t.Contest, t)} {
		for leader := range 2 {
			ref := spec.References[judge.Need{Sequence: spec.Simplest(pair.Sequence(leader, 1-leader))}.Key()]
			if ref != nil && ref.Failure == f {
				return trial.Attempt{Trial: pair, Leader: leader}.Plan(true), true
			}
		}
	}
	return trial.Run{}, false
}
