// Package plan decides which faults a run has, and when its phases begin. The faults come from the seed, from a
// replayed schedule, or from the experiment of a systematic search.
package plan

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/kernel"
)

// Phases says when the phases of a run end. The times move when the start-up phase is over.
type Phases struct {
	Ready      time.Duration // end of the start-up phase; 0 if there is none
	Quiet      time.Duration // beginning of the quiet phase; 0 if there is none
	End        time.Duration
	StartingUp bool // the run has a start-up phase, which is not over
	IsDefault  bool // the test has not chosen the lengths
}

// FaultsAreOn reports whether a time lies between the start-up phase and the quiet phase.
func (p *Phases) FaultsAreOn(now kernel.Time) bool {
	return !p.StartingUp && (p.Quiet == 0 || now < kernel.Time(p.Quiet))
}

// ExtendQuiet makes the run longer if its quiet phase is shorter than length. The faults keep their time.
func (p *Phases) ExtendQuiet(length time.Duration) {
	if p.Quiet > 0 && length <= kernel.MaxTime.Sub(0)-p.Quiet {
		p.End = max(p.End, p.Quiet+length)
	}
}

// Source says where the faults of a run come from. [run.Config] documents the fields.
type Source struct {
	Replay       *fault.Schedule
	FaultsOnly   bool
	Scripted     []string
	Experiment   run.Experiment // nil in a replay
	Conditions   run.Conditions // of that experiment
	Reseed       kernel.Redraw
	Branches     []kernel.Branch
	Unrestricted bool // random faults have no budget
	HasNoFaults  bool // no fault is drawn, and those of the test's script do not happen
	IsSmall      bool // see [run.IsSmall]
}

// Plan holds the faults and the phases of a run.
type Plan struct {
	// SparedAtStart has kinds of faults that the search does not try while the system starts.
	SparedAtStart []fault.Kind
	// Allowances, unless it is nil, says how a search may take servers away. Otherwise the rules say that.
	Allowances func() []fault.Allowance
	// Kinds divides the servers by their jobs. By default, those that one call of the setup has added are a kind.
	Kinds func() [][]*kernel.Node
	// HasListedOperations is [run.Cluster.HasListedOperations].
	HasListedOperations bool
	// Workload is nil unless the setup has declared one.
	Workload *run.Workload
	// HasOwnLengths says that [Plan.SetOwnLengths] was called.
	HasOwnLengths bool
	// IsShortened says that the experiment has made the run shorter than the test's own runs.
	IsShortened bool

	Phases
	Source

	sim      *kernel.Sim
	injector *fault.Injector
	machines *machines.Set
	programs *programs.Set
	services *services.Set

	rules       fault.Rules
	hasRules    bool
	written     []fault.Fault // the test's script
	script      []fault.Fault // as it happens in this run
	scriptIDs   []string      // see ScriptIDs
	intensities []fault.Intensity
	survey      *fault.Survey // nil unless the experiment has made one
	pilot       run.Pilot     // likewise
	shift       time.Duration // how much later start-up has ended than the options or the schedule assume
	leftOut     time.Duration // is [run.Cluster.LeftOut]
}

// New returns a plan without rules and without a script. A replayed schedule overrides the phases.
func New(phases Phases, source Source, m *machines.Set, p *programs.Set, s *services.Set) *Plan {
	if replay := source.Replay; replay != nil {
		phases.Quiet = replay.Quiet
		if replay.Duration > 0 {
			phases.End = replay.Duration
		}
	}
	plan := &Plan{Phases: phases, Source: source, sim: m.Sim, injector: m.Injector, machines: m, programs: p, services: s}
	plan.Kinds = m.Pools
	plan.resize()
	return plan
}

// AddRules adds rules for random faults.
func (p *Plan) AddRules(rules fault.Rules) {
	if !p.hasRules {
		p.rules = nil // they were the default
	}
	p.rules, p.hasRules = append(p.rules, rules...), true
}

// SetDefaultRules sets the rules of a setup that chooses none, before or after this call.
func (p *Plan) SetDefaultRules(rules fault.Rules) {
	if !p.hasRules {
		p.rules = rules
	}
}

// HasRules reports whether the setup has chosen its rules, even if it has chosen none.
func (p *Plan) HasRules() bool { return p.hasRules }

// Rules returns the rules for random faults.
func (p *Plan) Rules() fault.Rules { return p.rules }

// SetLengths sets how long the fault phase and the quiet phase last, also in a replay. Call it before the setup.
// A replay keeps a longer fault phase, because its faults may need it.
func (p *Plan) SetLengths(faults, quiet time.Duration) {
	p.Quiet = p.AssumedReady() + faults
	if p.Replay != nil {
		p.Quiet = max(p.Quiet, p.Replay.Quiet)
	}
	p.End = p.Quiet + quiet
}

// SetOwnLengths replaces the lengths that the test's options have. A replay keeps its lengths, and an experiment
// still resizes the fault phase.
func (p *Plan) SetOwnLengths(faults, quiet time.Duration) {
	if p.HasOwnLengths = true; p.Replay == nil {
		p.Quiet, p.End = faults, faults+quiet
		p.resize()
	}
}

