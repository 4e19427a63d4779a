package engine

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// mode says how a run confirms what an earlier run of the same schedule has suspected.
type mode struct {
	isPatient     bool // it waits in full, even for a service that polls
	repeatsFault  bool // see [player.confirmLeak]
	restartsFirst bool // the restart comes before the remaining steps
}

// check makes a run of the search, and the follow-up runs that it asks for. The first run that fails is the result.
func (r *runner) check(c run.Config) *run.Result {
	if c.Debugger != nil { // It must see only one run.
		r.check(withoutObservers(c))
		return r.checkOnce(c, r.isPatient)
	}
	r.mode = mode{}
	x := r.checkPatiently(c)
	if x.System == nil || x.Failure != nil || r.player == nil {
		return x
	}
	first := r.mode
	for _, r.mode = range r.player.followUps {
		next := r.checkPatiently(withoutObservers(c))
		// A written check may not expect the requests with which a run repeats its fault.
		hasFailed := next.Failure != nil && (r.brokenPromise() != "" || !r.model.hasChecks)
		switch {
		case next.System == nil || r.broken != nil:
			return next
		case hasFailed && (c.Origins != nil || c.Alternatives != nil):
			return r.checkPatiently(c)
		case hasFailed:
			next.System.ProgramWork += x.Work()
			return next
		}
		addFollowUp(x, next)
	}
	r.mode = first
	return x
}

// addFollowUp adds the work and the new remarks of a follow-up run to a result.
func addFollowUp(x, next *run.Result) {
	x.System.ProgramWork += next.Work()
	maps.Copy(x.References.SharedWork, next.References.SharedWork)
	for _, remark := range next.System.Tally.Remarks {
		if !slices.ContainsFunc(x.System.Tally.Remarks, func(known run.Remark) bool { return known.Text == remark.Text }) {
			x.System.Tally.Remarks = append(x.System.Tally.Remarks, remark)
		}
	}
}

func withoutObservers(c run.Config) run.Config {
	c.Debugger, c.Origins, c.Alternatives, c.Silent = nil, nil, nil, true
	return c
}

// checkPatiently makes a run whose waits are long enough.
//
// Waiting an hour for a lease is expensive if the service polls a database. So a run cuts such a wait short, and a second run
// confirms its failure with the full wait. One confirmation stands for all runs with the same failure, such as the many
// replays that shrink it.
func (r *runner) checkPatiently(c run.Config) *run.Result {
	x := r.checkOnce(c, false)
	suspected := r.brokenPromise()
	if suspected == "" || !r.player.system.hasCutWait {
		return x
	}
	r.suspicions = append(r.suspicions, suspected)
	if work, isConfirmed := r.confirmed[suspected]; isConfirmed {
		x.References.SharedWork[suspected] = work
		return x
	}
	patient := r.checkOnce(withoutObservers(c), true)
	switch {
	case r.brokenPromise() == suspected:
		r.confirmed[suspected], r.isPatient = patient.Work(), false
		x.References.SharedWork[suspected] = patient.Work()
		return x
	case c.Origins != nil || c.Alternatives != nil:
		return r.checkOnce(c, true)
	case patient.System != nil:
		patient.System.ProgramWork += x.Work()
	}
	return patient
}

// HasConfirmed implements [run.Cache].
func (r *runner) HasConfirmed(suspicion string) bool {
	_, isConfirmed := r.confirmed[suspicion]
	return isConfirmed
}

// brokenPromise identifies the failure of the last run. It returns "" if no judge has failed that run.
func (r *runner) brokenPromise() string {
	if r.broken != nil || r.player == nil || r.player.failure == nil {
		return ""
	}
	f := r.player.failure
	if line := r.player.system.struckLine(); line != "" && f.IsLost && !slices.ContainsFunc(f.Fields, r.model.changesLate) {
		return fmt.Sprint("a loss at ", line, f.Outage) // No wait brings back what that line has dropped, whoever has called it.
	}
	return fmt.Sprint(f.Check(), f.Fields, f.IsLost, f.Outage)
}

// checkOnce makes one run that has a verdict. If a judge lacks a reference, checkOnce makes that reference, and may
// repeat the run. So it does not matter which references a process has made before.
func (r *runner) checkOnce(c run.Config, isPatient bool) *run.Result {
	r.isPatient = isPatient
	for r.broken == nil {
		x := r.run(c)
		switch p := r.player; {
		case x.System == nil || p == nil:
			return x
		case p.missing != nil && p.start.wanted != nil:
			r.makeControl(c)
		case p.missing != nil && p.upgrade != nil:
			r.addReferencesOf(p.upgrade)
		case r.confirmGuesses(p):
			x.Scenario, x.References = p.result(c.Sites)
			p.addLastRemarks(&x.System.Tally)
			return x
		}
	}
	return new(*r.broken)
}
