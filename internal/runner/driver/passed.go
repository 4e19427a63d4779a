package driver

import (
	"github.com/hmdsefi/faultline/internal/runner/report"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
)

// passedRuns has the runs near pins that have passed, by job.key. It saves other pins and the search
// from repeating them. The search still pays for each run from its budget, so it covers the same
// runs with and without pins.
type passedRuns map[string]*verdict

func (p passedRuns) add(j job, x *run.Result) {
	r := &search.Run{Kind: search.Given}
	if j.replay == nil {
		r.Experiment = j.experiment
	}
	outcome := search.OutcomeOf(r, x)
	if x.System.Survey == nil { // Only a survey is needed again.
		outcome.Result = nil
	}
	p[j.key()] = &verdict{Outcome: outcome, Did: report.TotalsOf(x)}
}

func (p passedRuns) has(r *search.Run) bool { return r.Experiment != nil && p[r.Name.String()] != nil }

// verdictOn returns nil if the search has to make a run itself.
func (p passedRuns) verdictOn(r *search.Run) *verdict {
	if !p.has(r) {
		return nil
	}
	v := *p[r.Name.String()]
	if x := v.Outcome.Result; x != nil { // What a run reveals depends on the sites that the search knows.
		v.Outcome = search.OutcomeOf(r, x)
	}
	v.Outcome.References.StartCPU = 0
	return &v
}
