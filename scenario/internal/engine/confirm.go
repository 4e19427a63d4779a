package engine

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/play"
)

// Check makes a run of the search, and the follow-up runs that it asks for. The first run that fails is the result.
func (r *runner) Check(c run.Config) *run.Result {
	if c.Debugger != nil { // It must see only one run.
		r.Check(withoutObservers(c))
		return r.checkOnce(c, r.IsPatient)
	}
	r.Mode = play.Mode{}
	x := r.checkPatiently(c)
	if x.System == nil || x.Failure != nil || r.player == nil {
		return x
	}
	first := r.Mode
	for _, r.Mode = range r.player.FollowUps {
		if r.NeedsControl {
			control := r.failOutright(c)
			if control.System == nil {
				return control
			}
			x.System.ProgramWork += control.Work()
		}
		next := r.checkPatiently(withoutObservers(c))
		// A written check may not expect the requests with which a run repeats its fault.
		hasFailed := next.Failure != nil && (r.brokenPromise() != "" || !r.model.HasChecks)
		switch {
		case next.System == nil || r.references.Broken != nil:
			return next
		case hasFailed && (c.Origins != nil || c.Alternatives != nil):
			return r.checkPatiently(c)
		case hasFailed:
			next.System.ProgramWork += x.Work()
			return next
		}
		addFollowUp(x, next)
	}
	r.Mode = first
	return x
}

// failOutright makes the control run of a read whose call was cut off, and keeps its result in the mode. The schedule differs
// only in the kind of that fault.
func (r *runner) failOutright(of run.Config) *run.Result {
	schedule := *of.Replay
	schedule.Expect, schedule.Faults = nil, slices.Clone(schedule.Faults)
	for i := range schedule.Faults {
		if f := &schedule.Faults[i]; f.Kind == fault.CutAnswer {
			if f.Kind, f.Count = fault.LoseAnswer, 0; f.When.Op == kernel.OpHTTP {
				f.Kind = fault.TryLater
			}
		}
	}
	r.IsControl = true
	x := r.run(run.Config{Seed: of.Seed, Replay: &schedule, Silent: true})
	if r.IsControl = false; r.player != nil {
		r.Control = r.player.Control
	}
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
	if suspected == "" || !r.player.System.HasCutWait {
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
		r.confirmed[suspected], r.IsPatient = patient.Work(), false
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
	if r.references.Broken != nil || r.player == nil || r.player.Failure == nil {
		return ""
	}
	f := r.player.Failure
	if line := r.player.System.StruckLine(); line != "" && f.IsLost && !slices.ContainsFunc(f.Fields, r.model.ChangesLate) {
		return fmt.Sprint("a loss at ", line, f.Outage) // No wait brings back what that line has dropped, whoever has called it.
	}
	return fmt.Sprint(f.Check(), f.Fields, f.IsLost, f.Outage)
}

// checkOnce makes one run that has a verdict. If a judge lacks a reference, checkOnce makes that reference, and may
// repeat the run. So it does not matter which references a process has made before.
func (r *runner) checkOnce(c run.Config, isPatient bool) *run.Result {
	r.IsPatient = isPatient
	for r.references.Broken == nil {
		x := r.run(c)
		switch p := r.player; {
		case x.System == nil || p == nil:
			return x
		case p.Missing != nil && p.Start.Wanted != nil:
			r.makeControl(c)
		case p.Missing != nil && r.upgrade != nil:
			r.upgrades.AddReferencesOf(r.upgrade)
		case p.ConfirmGuesses(r.references):
			r.player = p // The reference runs have had players of their own.
			x.Scenario, x.References = p.Result(c.Aim())
			p.AddLastRemarks(&x.System.Tally)
			return x
		}
	}
	return new(*r.references.Broken)
}

// makeControl makes the control run that the last run has asked for.
func (r *runner) makeControl(of run.Config) {
	order, exits := r.player.Start.Wanted, r.player.Start.Exits
	r.controls.Current = order
	x := r.run(run.Config{Seed: of.Seed, Replay: of.Replay, Silent: true})
	r.controls.Current = nil
	switch {
	case x.System == nil || x.SetupErr != nil:
		r.references.Broken = x
		return
	case r.isDone: // Otherwise the replicas cannot start in turn either, so no exit is blamed on the race.
		exits = r.player.Start.Exits
	}
	if r.controls.Exits == nil {
		r.controls.Exits = map[string][]judge.Exit{}
	}
	r.controls.Exits[order.Key], r.model.ReferenceWork[order.Key] = exits, model.SharedWork{order.Key: x.Work()}
}
