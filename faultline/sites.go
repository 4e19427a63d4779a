package faultline

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
)

// watchCalls makes programs announce their calls, if the run needs that. It comes before the programs start, so that
// a call has the same site however late its fault is armed.
func (w *World) watchCalls() {
	if w.programs.files == nil || w.test != nil {
		return
	}
	faults := w.script
	if w.replay != nil {
		faults = w.replay.Faults
	}
	hasSite := func(t fault.Trigger) bool { return t.Site != "" }
	inFault := slices.ContainsFunc(faults, func(f fault.Fault) bool { return hasSite(f.When) })
	inRule := slices.ContainsFunc(w.rules, func(r fault.Rule) bool { return slices.ContainsFunc(r.Whens, hasSite) })
	if inFault || inRule || w.atSites != nil {
		w.injector.WatchCalls()
	}
	if w.opt.Leaks == FailOnLeaks || w.atSites != nil && len(w.atSites.Faults) == 0 {
		w.sim.OnCall(w.noteDial)
	}
}

// enterPhase returns the faults of a phase in a run of the search of call sites. It surveys the phase that is searched.
func (w *World) enterPhase(phase run.Phase) []fault.Fault {
	if w.atSites.Phase != phase {
		w.survey.End()
		return nil
	}
	rules, faults := w.rules.ForPrograms(), slices.Clone(w.atSites.Faults)
	if phase == run.StartUpPhase { // there are no clients yet that could overtake a call or hang up
		rules = rules.Without(fault.Pause, fault.HoldCall, fault.HangUp)
		for i := range faults {
			faults[i].ID += "/" + startup.CrashID
		}
	}
	w.survey = w.injector.Survey(rules, w.reliableServices(), faults)
	return faults
}
