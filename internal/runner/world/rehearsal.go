package world

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failover"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
)

// Rehearsal is a run without faults that comes before the other runs, if the setup asks for it. A workload tries its
// functions there, and measures the system. Each process of a test makes that run once, with the same seed, so all
// processes agree.
type Rehearsal struct {
	Start    time.Duration // how long clients wait for their first successful write
	Latency  time.Duration // of a call
	Takeover time.Duration // the longest time without a successful write while one server is paused
	// AllServersRead says that every server responds to reads.
	AllServersRead bool
	// Mistake says what is wrong with the test. It stops the test.
	Mistake error

	isDone bool
}

// Rehearsal returns what the rehearsal has shown. If isRunning is true, this run is the rehearsal. The setup's clients must then
// fill in the result, and stop the simulation.
func (w *World) Rehearsal() (r *Rehearsal, isRunning bool) {
	w.wantsRehearsal = true
	return w.rehearsal, w.isRehearsal
}

// needsRehearsal reports whether the setup has shown that the run must wait for a rehearsal.
func (e *execution) needsRehearsal() bool {
	return e.wantsRehearsal && !e.rehearsal.isDone && !e.isRehearsal && !e.recipe.isFirstStart
}

// rehearse fills r.Rehearsal. It returns nil, or a run that has hung or has a wrong setup.
func (r Recipe) rehearse(deadline time.Time) (broken *Result) {
	withoutFaults := &run.AtSites{Phase: run.Phase(failover.Run{}.Name())}
	r.Config = run.Config{Seed: startup.FirstSeed, Sites: withoutFaults, Silent: true}
	r.isRehearsal = true
	x := r.executeReseeded(deadline)
	if x.TimeoutReason != "" || x.SetupErr != nil {
		*r.Rehearsal = Rehearsal{}
		return x
	}
	r.Rehearsal.isDone = true
	if f := x.Failure; f != nil && !r.First.HasFailed() { // otherwise every run reports that the system does not start
		err := fmt.Errorf("faultline: the first run has no faults, and fails %q: %s", f.Check, strings.TrimSpace(f.Message+"\n"+f.Stack))
		r.Rehearsal.Mistake = cmp.Or(r.Rehearsal.Mistake, err)
	}
	return nil
}
