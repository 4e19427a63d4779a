package world

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
)

// A check may wait many minutes for a system to recover, because a shorter wait would blame a correct system. If the system
// never recovers, that wait shows nothing new. So the failure is dated back to when the check first came to its verdict,
// and the runs that explain the failure end there.

// overdue is the state of a run when a check came to the verdict that it still has.
type overdue struct {
	since time.Duration // see run.Workload.OverdueSince; 0 if the check has no such verdict
	run   kernel.Result
}

// awaitChecks lets the run go on beyond its end, for as long as a check is at work and the recipe has patience.
func (e *execution) awaitChecks(result kernel.Result) kernel.Result {
	patience := e.recipe.Patience
	if e.Plan.HasPilot() { // its substitute waits
		patience = 1
	}
	for result.Reason == kernel.StopTime {
		e.noteOverdue()
		if e.IsBusy == nil || !e.IsBusy() {
			break
		}
		if patience > 0 && e.overdue.since > 0 && e.sinceQuiet(e.Sim.Now()) >= patience {
			e.hasGivenUp = true
			break
		}
		result = e.Sim.RunUntil(e.Sim.Now().Add(time.Second))
	}
	return result
}

func (e *execution) sinceQuiet(t kernel.Time) time.Duration { return t.Sub(kernel.Time(e.Plan.Quiet)) }

func (e *execution) noteOverdue() {
	if since := e.overdueSince(); since != e.overdue.since {
		e.overdue = overdue{since, e.soFar()}
		e.wasOverdue = true
	}
}

func (e *execution) overdueSince() time.Duration {
	if e.Plan.Workload == nil {
		return 0
	}
	return e.Plan.Workload.OverdueSince()
}

func (e *execution) soFar() kernel.Result {
	return kernel.Result{Time: e.Sim.Now(), Events: e.Sim.Event(), Hash: e.Sim.Hash()}
}

// dateBack lets a run end where its check has become overdue, if that check has failed it.
func (e *execution) dateBack(x *Result) {
	f := x.Failure
	x.WasOverdue = e.wasOverdue
	if f == nil || e.Plan.Workload == nil {
		return
	}
	if e.overdue.since > 0 && f.Kind == failure.KindFinal {
		waited := f.Time.Sub(e.overdue.run.Time).Round(time.Second)
		x.EventsInVain = x.End.Events - e.overdue.run.Events
		x.End = e.overdue.run
		f.Time, f.Event = x.End.Time, x.End.Events
		switch {
		case e.hasGivenUp || waited == 0:
		case e.IsBusy():
			f.Message += fmt.Sprintf("\nthe check still fails %v later, when the run reaches Options.MaxEvents; raise that limit to wait longer", waited)
		default:
			f.Message += fmt.Sprintf("\nthe check still fails %v later", waited)
		}
	}
	x.Patience, x.HasGivenUp = max(e.sinceQuiet(f.Time), 1), e.hasGivenUp
}
