package plan

import (
	"maps"
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Planner finds the runs of trials.
type Planner struct {
	model      *model.Model
	references *reference.Runner
}

// New returns a planner that surveys the service in reference runs.
func New(m *model.Model, references *reference.Runner) *Planner {
	return &Planner{model: m, references: references}
}

// referenceFor returns a quick reference that is needed to plan the runs of a trial.
func (p *Planner) referenceFor(t *trial.Trial, s judge.Sequence) *judge.Reference {
	need := judge.Need{Sequence: p.model.Spec.Simplest(s)}
	ref := p.references.ReferenceOf(need)
	maps.Copy(t.Work, p.model.ReferenceWork[need.Key()])
	return ref
}

// likelyFirst moves the most promising run to the front, because every trial gets its first run.
func likelyFirst(runs []trial.Run) []trial.Run {
	best := slices.IndexFunc(runs, func(planned trial.Run) bool { return planned.IsLikely })
	for i, planned := range runs {
		if planned.IsLikely && !planned.AtOnce && planned.Rank < runs[best].Rank {
			best = i
		}
	}
	if best > 0 {
		runs[0], runs[best] = runs[best], runs[0]
	}
	return runs
}
