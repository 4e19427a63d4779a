package engine

import (
	"maps"
	"math"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// listTrials fills the catalog with the trials of all kinds.
func (r *runner) listTrials() {
	for _, k := range r.kinds {
		if k.trials != nil {
			r.catalog.Add(&k.Kind, k.trials(r.model))
		}
	}
}

// trialPlan has the runs of a trial that have been planned so far.
type trialPlan struct {
	runs  []trial.Run
	lists []runList // has an element for kind.runs, and then for kind.moreRuns
}

// runList tells the search of some runs that were planned together.
type runList struct {
	first       int // the index of the run that opens the list
	overtakings []run.Overtaking
	work        model.SharedWork
}

// runsOf returns all runs of a trial. There are none if the steps before it fail.
func (r *runner) runsOf(t *trial.Trial) []trial.Run {
	runs, _ := r.runsUpTo(t, math.MaxInt)
	return runs
}

// runsUpTo plans the runs of a trial as far as an index. opened is nil unless that run opens a list.
func (r *runner) runsUpTo(t *trial.Trial, index int) (_ []trial.Run, opened *runList) {
	if r.plans[t] == nil {
		r.plans[t] = new(trialPlan)
	}
	k, p := r.kindOf(t), r.plans[t]
	hasMore := func() bool { return len(p.lists) == 1 && len(p.runs) > 0 && k.moreRuns != nil && !t.IsDouble() }
	if p.lists == nil {
		if k.place != nil {
			k.place(t)
		}
		if p.addList(t, k.runs(t)); hasMore() {
			next := run.Overtaking{Leader: 1, IsLikely: true, OpensList: true}
			p.lists[0].overtakings = append(p.lists[0].overtakings, next)
		}
	}
	if index >= len(p.runs) && hasMore() {
		p.addList(t, k.moreRuns(t))
	}
	if i := slices.IndexFunc(p.lists, func(l runList) bool { return l.first == index }); i >= 0 {
		opened = &p.lists[i]
	}
	return p.runs, opened
}

func (p *trialPlan) addList(t *trial.Trial, runs []trial.Run) {
	list := runList{first: len(p.runs), work: maps.Clone(t.Work)}
	for _, planned := range runs {
		list.overtakings = append(list.overtakings, planned.Overtaking)
	}
	p.runs, p.lists = append(p.runs, runs...), append(p.lists, list)
}