// AddScript adds faults that happen in every run.
func (p *Plan) AddScript(faults []fault.Fault) {
	if p.written = append(p.written, faults...); !p.HasNoFaults {
		p.script = append(p.script, faults...)
	}
}

// Script returns the faults that the test has scripted, also in a run that leaves them out.
func (p *Plan) Script() []fault.Fault { return p.written }

// DrawsCore reports whether a workload decides by itself which servers stay outside of the core. Otherwise only the faults of the
// schedule or of the experiment keep servers out.
func (p *Plan) DrawsCore() bool {
	return p.Replay == nil && (p.Experiment == nil || p.Conditions.DrawsCore)
}

// Arm plans the faults that follow the start-up phase. Everything it draws is fixed by the seed.
func (p *Plan) Arm() error {
	p.rules, p.StartingUp = p.completeRules(), false
	for _, job := range p.programs.Jobs() {
		p.injector.Finished(job.Node)
	}
	faults, script := []fault.Fault(nil), p.graceful(p.script)
	var err error
	switch {
	case p.HasNoFaults:
		p.adaptRules()
	case p.Experiment != nil:
		p.adaptRules()
		faults, err = p.armExperiment(run.WorkPhase, p.rules)
	case p.Replay == nil:
		faults, p.intensities, err = p.draw(p.sim.Stream("plan"))
		if err == nil && !p.IsSmall {
			faults = p.addLongOutage(faults)
		}
	case p.Reseed.Salt != 0:
		faults, script, err = p.drawAnew()
	case len(p.Scripted) > 0:
		faults = p.unscripted()
	default:
		faults, script = p.Replay.Faults, nil
	}
	if err != nil {
		return err
	}
	budget := (p.Replay == nil || p.Reseed.Salt != 0 || p.FaultsOnly) && !p.Unrestricted && !p.Conditions.HasOwnBudget
	return p.arm(faults, fault.Options{Quiet: p.Quiet, End: p.End, Script: script, Budget: budget, SparesStopped: p.Conditions.SparesStopped})
}

// completeRules returns the test's rules with those that its workload and its services add.
func (p *Plan) completeRules() fault.Rules {
	rules := p.rules
	if p.Workload != nil {
		rules = slices.Concat(rules, p.Workload.Rules())
	}
	return slices.Concat(rules, p.services.Rules(rules))
}

// draw draws random faults from the world's rules.
func (p *Plan) draw(from kernel.Stream) ([]fault.Fault, []fault.Intensity, error) {
	phase := p.End
	if p.Quiet > 0 {
		phase = p.Quiet
	}
	p.adaptRules()
	rules := p.rules
	if p.Workload != nil {
		rules = rules.AtPace(p.Workload.Takeover)
	}
	faults, intensities, err := fault.Plan(from, rules, phase-p.Ready, p.injector.Known())
	hasRequests := p.programs.Any() && len(p.machines.All()) > 1 // that the faults can aim at
	if hasRequests && !p.IsSmall {
		faults = fault.Thin(from, p.rules, faults)
	}
	return p.later(faults, p.Ready), intensities, err
}

// adaptRules turns on the rules for ordinary Go programs, if the run has any.
func (p *Plan) adaptRules() {
	if p.programs.Any() {
		p.rules = p.rules.ForPrograms()
	}
}

// addLongOutage may add an outage of minutes to the faults of a seed. The run then grows to fit it.
func (p *Plan) addLongOutage(faults []fault.Fault) []fault.Fault {
	phase := fault.Span{Min: p.Ready, Max: cmp.Or(p.Quiet, p.End)}
	faults, growth := fault.AddLongOutage(p.sim.Stream("plan"), p.rules, faults, phase, p.injector.Known())
	if p.End += growth; p.Quiet > 0 {
		p.Quiet += growth
	}
	return faults
}

// drawAnew returns the given faults up to the moment from which on the run is
// another, as a script, and those that are drawn anew after it.
func (p *Plan) drawAnew() (drawn, script []fault.Fault, err error) {
	at := p.Reseed.At.Sub(0)
	planned, _, err := p.draw(p.sim.Stream("plan").Derive(strconv.FormatUint(p.Reseed.Salt, 10)))
	for _, f := range planned {
		if f.At >= at {
			f.ID = "anew/" + f.ID
			drawn = append(drawn, f)
		}
	}
	for _, f := range p.Replay.Faults {
		if f.At < at {
			script = append(script, f)
		}
	}
	return drawn, script, err
}

// graceful returns a script whose upgrades stop ordinary Go programs with SIGTERM. Schedules say
// so themselves: an upgrade without a grace period kills at once.
func (p *Plan) graceful(script []fault.Fault) []fault.Fault {
	script = slices.Clone(script)
	for i, f := range script {
		if f.Kind == fault.Upgrade && f.Grace == 0 && p.programs.Any() {
			script[i].Grace = fault.DefaultGrace
		}
	}
	return script
}

// IsScripted reports whether the test's script has a kind of fault.
func (p *Plan) IsScripted(kind fault.Kind) bool {
	return slices.ContainsFunc(p.written, func(f fault.Fault) bool { return f.Kind == kind })
}
