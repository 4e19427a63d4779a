package engine

import (
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/strategy"
)

// Trials implements [findings.Engine].
func (r *runner) Trials() *search.Search {
	return strategy.NewSearch(r.model, &r.catalog, r.upgrades.Limits)
}

// Warnings implements [findings.Engine].
func (r *runner) Warnings(hasTrials bool) []run.Remark {
	return append(r.model.Warnings(), r.upgrades.Warnings(hasTrials)...)
}

// Script implements [findings.Engine].
func (r *runner) Script() *script.Scenario { return r.model.Scenario }

// Spec implements [findings.Engine].
func (r *runner) Spec() *judge.Spec { return &r.model.Spec }

// FailedReferences implements [findings.Engine].
func (r *runner) FailedReferences() (runs []*search.Run) {
	for _, t := range r.catalog.Trials {
		if t.Failure != nil {
			runs = append(runs, strategy.RunOf(t, 0))
		}
	}
	return runs
}
