package faultline

import (
	"cmp"
	"strconv"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// arm ends the setup.
func (w *World) arm() {
	w.watchCalls()
	if w.startup != nil {
		w.armStartup()
		return
	}
	w.armFaults()
}

// armFaults plans the faults and the deadlines. Everything it draws is fixed by the seed.
func (w *World) armFaults() {
	w.started, w.armed = true, true
	w.rules = append(w.rules, w.serviceRules()...)
	for _, job := range w.programs.jobs {
		w.injector.Finished(job.Node)
	}
	faults, script := []fault.Fault(nil), w.graceful(w.script)
	var err error
	switch {
	case w.atSites != nil:
		w.rules, faults = w.rules.ForPrograms(), w.enterPhase(run.WorkPhase)
	case w.replay == nil:
		if faults, w.intensities, err = w.plan(w.sim.Stream("plan")); err == nil {
			faults, err = w.planBranches(faults)
		}
	case w.reseed.Salt != 0:
		faults, script, err = w.planAnew()
	default:
		faults, script = w.replay.Faults, nil
	}
	if err != nil {
		w.sim.Misuse(err)
		return
	}
	budget := (w.replay == nil || w.reseed.Salt != 0 || w.faultsOnly) && !w.opt.Unrestricted
	if err := w.injector.Arm(faults, fault.Options{Quiet: w.quiet, End: w.opt.Duration, Script: script, Budget: budget}); err != nil {
		w.sim.Misuse(err)
		return
	}
	w.armEventually()
}

// plan draws random faults from the world's rules.
func (w *World) plan(from kernel.Stream) ([]fault.Fault, []fault.Intensity, error) {
	phase := w.opt.Duration
	if w.quiet > 0 {
		phase = w.quiet
	}
	if w.programs.files != nil {
		w.rules = w.rules.ForPrograms()
	}
	faults, intensities, err := fault.Plan(from, w.rules, phase-w.readyAt(), w.injector.Known())
	if w.programs.files != nil && len(w.nodes) > 1 { // a single node has no requests to aim at
		faults = fault.Thin(from, w.rules, faults)
	}
	return w.later(faults, w.readyAt()), intensities, err
}

// faultPhase returns when faults are on. It is zero in a world without faults.
func (w *World) faultPhase() fault.Span {
	if len(w.rules)+len(w.script) == 0 {
		return fault.Span{}
	}
	return fault.Span{Min: w.readyAt(), Max: cmp.Or(w.quiet, w.opt.Duration)}
}

// planAnew returns the given faults up to the moment from which on the run is
// another, as a script, and those that are drawn anew after it.
func (w *World) planAnew() (drawn, script []fault.Fault, err error) {
	at := w.reseed.At.Sub(0)
	planned, _, err := w.plan(w.sim.Stream("plan").Derive(strconv.FormatUint(w.reseed.Salt, 10)))
	for _, f := range planned {
		if f.At >= at {
			f.ID = "anew/" + f.ID
			drawn = append(drawn, f)
		}
	}
	for _, f := range w.replay.Faults {
		if f.At < at {
			script = append(script, f)
		}
	}
	return drawn, script, err
}

// schedule returns everything random that has happened in the run.
func (w *World) schedule() *fault.Schedule {
	return &fault.Schedule{
		Seed:     w.sim.Seed(),
		Ready:    w.readyAt(),
		Branches: w.branches,
		Duration: w.opt.Duration,
		Quiet:    w.quiet,
		Shrunk:   w.replay != nil && w.replay.Shrunk,
		Faults:   w.injector.Faults(),
		Choices:  w.choices(),
	}
}
