package world

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// mayHaveFailedForItsLength reports whether a run that [run.Conditions.FaultPhase] has shortened must be repeated at
// full length. A test's setup, clients and final checks may rely on that length.
// Its invariants and its servers cannot.
func (e *execution) mayHaveFailedForItsLength(x *Result) bool {
	f := x.Failure
	switch {
	case f == nil:
		return x.SetupErr != nil
	case f.Kind == kernel.KindInvariant, failure.IsDataRace(f): // a repeat may miss a race
		return false
	case e.Checks.HoldsAtAnyLength(f.Check):
		return false
	case f.Kind == kernel.KindFatal: // package testing has already marked the test as failed
		return false
	case f.Kind == kernel.KindPanic:
		return !slices.ContainsFunc(e.Machines.Group(machines.Servers), func(m *machines.Machine) bool { return m.Name() == f.Node })
	}
	return f.Check == failure.SetupCheck || f.Time >= kernel.Time(e.Plan.Quiet)
}

// warnOfLength tells the reader of a shortened run what to do if a call of t.Error or t.Fatal has failed it.
func (e *execution) warnOfLength(x *Result) {
	x.ErrorCallHint = fmt.Sprintf("\nthe search has shortened this run to %v; if the check relies on Options.Duration, "+
		"return an error from it, which faultline confirms at full length", e.Plan.End)
	if f := x.Failure; f != nil && f.Kind == kernel.KindFatal {
		f.Message += x.ErrorCallHint
	}
}

// repeatAtFullLength returns the run that takes the place of a shortened run, which has ended with short.
func (e *execution) repeatAtFullLength(r Recipe, short *Result, deadline time.Time) *Result {
	r.Experiment = e.Plan.Conditions.AtFullLength
	x := r.executeReseeded(deadline)
	x.Replaced = r.Experiment
	if short.Failure != nil && x.Failure == nil && x.System != nil {
		text := fmt.Sprintf("%q failed in a run that the search had shortened, and passed at the test's full length; "+
			"if the check does not rely on Options.Duration, a shorter Duration may show a bug", short.Failure.Check)
		x.System.Tally.Remarks = run.AddRemark(x.System.Tally.Remarks, run.Remark{Text: text, Runs: 1})
	}
	return x
}
