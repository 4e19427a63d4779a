// Package sites is the search of call sites. It tries one fault at each line at which a program calls the network or the disk.
//
// The search runs one seed without faults, and surveys its calls. It then repeats that seed with each trial that the
// survey lists. Last, it adds a second fault at each site that only a first fault has revealed.
package sites

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// Run is a [run.Experiment] whose only faults are at certain calls. It surveys the calls of one phase.
type Run struct {
	Phase  run.Phase
	Faults []fault.Fault // each comes from the survey of the run with the faults before it
	// FaultsEnd is when the last of those faults is over.
	FaultsEnd time.Duration
	// Unresolved has the IDs of further faults that the name of the run has, see [Run.Resolve].
	Unresolved []string
	// Known has the sites that need no more trials.
	Known []string

	// These fields come from the fault.Trial of a run with one fault. A run that is made from its name lacks them.
	Step, Suspect string `json:"-"`
}

// With returns the run that has the fault of one more trial.
func (r *Run) With(trial fault.Trial) *Run {
	return &Run{Phase: r.Phase, Faults: append(slices.Clip(r.Faults), trial.Fault), FaultsEnd: max(r.FaultsEnd, trial.Ends)}
}

// phaseNames begin the names of runs.
var phaseNames = [...]string{run.WorkPhase: "calls", run.StartUpPhase: "start-up"}

// Name implements [run.Experiment]. It has the phase and the IDs of the faults, such as "calls:kill.3fa2c1.7".
func (r *Run) Name() string {
	parts := []string{phaseNames[r.Phase]}
	for _, f := range r.Faults {
		parts = append(parts, f.ID)
	}
	return strings.Join(append(parts, r.Unresolved...), ":")
}

var validName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(calls|start-up)(:[a-z-]+\.[0-9a-f]{6}\.[0-9]+)*$`)
})

// parse returns the run that has a name, or nil.
func parse(name string) run.Experiment {
	if !validName().MatchString(name) {
		return nil
	}
	parts := strings.Split(name, ":")
	return &Run{Phase: run.Phase(slices.Index(phaseNames[:], parts[0])), Unresolved: parts[1:]}
}

// Resolve implements [search.Referring]. Each fault takes a survey of the run with the faults before it.
func (r *Run) Resolve(try func(run.Experiment) *run.Result) (_ run.Experiment, warning string) {
	resolved := &Run{Phase: r.Phase, Faults: r.Faults, FaultsEnd: r.FaultsEnd}
	for _, id := range r.Unresolved {
		x := try(resolved)
		if x.System == nil || x.SetupErr != nil {
			break // the run itself reports that
		}
		trial, ok := x.System.Survey.Trial(id)
		if !ok {
			return resolved, "the fault " + id + " was left out, because its call is gone; " + env.Prefix + "SITES=all tries today's calls"
		}
		resolved = resolved.With(trial)
	}
	return resolved, ""
}

// Conditions implements [run.Experiment].
func (r *Run) Conditions() run.Conditions {
	return run.Conditions{IsCold: r.Phase == run.StartUpPhase, WatchesCalls: true, OnlySurveys: len(r.Faults) == 0, FaultsEnd: r.FaultsEnd}
}

// Arm implements [run.Experiment].
func (r *Run) Arm(stage run.Stage) (run.Armed, error) {
	if stage.Phase != r.Phase {
		return run.Armed{}, nil
	}
	rules, faults := stage.Rules.ForPrograms(), slices.Clone(r.Faults)
	if r.Phase == run.StartUpPhase { // there are no clients yet that could overtake a call or hang up
		rules = rules.Without(fault.Pause, fault.HoldCall, fault.HangUp)
		for i := range faults {
			faults[i] = run.InStartUp(faults[i])
		}
	}
	return run.Armed{Faults: faults, Survey: stage.Injector.Survey(rules, stage.Reliable, faults)}, nil
}

// observation is what the search learns from a run.
type observation struct {
	HasSites bool

	// These fields are for a run with faults that has passed.
	LastFault fault.Outcome `json:",omitempty"`
	Revealed  []fault.Trial `json:",omitempty"` // for the sites that were not known
}

// Observe implements [run.Experiment].
func (r *Run) Observe(x *run.Result) any {
	o := &observation{HasSites: x.System.HasSites()}
	if x.Failure != nil || len(r.Faults) == 0 {
		return o
	}
	last := r.Faults[len(r.Faults)-1]
	for _, f := range x.System.Injector.Faults() {
		if f.ID == last.ID || f.ID == run.InStartUp(last).ID {
			o.LastFault = f.Outcome
		}
	}
	if len(r.Faults) == 1 { // no run has a third fault
		o.Revealed, _ = x.System.Survey.Trials(0, r.Known)
	}
	return o
}

// Aim implements [run.Experiment].
func (r *Run) Aim() run.Aim {
	aim := run.Aim{Complexity: len(r.Faults), Step: r.Step, Suspect: r.Suspect}
	if r.Phase == run.StartUpPhase { // the story has a start from empty disks too
		aim.Complexity++
	}
	if len(r.Faults) > 0 {
		aim.Fault = r.Faults[len(r.Faults)-1].Kind
	}
	return aim
}
