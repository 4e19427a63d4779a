package plan

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
)

// NeedsCalls reports whether programs have to announce their calls.
func (p *Plan) NeedsCalls() bool {
	faults := p.script
	if p.Replay != nil {
		faults = p.Replay.Faults
	}
	hasSite := func(t fault.Trigger) bool { return t.Site != "" }
	inFault := slices.ContainsFunc(faults, func(f fault.Fault) bool { return hasSite(f.When) })
	inRule := slices.ContainsFunc(p.rules, func(r fault.Rule) bool {
		isLong := fault.Rules{r}.HasLongOutages() // few seeds draw such a fault, see [Plan.MayDrawHang]
		return !isLong && slices.ContainsFunc(r.Whens, hasSite)
	})
	return inFault || inRule || p.Conditions.WatchesCalls
}

// MayDrawHang reports whether [Plan.Arm] may draw a long outage that waits for a call.
func (p *Plan) MayDrawHang() bool { return p.rules.Only(fault.HoldCall).HasLongOutages() }

// Survey returns the survey of the run, or nil.
func (p *Plan) Survey() *fault.Survey { return p.survey }

// HasPilot reports whether a [run.Pilot] chooses the faults.
func (p *Plan) HasPilot() bool { return p.pilot != nil }

// EndSurvey leaves later calls out of the survey, if there is one.
func (p *Plan) EndSurvey() { p.survey.End() }

// armExperiment returns the faults that the experiment has in a phase.
func (p *Plan) armExperiment(phase run.Phase, rules fault.Rules) ([]fault.Fault, error) {
	p.survey.End()
	stage := run.Stage{Phase: phase, Injector: p.injector, Rules: rules, Reliable: p.services.Reliable(), Workload: p.Workload, Cluster: p.cluster}
	armed, err := p.Experiment.Arm(stage)
	for _, replicas := range p.Kinds() {
		armed.Survey.TreatAsEqual(replicas)
	}
	p.survey, p.pilot = cmp.Or(armed.Survey, p.survey), armed.Pilot
	return armed.Faults, err
}

// resize gives the fault phase the length that the experiment asks for. The quiet phase keeps its length.
func (p *Plan) resize() {
	if length := p.Conditions.FaultPhase; length > 0 && p.Quiet > 0 {
		p.IsShortened = length < p.Quiet
		p.Quiet, p.End = length, p.End+length-p.Quiet
	}
}

// EndWithVerdict cuts off the time that cannot change the verdict on an experiment. Call it before [Plan.Arm], and only if
// the checks wait for the system by themselves.
func (p *Plan) EndWithVerdict() {
	if p.Experiment == nil || p.Workload == nil || !p.HasOwnLengths || p.Conditions.OnlySurveys || len(p.script) > 0 {
		return
	}
	if end := p.Conditions.FaultsEnd; end > 0 {
		takeover := p.End - p.Quiet
		p.Quiet = min(p.Quiet, max(end, p.Ready)+takeover)
	}
	if p.Conditions.EndsHalfway {
		p.leftOut = (p.Quiet - p.Ready - p.Workload.FirstWrite) / 2
		p.Quiet -= p.leftOut
	}
	p.End = p.Quiet + time.Millisecond
}

// cluster returns what a search needs to know to take servers away.
func (p *Plan) cluster() run.Cluster {
	c := run.Cluster{
		Ready:        p.Ready,
		Quiet:        cmp.Or(p.Quiet, p.End) + p.leftOut,
		LeftOut:      p.leftOut,
		CanResize:    p.Quiet > 0 && len(p.script) == 0,
		Unrestricted: p.Unrestricted,
		Kinds:        p.machines.ByTraffic(p.Kinds()),

		HasOwnLengths:       p.HasOwnLengths,
		HasListedOperations: p.HasListedOperations,
	}
	switch {
	case c.Quiet-c.Ready < time.Millisecond: // the shortest outage
	case p.Allowances != nil:
		c.Allowed = p.Allowances()
	case p.StartingUp:
		c.Allowed = p.withoutJobs(p.injector.Allowances(p.completeRules()))
	default:
		c.Allowed = p.injector.Allowances(p.rules)
	}
	if w := p.Workload; w != nil {
		c.Writes, c.ShardTakeover, c.ClientPause = w.Writes, w.ShardTakeover, w.ClientPause
		c.MayStall, c.Needed = w.MayStall, w.Needed()
		if len(c.Allowed) > 0 {
			c.Allowed = append(c.Allowed, w.CoreAllowances()...)
		}
	}
	return c
}

// withoutJobs leaves out the victims that will have finished when the system is ready.
func (p *Plan) withoutJobs(allowed []fault.Allowance) []fault.Allowance {
	isJob := func(name string) bool {
		return slices.ContainsFunc(p.programs.Jobs(), func(job *machines.Machine) bool { return job.Name() == name })
	}
	for i, a := range allowed {
		allowed[i].Victims = slices.DeleteFunc(a.Victims, isJob)
	}
	return allowed
}
