package world

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failover"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// withFailover reads the faults of a run of the search of failovers from its name.
func (r Recipe) withFailover() Recipe {
	if r.failover = failover.Parse(r.Sites.Name()); r.failover != nil && r.Replay == nil {
		r.Sites, r.Branches = nil, r.failover.Branches()
	}
	return r
}

// mayHaveFailedForItsLength reports whether the search of failovers has shortened the run, and that may be why it has
// failed. A test's clients and final checks may rely on its full length. Its invariants and its servers cannot.
func (e *execution) mayHaveFailedForItsLength(x *Result) bool {
	planned := e.Plan.Failover
	if planned == nil || planned.Phase == 0 || planned.Phase >= e.recipe.Options.Phases.Quiet {
		return false
	}
	f := x.Failure
	if f == nil {
		return x.SetupErr != nil
	}
	isOnServer := slices.ContainsFunc(e.Machines.Group(machines.Servers), func(m *machines.Machine) bool { return m.Name() == f.Node })
	return f.Time >= kernel.Time(e.Plan.Quiet) && f.Kind != kernel.KindInvariant && (f.Kind != kernel.KindPanic || !isOnServer)
}

// repeatAtFullLength returns the run that takes the place of a shortened run, which has ended with short.
func (e *execution) repeatAtFullLength(r Recipe, short *Result, deadline time.Time) *Result {
	full := *e.Plan.Failover
	full.Phase = 0
	r.Sites = &run.AtSites{Phase: run.Phase(full.Name())}
	x := r.executeReseeded(deadline)
	x.Replaced = r.Sites
	if short.Failure != nil && x.Failure == nil && x.System != nil {
		text := fmt.Sprintf("%q failed in a failover that the search had shortened, and passed at the test's full length", short.Failure.Check)
		x.System.Tally.Remarks = run.AddRemark(x.System.Tally.Remarks, run.Remark{Text: text, IsNote: true, Runs: 1})
	}
	return x
}
