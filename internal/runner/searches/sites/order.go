package sites

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/search/enumerate"
)

// prioritize sorts runs for a budget that may not afford all of them. The first round of a scenario comes first.
//
// Within a round, every site gets one fault, then every site gets its other basic faults. Then each step of a scenario
// gets every type of fault where it completes, and the rest follows.
// In each of these passes, calls that change something come before reads. A base seed shuffles equal runs.
func prioritize(runs []siteRun, baseSeed uint64) {
	byValue := func(a, b siteRun) int {
		return cmp.Or(byRound(a, b), enumerate.FalseFirst(a.trial.Reads, b.trial.Reads), a.trial.Rank-b.trial.Rank)
	}
	slices.SortStableFunc(runs, byValue)
	turns := map[string]int{}
	hasSteps := slices.ContainsFunc(runs, func(r siteRun) bool { return r.trial.Step != "" })
	for i, r := range runs {
		site := phaseNames[r.at.Phase] + r.trial.Site + r.trial.Step
		runs[i].turn = turns[site]
		turns[site]++
		if hasSteps && r.trial.Step == "" { // the steps of a scenario get their basic faults before its start-up
			runs[i].turn += basicFaults
		}
	}
	markOpening(runs)
	enumerate.Shuffle(runs, baseSeed)
	slices.SortStableFunc(runs, func(a, b siteRun) int {
		return cmp.Or(byRound(a, b), a.pass()-b.pass(), enumerate.FalseFirst(a.trial.Reads, b.trial.Reads))
	})
}

// markOpening gives each step of a scenario one run of each mild fault: a failed call, a cut request
// and a crash. It prefers the call at which the step completes.
func markOpening(runs []siteRun) {
	type purpose struct {
		route    string
		kind     fault.Kind
		isClient bool
	}
	chosen := map[purpose]*siteRun{}
	for i, r := range runs {
		t := r.trial
		route, _, _ := strings.Cut(t.Step, " #") // Steps that differ only in their bodies run the same code.
		p := purpose{route, t.Fault.Kind, t.Fault.Kind == fault.CutRequest && t.Suspect == ""}
		isMild := slices.Contains([]fault.Kind{fault.CutRequest, fault.FileError, fault.TryLater, fault.Kill}, p.kind)
		if other := chosen[p]; t.IsLikely && t.Step != "" && isMild && (other == nil || t.CompletesStep && !other.trial.CompletesStep) {
			if other != nil {
				other.opens = false
			}
			chosen[p], runs[i].opens = &runs[i], true
		}
	}
}

func (r siteRun) round() search.Round {
	switch {
	case r.opens:
		return search.Opening
	case r.trial.IsLikely:
		return search.FirstRound
	}
	return search.LaterRound
}

func byRound(a, b siteRun) int { return cmp.Compare(a.round(), b.round()) }

// basicFaults counts the first faults of a site: a loss, a delay and a crash.
const basicFaults = 3

// pass returns the pass of a run, from 0.
func (r siteRun) pass() int {
	switch {
	case r.turn == 0:
		return 0
	case r.turn < basicFaults:
		return 1
	case r.trial.CompletesStep:
		return 2
	}
	return 3
}
