package plan

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// ArmStartUp plans the faults of the start-up phase, and returns them. took is how long a start without faults
// takes. chooseCold decides whether the run begins with empty disks; only such a run gets a random crash.
func (p *Plan) ArmStartUp(took time.Duration, chooseCold func() bool) (faults []fault.Fault, err error) {
	rules, from := crashRules(p.rules), p.sim.Stream("start-up")
	isCold := len(rules) > 0 && chooseCold()
	switch {
	case p.Replay != nil:
		faults = slices.DeleteFunc(slices.Clone(p.Replay.Faults), func(f fault.Fault) bool { return !run.IsOfStartUp(f) })
	case p.Experiment != nil:
		faults, err = p.armExperiment(run.StartUpPhase, p.rules.Without(p.SparedAtStart...))
	case isCold && !p.HasNoFaults:
		faults = []fault.Fault{drawCrash(from, rules, took)}
	}
	if err != nil {
		return nil, err
	}
	return faults, p.injector.Arm(faults, fault.Options{Budget: p.Experiment != nil && !p.Unrestricted})
}

// crashRules returns the rules that can crash a node during the start-up phase.
func crashRules(rules fault.Rules) fault.Rules {
	hasTrigger := func(r fault.Rule) bool { return len(r.Whens) > 0 }
	return slices.DeleteFunc(rules.Only(fault.Kill, fault.PowerLoss), hasTrigger)
}

// drawCrash returns a crash from one of the rules. took is how long a start without faults takes.
func drawCrash(draws kernel.Stream, rules fault.Rules, took time.Duration) fault.Fault {
	rule := rules[draws.Between(0, 0, int64(len(rules)-1))]
	crash := fault.Fault{
		Kind:   rule.Kind,
		Target: rule.Target,
		At:     time.Duration(draws.Between(1, 0, int64(took))),
	}
	if n := int64(len(rule.Profiles)); n > 0 {
		crash.Profile = rule.Profiles[draws.Between(2, 0, n-1)]
	}
	return run.InStartUp(crash)
}

// AssumedReady returns the end of the start-up phase from which the options or the replayed schedule count.
func (p *Plan) AssumedReady() time.Duration {
	if p.Replay == nil {
		return 0
	}
	return p.Replay.Ready
}

// Postpone lets the rest of the run count from the end of the start-up phase.
func (p *Plan) Postpone() {
	assumed := p.AssumedReady()
	p.Ready = max(p.Ready, assumed)
	p.shift = p.Ready - assumed
	// Shrinking may have moved the quiet phase, or the end, into the start-up phase.
	by := p.shift + max(0, assumed+time.Millisecond-cmp.Or(p.Quiet, p.End))
	p.End += by
	if p.Quiet > 0 {
		p.Quiet += by
	}
	p.script = p.later(p.script, p.Ready)
	if p.Replay != nil {
		replay := *p.Replay
		replay.Faults = p.later(slices.DeleteFunc(slices.Clone(replay.Faults), run.IsOfStartUp), p.shift)
		replay.Choices = p.LaterOperations(replay.Choices)
		p.Replay = &replay
	}
}

// later returns the faults postponed by a time, and at least until the end of the start-up phase.
func (p *Plan) later(faults []fault.Fault, by time.Duration) []fault.Fault {
	faults = slices.Clone(faults)
	for i := range faults {
		faults[i].At = max(faults[i].At+by, p.Ready)
	}
	return faults
}

// LaterOperations postpones the operations of a replayed schedule along with the end of the start-up phase.
func (p *Plan) LaterOperations(choices []kernel.Choice) []kernel.Choice {
	if p.shift == 0 || p.Replay == nil {
		return choices
	}
	choices = slices.Clone(choices)
	for i, c := range choices {
		if _, is := choice.IsOperation(c); is {
			choices[i].Value += int64(p.shift)
		}
	}
	return choices
}
