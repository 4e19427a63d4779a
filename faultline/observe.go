package faultline

import (
	"fmt"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/gotest/env"
	"github.com/hmdsefi/faultline/internal/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Observe is experimental. It says that the system is in a state that is worth exploring, such as "n2 was
// elected 5 times in a row". With [Options.Guide] a sweep goes on from the states that few
// runs come to; otherwise it does nothing. Name how near the system is to what a check
// forbids, or the shape that it has: who leads, and whose log is behind. Leave out what
// is new in each run, such as times, or no state is rare. The first 1000 states of a run
// count.
func (w *World) Observe(state string) {
	defer leave(w.enter())
	if !w.opt.Guide || len(w.observed) == run.MaxStates || w.wasIn[state] || w.sim.Unwinding() {
		return
	}
	if w.wasIn == nil {
		w.wasIn = map[string]bool{}
	}
	w.wasIn[state] = true
	w.observed = append(w.observed, run.Observation{State: state, At: w.sim.Now()})
}

// planBranches puts faults of other seeds in the place of those from each moment on from
// which the run draws from another seed.
func (w *World) planBranches(faults []fault.Fault) ([]fault.Fault, error) {
	for _, b := range w.branches {
		seed, at := env.FormatSeed(b.Seed), b.At.Sub(0)
		planned, _, err := w.plan(w.sim.Stream("plan").Derive(seed))
		if err != nil {
			return nil, fmt.Errorf("from %v on: %w", at, err)
		}
		faults = keepFaults(faults, func(f fault.Fault) bool { return f.At < at })
		for _, f := range keepFaults(planned, func(f fault.Fault) bool { return f.At >= at }) {
			f.ID = seed + "/" + f.ID
			faults = append(faults, f)
		}
	}
	return faults, nil
}

func keepFaults(list []fault.Fault, keep func(fault.Fault) bool) []fault.Fault {
	var out []fault.Fault
	for _, f := range list {
		if keep(f) {
			out = append(out, f)
		}
	}
	return out
}

// coverageSamples is how often a run reads the coverage. Each reading scans all counters.
const coverageSamples = 100

// observeNewCode makes it a state for the guide when the run reaches code that this process has
// not run before. covered is [testing.Coverage]: a test cannot read single counters, and their
// total only grows. The run itself stays the same.
func (w *World) observeNewCode(covered func() float64) {
	last, due := covered(), kernel.Time(0)
	w.sim.AfterEvents(func(*kernel.Node) {
		now := w.sim.Now()
		if now < due {
			return
		}
		due = now.Add(w.opt.Duration / coverageSamples)
		if share := covered(); share > last && len(w.observed) < run.MaxStates {
			last = share
			w.observed = append(w.observed, run.Observation{State: fmt.Sprint("coverage ", share), At: now, NewCode: true})
		}
	})
}
