// Package world makes one run. It assembles the parts of a world, lets a setup fill them, takes them through the
// phases of the run, and collects the result. Each part is a package below this one, and owns its state.
package world

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/origin"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/stops"
	"github.com/hmdsefi/faultline/internal/runner/world/checks"
	"github.com/hmdsefi/faultline/internal/runner/world/clients"
	"github.com/hmdsefi/faultline/internal/runner/world/draws"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/plan"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
	"github.com/hmdsefi/faultline/internal/runner/world/startup"
	"github.com/hmdsefi/faultline/internal/runner/world/supervisor"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simnet"
)

// Options are the options of a test that affect one run. faultline.Options documents them, and fills in the defaults.
type Options struct {
	Phases          plan.Phases
	Start           time.Time
	VaryStart       bool
	MaxDelay        time.Duration
	ReadyWithin     time.Duration
	ColdStarts      int
	Unrestricted    bool
	NoCryptoSeed    bool
	AllowGoroutines bool
	FailOnLeaks     bool
	Net             simnet.Config
	Disk            simdisk.Config
	MaxEvents       uint64
	Timeout         time.Duration
}

// Recipe says how to make one run.
type Recipe struct {
	run.Config
	Options Options
	Setup   func(*World)

	// The runs of a test share these fields. They are nil for a single run.
	First     *startup.First
	Baselines Baselines

	// ShowPosition tells a debugger whose event is running. It may be nil.
	ShowPosition func(node string, event uint64)

	isFirstStart         bool
	isBaseline           bool
	wantedOutline        string // of the baseline
	isForSmall           bool   // the baseline serves small seeds
	hasWaitedForBaseline bool   // this run has waited for a baseline
	onFirstProgram       func()
}

// World is the parts of one run. A setup fills them.
type World struct {
	Sim      *kernel.Sim
	Draws    *draws.Setup
	Start    draws.Start
	Machines *machines.Set
	Backoff  *supervisor.Backoff
	Programs *programs.Set
	Services *services.Set
	Plan     *plan.Plan
	Clients  *clients.Set
	Checks   *checks.Set
	Startup  *startup.Phase
	Debugger *stops.Session // nil except in faultline debug

	Descriptions []string // of what the setup has drawn

	// IsBusy keeps the run going beyond its end, while a check is at work. It may be nil.
	IsBusy func() bool

	failStops []func(n *kernel.Node, message string) bool
	maxEvents uint64 // that the test allows a run; 0 if the recipe has a limit of its own

	stage
}

// Declare tells the runner of the test's workload.
func (w *World) Declare(workload *run.Workload) {
	w.Plan.Workload, w.Programs.HasWorkload, w.Programs.HasServers = workload, true, true
}

// RenewEvents lets the limit on events count from now on. That limit is for a system that never comes to rest, so a stage
// that makes the run longer on purpose calls it for each of its steps.
func (w *World) RenewEvents() {
	if w.maxEvents > 0 {
		w.Sim.SetMaxEvents(max(w.Sim.Event()+w.maxEvents, w.maxEvents)) // the sum may overflow
	}
}

// AddFailStop says which further panics are deliberate, see faultline.World.FailStop.
func (w *World) AddFailStop(isDeliberate func(n *kernel.Node, message string) bool) {
	w.failStops = append(w.failStops, isDeliberate)
	isAny := func(n *kernel.Node, message string) bool {
		return slices.ContainsFunc(w.failStops, func(is func(*kernel.Node, string) bool) bool { return is(n, message) })
	}
	w.Sim.FailStop(isAny)
	w.Programs.FailStop(isAny)
}

// newExecution returns a run with an empty world.
func newExecution(r Recipe) *execution {
	programs.RefuseNesting()
	e := &execution{recipe: r}
	if r.Limit == 0 {
		e.maxEvents = r.Options.MaxEvents
	}
	if r.Replay != nil {
		e.recipe.Experiment = nil
	} else if r.Experiment != nil {
		e.conditions = r.Experiment.Conditions()
		e.recipe.Branches = e.conditions.Branches
	}
	e.stage = stage{baselines: r.Baselines, baseline: new(Baseline), isBaseline: r.isBaseline, wanted: r.wantedOutline}
	cfg := e.kernelConfig()
	var rt *simgo.Runtime
	var err error
	if simgo.Available() {
		rt, err = simgo.New(&cfg)
		e.publishTime(&cfg)
	}
	e.newSim(cfg)
	e.Start = draws.NewStart(e.Sim, r.Options.Start, r.Options.VaryStart, r.Replay != nil)
	if err != nil {
		e.Sim.Misuse(err)
	}
	e.assemble(rt, cfg.Branches)
	if r.Origins != nil {
		r.Origins.Sim = e.Sim
	}
	return e
}

