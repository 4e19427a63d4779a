package faultline

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
)

// planBranches replans the faults after each branch of the run, with the seed of that branch. Pins of
// guided runs have branches.
func (w *World) planBranches(faults []fault.Fault) ([]fault.Fault, error) {
	for _, b := range w.branches {
		seed, at := env.FormatSeed(b.Seed), b.At.Sub(0)
		planned, _, err := w.plan(w.sim.Stream("plan").Derive(seed))
		if err != nil {
			return nil, fmt.Errorf("from %v on: %w", at, err)
		}
		faults = slices.DeleteFunc(faults, func(f fault.Fault) bool { return f.At >= at })
		for _, f := range planned {
			if f.At >= at {
				f.ID = seed + "/" + f.ID
				faults = append(faults, f)
			}
		}
	}
	return faults, nil
}
