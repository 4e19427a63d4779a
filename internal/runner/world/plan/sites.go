package plan

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// NeedsCalls reports whether programs have to announce their calls.
func (p *Plan) NeedsCalls() bool {
	faults := p.script
	if p.Replay != nil {
		faults = p.Replay.Faults
	}
	hasSite := func(t fault.Trigger) bool { return t.Site != "" }
	inFault := slices.ContainsFunc(faults, func(f fault.Fault) bool { return hasSite(f.When) })
	inRule := slices.ContainsFunc(p.rules, func(r fault.Rule) bool { return slices.ContainsFunc(r.Whens, hasSite) })
	return inFault || inRule || p.Sites != nil
}

// OnlySurveys reports whether the run lists the call sites, without a fault at any.
func (p *Plan) OnlySurveys() bool { return p.Sites != nil && len(p.Sites.Faults) == 0 }

// Survey returns the survey of the run, or nil.
func (p *Plan) Survey() *fault.Survey { return p.survey }

// EndSurvey leaves later calls out of the survey, if there is one.
func (p *Plan) EndSurvey() { p.survey.End() }

// enterPhase returns the faults of a phase in a run of the search of call sites. It surveys the phase that is searched.
func (p *Plan) enterPhase(phase run.Phase) []fault.Fault {
	if p.Sites.Phase != phase {
		p.survey.End()
		return nil
	}
	rules, faults := p.rules.ForPrograms(), slices.Clone(p.Sites.Faults)
	if phase == run.StartUpPhase { // there are no clients yet that could overtake a call or hang up
		rules = rules.Without(fault.Pause, fault.HoldCall, fault.HangUp).Without(p.SparedAtStart...)
		for i := range faults {
			faults[i] = InStartUp(faults[i])
		}
	}
	p.survey = p.injector.Survey(rules, p.services.Reliable(), faults)
	return faults
}