func (e *execution) kernelConfig() kernel.Config {
	r := &e.recipe
	cfg := kernel.Config{
		Seed:      r.Seed,
		Level:     r.Level,
		MaxEvents: cmp.Or(r.Limit, r.Options.MaxEvents),
		Progress:  &e.progress,
		Redraw:    r.Reseed,
		Branches:  r.Branches,
	}
	if r.Replay != nil {
		cfg.Branches = r.Replay.Branches
		if !r.FaultsOnly {
			cfg.Replay = append([]kernel.Choice{}, r.Replay.Choices...)
		}
	}
	if r.Measure {
		began := time.Now()
		cfg.Stopwatch = func() int64 { return int64(time.Since(began)) }
	}
	if r.IdleHooks {
		cfg.Wrote, cfg.Planned = func() {}, func(kernel.Time) {}
	}
	if r.Census {
		e.census = newCensus()
		cfg.Planned = e.census.noteScheduled
	}
	if r.Origins != nil {
		*r.Origins = origin.Log{}
		cfg.Wrote, cfg.Planned = r.Origins.Wrote, r.Origins.Planned
	}
	return cfg
}

// newSim makes the simulation, with the hooks that a debugger needs.
func (e *execution) newSim(cfg kernel.Config) {
	if show := e.recipe.ShowPosition; show != nil {
		show("", 0)
		next := cfg.Switch
		cfg.Switch = func(n *kernel.Node) {
			if next != nil {
				next(n)
			}
			name := ""
			if n != nil {
				name = n.Name()
			}
			show(name, e.Sim.Event())
		}
	}
	e.Debugger = e.recipe.Debugger
	e.Debugger.Hook(&cfg)
	e.Sim = kernel.New(cfg)
	e.Debugger.Begin(e.Sim)
}

// assemble makes the parts of the world. Each part knows only parts that come before it.
func (e *execution) assemble(rt *simgo.Runtime, branches []kernel.Branch) {
	r, opt := &e.recipe, e.recipe.Options
	opt.Net.Contents = opt.Net.Contents || r.Contents
	e.Draws = draws.NewSetup(e.Sim)
	e.Machines = machines.New(e.Sim, opt.Net, opt.Disk, r.Replay != nil)
	e.Backoff = supervisor.NewBackoff(e.Sim)
	e.Programs = programs.New(e.Machines, rt, programs.Config{
		ExpectDeadlock: r.Replay != nil && r.Replay.Expect != nil && r.Replay.Expect.Kind == failure.KindDeadlock,
		FailOnLeaks:    opt.FailOnLeaks,
		Backoff:        e.Backoff,
		StepLimit:      opt.Timeout / 2, // before the run would be abandoned
		OnAssertion:    func(line []byte) { e.Checks.NoteAssertion(line) },
		OnFirst:        r.onFirstProgram,
	})
	e.Programs.Configure(r.Config, opt.MaxDelay)
	if from := e.conditions.StallsFrom; from > 0 && rt != nil {
		rt.AimStalls(from)
	}
	e.Services = services.New(e.Sim, &e.activity)
	source := plan.Source{
		Replay:       r.Replay,
		FaultsOnly:   r.FaultsOnly,
		Scripted:     r.Scripted,
		Experiment:   r.Experiment,
		Conditions:   e.conditions,
		Reseed:       r.Reseed,
		Branches:     branches,
		Unrestricted: opt.Unrestricted,
		HasNoFaults:  r.isBaseline || e.conditions.HasNoFaults,
		IsSmall:      run.IsSmall(r.Seed) || r.isForSmall,
	}
	e.Plan = plan.New(opt.Phases, source, e.Machines, e.Programs, e.Services)
	e.Clients = clients.New(e.Sim, e.Programs, e.Plan)
	e.Checks = checks.New(checks.Config{
		Machines: e.Machines,
		Programs: e.Programs,
		Clients:  e.Clients,
		Phases:   &e.Plan.Phases,
		Debugger: r.Debugger,
		Activity: &e.activity,
	})
	e.Startup = startup.New(startup.Config{
		Machines:   e.Machines,
		Programs:   e.Programs,
		Services:   e.Services,
		Plan:       e.Plan,
		Backoff:    e.Backoff,
		First:      r.First,
		Within:     opt.ReadyWithin,
		ColdStarts: opt.ColdStarts,
	})
}

// AddService adds a machine for the service that open starts.
func (w *World) AddService(name string, open func() (services.Service, error)) *machines.Machine {
	kind, program := machines.Callback, kernel.Factory(machines.Idle)
	if w.Machines.InSetup("AddService") && w.Programs.Enable() {
		w.Startup.Saved(name) // draws within the simulation what open may ask for
		switch s, ok := w.Services.Open(name, open); {
		case ok && s.Main != nil:
			kind, program = machines.Service, w.Programs.Main(s.Main)
		case ok:
			program = s.NewHandler
		}
	}
	return w.Machines.Add(name, kind, program)
}
