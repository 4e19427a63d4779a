package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
)

// Report adds the plan to what a run has left.
func (p *Plan) Report(s *run.System) {
	s.Rules, s.Survey, s.Pilot, s.Cluster = p.rules, p.survey, p.pilot, p.cluster
	if s.Workload = p.Workload; p.Workload != nil {
		s.Tally.LastingCalls = p.Workload.LastingCalls
	}
	s.Tally.ServiceRules = p.services.Rules(p.rules)
	s.Tally.Intensities = p.intensities
	s.Tally.FaultPhase = p.faultPhase()
	s.Tally.Unused = p.unused()
}

// RunName returns the value of FAULTLINE_SEED that makes this run.
func (p *Plan) RunName() string {
	if p.Experiment != nil {
		return artifact.Run{Seed: p.sim.Seed(), Experiment: p.Experiment.Name()}.String()
	}
	return artifact.Run{Seed: p.sim.Seed(), Branches: p.Branches}.String()
}

// Schedule returns everything random that has happened in a run with these choices.
func (p *Plan) Schedule(choices []kernel.Choice) *fault.Schedule {
	return &fault.Schedule{
		Seed:     p.sim.Seed(),
		Ready:    p.Ready,
		Branches: p.Branches,
		Duration: p.End,
		Quiet:    p.Quiet,
		Revision: fault.Revision,
		Shrunk:   p.Replay != nil && p.Replay.Shrunk,
		Faults:   p.injector.Faults(),
		Choices:  choices,
	}
}

// faultPhase returns when faults are on. It is zero in a world without faults.
func (p *Plan) faultPhase() fault.Span {
	if len(p.rules)+len(p.script) == 0 {
		return fault.Span{}
	}
	return fault.Span{Min: p.Ready, Max: cmp.Or(p.Quiet, p.End)}
}

// unused names the spare nodes and the versions of the setup that no fault of the test can bring
// into play. [fault.Default] has none that would.
func (p *Plan) unused() []string {
	var out []string
	for _, n := range p.machines.Spares() {
		if n.Boot() == 0 && !p.hasFault(fault.Join, "") {
			out = append(out, fmt.Sprintf("the spare node %s never started; add a rule for fault.Join that targets the group \"spares\"", n.Name()))
		}
	}
	for _, name := range p.injector.Versions() {
		if !p.hasFault(fault.Upgrade, name) {
			out = append(out, fmt.Sprintf("the version %q never ran; add a rule for fault.Upgrade that has it among its Profiles", name))
		}
	}
	return out
}

// hasFault reports whether a rule or the script has faults of a kind, with a profile if one is given.
func (p *Plan) hasFault(kind fault.Kind, profile string) bool {
	return slices.ContainsFunc(p.rules, func(r fault.Rule) bool {
		return r.Kind == kind && (profile == "" || slices.Contains(r.Profiles, profile))
	}) || slices.ContainsFunc(p.script, func(f fault.Fault) bool {
		return f.Kind == kind && (profile == "" || f.Profile == profile)
	})
}
