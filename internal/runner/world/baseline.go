package world

import (
	"errors"
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/mutant"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/kernel"
)

// Baseline is a run that comes before the other runs, if the setup asks for it. It draws no faults. A workload tries its
// functions there, and measures the system. Each process of a test makes that run once, with the same seed, so all
// processes agree.
//
// Its failure fails no other run. They only mention it, and [run.Config.OfBaseline] repeats the baseline for a report.
type Baseline struct {
	// Lessons are what the setup's clients have learned. Their type belongs to those clients.
	Lessons any
	// Mistake says what is wrong with the test. It stops the test.
	Mistake error
	// HasLeftTheTest says that the clients have caused a fault that the test may not allow. A check that fails afterward does not count.
	HasLeftTheTest bool
	// HasSamples says that the clients have tried each function. No other run can be judged without that.
	HasSamples bool

	isDone  bool
	failure *kernel.Failure // of a check of the test; may be nil
}

// Baselines holds the baselines of a test by their outlines. A setup that draws its workloads, or a mode of its system, needs one
// for each choice.
type Baselines map[string]*Baseline

// stage says which baseline a run is, or needs.
type stage struct {
	baselines  Baselines
	baseline   *Baseline // never nil
	outline    string    // "" unless the setup has asked for a baseline
	isBaseline bool
	wanted     string // the outline that a baseline must have; "" for any
}

var errOtherOutline = errors.New("the seed has drawn another outline")

var errChangingOutline = errors.New("workload: two calls of the setup with one seed have passed different requests or functions to Add; " +
	"they must not depend on state that outlives a run, such as a counter")

var errNoBaseline = errors.New("this run is the baseline of a workload, but the setup does not call workload.Add")

// Baseline returns what the baseline with an outline has shown. The outline is not empty, and says what the baseline depends on.
// If isRunning is true, this run is the baseline. The setup's clients must then fill in the result, and stop the simulation.
func (w *World) Baseline(outline string) (r *Baseline, isRunning bool) {
	outline += w.Draws.Form()
	w.outline = outline
	switch done := w.baselines[outline]; {
	case w.isBaseline && w.wanted != "" && w.wanted != outline:
		w.baseline.Mistake = errOtherOutline // the run ends after the setup
	case !w.isBaseline && done != nil:
		w.baseline = done
	}
	return w.baseline, w.isBaseline
}

// needsBaseline reports whether the setup has shown that the run must wait for a baseline.
func (e *execution) needsBaseline() bool {
	return e.outline != "" && !e.baseline.isDone && !e.isBaseline && !e.recipe.isFirstStart
}

// makeBaseline adds the baseline with an outline to r.Baselines. It returns nil, or a run that has hung or has a wrong setup.
func (r Recipe) makeBaseline(outline string, deadline time.Time) (broken *Result) {
	defer mutant.Prepare()()
	r.Config = run.Config{Seed: r.Seed, Display: r.Display, Silent: r.Display != logs.Labeled}
	x := r.executeBaseline(outline, deadline)
	if !x.IsBaseline {
		return x
	}
	b := x.World.baseline
	if b.failure != nil && b.Mistake == nil && !b.HasSamples {
		b.Mistake = fmt.Errorf("workload: the first run fails before it has tried each function, so no run can be checked; "+
			"fix that failure, even if it is accepted: %s", failure.OneLine(b.failure))
	}
	r.Baselines[outline] = b
	return nil
}

// executeBaseline makes the baseline with an outline. The result is no baseline if the run has hung, or if its setup is wrong.
//
// The baseline has the first seed that draws this outline, so it does not depend on the run that asks for it. Only an outline
// that hardly any seed has gets its baseline run with the seed of that run.
func (r Recipe) executeBaseline(outline string, deadline time.Time) *Result {
	const mostSeeds = 200
	ownSeed := r.Seed
	r.Options.MaxDelay = -1 // stalls are faults too: they would slow the system down, and spoil the measurements
	r.isBaseline, r.wantedOutline, r.isForSmall = true, outline, run.IsSmall(ownSeed)
	r.OfBaseline, r.Goroutines = false, false
	for r.Seed = startup.FirstSeed; ; r.Seed++ {
		if r.Seed == startup.FirstSeed+mostSeeds {
			r.Seed, r.wantedOutline = ownSeed, ""
		}
		x := r.executeReseeded(deadline)
		if x.TimeoutReason != "" || x.SetupErr != nil {
			return x
		}
		if b := x.World.baseline; r.wantedOutline == "" || x.World.outline == outline {
			b.end(x.Failure)
			x.IsBaseline, x.Failure, x.SetupErr = true, b.failure, b.Mistake
			x.System.Schedule = func() *fault.Schedule { return r.scheduleOfBaseline(ownSeed) }
			return x
		}
	}
}

// scheduleOfBaseline returns a schedule that repeats the baseline of a seed. It lists no faults, because the clients cause those.
func (r Recipe) scheduleOfBaseline(seed uint64) *fault.Schedule {
	return &fault.Schedule{
		Seed:     seed,
		Duration: r.Options.Phases.End,
		Quiet:    r.Options.Phases.Quiet,
		Revision: fault.Revision,
		Choices:  []kernel.Choice{{Point: choice.Baseline, Value: 1}},
	}
}

// end takes the failure of the run, which may be nil. Clients that are still waiting have only a suspicion. It holds if the run has
// reached the limit of events, but any other failure explains more.
func (r *Baseline) end(f *kernel.Failure) {
	r.isDone = true
	if f == nil || r.HasLeftTheTest || f.Kind == failure.KindLimit && r.Mistake != nil {
		return
	}
	r.failure, r.Mistake = f, nil
}
