package world

import (
	"strings"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/kernel"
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

	isDone  bool
	failure *kernel.Failure // of a check of the test; may be nil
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
	r.Config = run.Config{Seed: startup.FirstSeed, Display: r.Display, Silent: r.Display != logs.Labeled}
	r.Options.MaxDelay = -1 // stalls are faults too: they would slow the system down, and spoil the measurements
	r.isRehearsal = true
	x := r.executeReseeded(deadline)
	if x.TimeoutReason != "" || x.SetupErr != nil {
		*r.Rehearsal = Rehearsal{}
		return x
	}
	r.Rehearsal.isDone, r.Rehearsal.failure = true, x.Failure
	return nil
}

// failForRehearsal fails a run that has passed, if a check has failed in the rehearsal. The other runs usually show
// that bug by themselves, with a story.
func (e *execution) failForRehearsal() {
	if f := e.rehearsal.failure; f != nil && e.Sim.Failure() == nil {
		message := "this run passes, but the check has failed in the first run, which has no faults\n" + strings.TrimSpace(f.Message+"\n"+f.Stack)
		e.Sim.Fail(kernel.Failure{Kind: failure.KindFinal, Check: f.Check, Message: message})
	}
}
