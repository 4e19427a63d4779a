package run

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
)

// Phase is the part of a run whose call sites are searched.
type Phase string

// The phases. They are a part of a run's name, see artifact.Run.
const (
	WorkPhase    Phase = "calls"    // from when the system is ready until the quiet phase
	StartUpPhase Phase = "start-up" // from empty disks until the system is ready
)

// AtSites makes a run a part of the search of call sites. Such a run draws no faults, and surveys its calls.
// Other searches put the whole name of their run into Phase.
type AtSites struct {
	Phase  Phase
	Faults []fault.Fault // each comes from the survey of the run with the faults before it

	// These fields come from the fault.Trial of a run with one fault. A replay lacks them.
	Step, Suspect string `json:"-"`
}

// With returns the run that has one more fault.
func (a *AtSites) With(f fault.Fault) *AtSites {
	return &AtSites{Phase: a.Phase, Faults: append(slices.Clip(a.Faults), f)}
}

// Name returns what follows the seed in the run's name. It is empty for nil.
func (a *AtSites) Name() string {
	if a == nil {
		return ""
	}
	parts := []string{string(a.Phase)}
	for _, f := range a.Faults {
		parts = append(parts, f.ID)
	}
	return strings.Join(parts, ":")
}

// HasSites reports whether the system has ordinary programs, and rules for faults at their calls.
func (s *System) HasSites() bool { return s.HasPrograms && len(s.Rules) > 0 }
