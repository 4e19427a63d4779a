// Package variant replays a failed run without some of its faults. That is how the runner learns what a failure needs,
// and what hides behind it.
package variant

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Try makes one run.
type Try func(run.Config) *run.Result

// Replay runs a schedule, and drops what its programs print.
func Replay(try Try, s *fault.Schedule) *run.Result { return try(ConfigOf(s)) }

// ConfigOf returns the run that [Replay] makes.
func ConfigOf(s *fault.Schedule) run.Config { return run.Config{Seed: s.Seed, Replay: s, Silent: true} }

// WithoutFaults returns a recorded schedule without some faults. It also removes the faults that have not fired, because
// they could fire in place of the others.
func WithoutFaults(s *fault.Schedule, isRemoved func(fault.Fault) bool) *fault.Schedule {
	fewer := *s
	fewer.Expect, fewer.Shrunk = nil, false
	fewer.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f fault.Fault) bool {
		return f.Outcome != fault.Fired || isRemoved(f)
	})
	return &fewer
}

// Without is [WithoutFaults] for a list of faults.
func Without(s *fault.Schedule, faults ...fault.Fault) *fault.Schedule {
	return WithoutFaults(s, func(f fault.Fault) bool {
		return slices.ContainsFunc(faults, func(removed fault.Fault) bool { return removed.ID == f.ID })
	})
}

// WithoutChoices returns a schedule without some of its choices.
func WithoutChoices(s *fault.Schedule, choices []kernel.Choice) *fault.Schedule {
	isRemoved := map[kernel.Choice]bool{}
	for _, c := range choices {
		isRemoved[c] = true
	}
	fewer := *s
	fewer.Choices = slices.DeleteFunc(slices.Clone(s.Choices), func(c kernel.Choice) bool { return isRemoved[c] })
	return &fewer
}
