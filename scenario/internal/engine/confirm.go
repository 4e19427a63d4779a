package engine

import (
	"fmt"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// check makes a run of the search.
//
// Waiting an hour for a lease is expensive if the service polls a database. So a run cuts such a wait short, and a second run
// confirms its failure with the full wait. One confirmation stands for all runs with the same failure, such as the many
// replays that shrink it.
func (r *runner) check(c run.Config) *run.Result {
	unobserved := c
	unobserved.Debugger, unobserved.Origins, unobserved.Alternatives, unobserved.Silent = nil, nil, nil, true
	if c.Debugger != nil { // it must see only one run
		r.check(unobserved)
		return r.checkOnce(c, r.isPatient)
	}
	x := r.checkOnce(c, false)
	suspected := r.brokenPromise()
	if suspected == "" || !r.checker.system.hasCutWait {
		return x
	}
	if work, isConfirmed := r.confirmed[suspected]; isConfirmed {
		x.Scenario.SharedWork[suspected] = work
		return x
	}
	patient := r.checkOnce(unobserved, true)
	switch {
	case r.brokenPromise() == suspected:
		r.confirmed[suspected], r.isPatient = patient.Work(), false
		x.Scenario.SharedWork[suspected] = patient.Work()
		return x
	case c.Origins != nil || c.Alternatives != nil:
		return r.checkOnce(c, true)
	case patient.System != nil:
		patient.System.ProgramWork += x.Work()
	}
	return patient
}

// brokenPromise identifies the failure of the last run. It returns "" if no judge has failed that run.
func (r *runner) brokenPromise() string {
	if r.broken != nil || r.checker == nil || r.checker.failure == nil {
		return ""
	}
	f := r.checker.failure
	return fmt.Sprint(f.Check(), f.Fields, f.IsLost, f.Outage)
}

// checkOnce makes one run that has a verdict. If a judge lacks a reference, checkOnce makes that reference and repeats the
// run. So it does not matter which references a process has made before.
func (r *runner) checkOnce(c run.Config, isPatient bool) *run.Result {
	r.isPatient = isPatient
	for r.broken == nil {
		x := r.run(c)
		switch {
		case x.System == nil || r.checker == nil:
			return x
		case r.checker.missing == nil:
			x.Scenario = r.checker.result(c.Sites)
			return x
		case r.checker.upgrade != nil:
			r.makeThorough(r.checker.upgrade)
		default:
			r.referenceOf(*r.checker.missing)
		}
	}
	return new(*r.broken)
}
