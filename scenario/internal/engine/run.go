package engine

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/mutant"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/draws"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/findings"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/learn"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/plan"
	"github.com/hmdsefi/faultline/scenario/internal/play"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/shared"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/strategy"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
	"github.com/hmdsefi/faultline/scenario/internal/upgrade"
)

// Run implements scenario.Run.
func Run(t *testing.T, opt faultline.Options, setup func(w *faultline.World, s *script.Scenario)) {
	t.Helper()
	if opt.QuietFor != 0 && opt.QuietFor < time.Second {
		t.Fatalf("scenario: Options.QuietFor is %v; a scenario needs at least a second for background work", opt.QuietFor)
	}
	opt.QuietFor = cmp.Or(opt.QuietFor, system.DefaultSettle)
	opt.Duration = max(opt.Duration, opt.QuietFor+time.Second)
	opt.ShrinkBudget = cmp.Or(opt.ShrinkBudget, shrinkBudget)
	opt.KeepGoing = true
	m := model.New(opt.QuietFor, opt.Duration-opt.QuietFor, cmp.Or(opt.MaxEvents/10, system.EventsToConfirm))
	store := shared.New(state.ValueTypes()...)
	r := &runner{opt: opt, setup: setup, model: m, store: store, confirmed: model.SharedWork{}, progress: progressOf(t)}
	r.references = reference.NewRunner(m, r, store)
	r.planner, r.upgrades = plan.New(m, r.references), upgrade.NewRunner(m, r.references, r)
	r.kinds, r.plans = kindsOf(r.planner, r.upgrades), map[*trial.Trial]*trialPlan{}
	faultline.RunKind(t, opt, &findings.Kind{Engine: r}, r.build)
}

// shrinkBudget is the default for each finding. Most findings have only one fault to begin with.
const shrinkBudget = 10 * time.Second

// runner gives each run of a test its client, and decides which runs a verdict needs.
type runner struct {
	opt   faultline.Options
	setup func(*faultline.World, *script.Scenario)
	model *model.Model

	store      *shared.Store
	references *reference.Runner
	planner    *plan.Planner
	upgrades   *upgrade.Runner
	kinds      []*kind
	catalog    trial.Catalog
	plans      map[*trial.Trial]*trialPlan

	execute       run.Executor
	deadline      time.Time
	confirmed     model.SharedWork // of the full waits, by the failures that they have not ended
	progress      *progress
	referenceRace *kernel.Failure // see run.References.DataRace
	hasLearned    bool
	controls      play.Controls

	// These fields are about the current run.
	variation *reference.Variation // nil unless it is a reference run
	play      func(*client.Client) // of a reference run
	accepted  []string             // see run.Config.Excused
	upgrade   *upgrade.Upgrade     // nil unless the schedule has one
	player    *play.Player
	play.Mode
	isDone bool // the client has finished

	suspicions   []string // see run.References.Suspicions
	skipsRestart bool     // see run.Config.SkipsRestart
}

// Wrap implements [findings.Engine].
func (r *runner) Wrap(execute run.Executor) run.Executor {
	r.execute = execute
	return func(c run.Config, deadline time.Time) *run.Result {
		r.deadline, r.suspicions = deadline, nil
		startCPU := r.start()
		x := r.dispatch(c)
		r.catalog.NameTrial(x)
		r.offerStalls(x)
		x.References.StartCPU, x.References.DataRace = startCPU, r.referenceRace
		x.References.Suspicions = r.suspicions
		return x
	}
}

// start obtains the model before the first run, and returns the CPU time that this has taken.
func (r *runner) start() time.Duration {
	if r.hasLearned {
		return 0
	}
	defer mutant.Prepare()()
	used := cputime.Used()
	if err := r.obtainModel(); err != nil {
		r.references.Broken = &run.Result{SetupErr: err}
	}
	r.hasLearned = true
	return cputime.Used() - used
}

// dispatch makes a run that the sweep asks for.
func (r *runner) dispatch(c run.Config) *run.Result {
	named, isOfTrial := c.Experiment.(*strategy.Run)
	switch {
	case r.references.Broken != nil || r.model.Failure != nil: // the run reports that
	case c.Replay == nil && isOfTrial:
		return r.checkTrial(c, *named)
	case trial.IsIn(c.Replay) && !upgrade.IsIn(c.Replay):
		c.Replay = r.catalog.WithTodaysSteps(c.Replay)
		a, ok := r.catalog.AttemptIn(c.Replay)
		if !ok {
			return &run.Result{SetupErr: trial.ErrChangedStep}
		}
		if k := r.kindOf(a.Trial); k.place != nil {
			k.place(a.Trial)
		}
	}
	return r.Check(c)
}

// checkTrial makes a run of a trial.
func (r *runner) checkTrial(c run.Config, named strategy.Run) *run.Result {
	i := slices.IndexFunc(r.catalog.Trials, func(t *trial.Trial) bool { return t.ID() == named.Trial })
	if i < 0 {
		return &run.Result{SetupErr: fmt.Errorf("scenario: the steps of the run %s have changed; run the test without a seed", named.Name())}
	}
	t := r.catalog.Trials[i]
	runs, listed := r.runsUpTo(t, named.Index)
	planned := trial.Run{Schedule: &fault.Schedule{Seed: reference.UsualSeed}}
	if len(runs) > 0 {
		planned = runs[min(named.Index, len(runs)-1)] // a fix can remove places
	}
	named.Step, named.Suspect = cmp.Or(planned.Step, t.Name), planned.Suspect
	c.Replay, c.Experiment = planned.Schedule, &named
	check := r.kindOf(t).check
	if check == nil {
		check = r.Check
	}
	x := check(c)
	if serial, ok := r.planner.FailedOrder(t, r.lastFailure()); ok { // The story of that order needs no race.
		c.Replay, named.Suspect = serial.Schedule, ""
		x = check(c)
	}
	if listed != nil && x.References.SharedWork != nil {
		maps.Copy(x.References.SharedWork, listed.work)
		x.Scenario.Overtakings = listed.overtakings
	}
	return x
}

// lastFailure returns the failure that a judge has found in the last run, or nil.
func (r *runner) lastFailure() *judge.Failure {
	if r.player == nil {
		return nil
	}
	return r.player.Failure
}

func (r *runner) run(c run.Config) *run.Result {
	u, err := r.upgrades.UpgradeIn(c.Replay)
	if err != nil {
		r.player = nil
		return &run.Result{SetupErr: err}
	}
	r.upgrade = u
	if from := r.oldRelease(); from != nil {
		c.Release = from.Commit
	}
	if !r.opt.NoCryptoSeed { // a reference run may have drawn from it
		draws.Reseed(c.Seed)
	}
	r.player, r.isDone, r.accepted = nil, false, c.Excused
	r.skipsRestart = c.SkipsRestart
	x := r.execute(c, r.deadline)
	r.addWork(c, x)
	if p := r.player; x.System != nil && p != nil {
		x.System.Evidence.Exchanges = func() []artifact.Exchange { return findings.Exchanges(p.Exchanges()) }
	}
	return x
}

// oldRelease returns the release with which the current run begins, or nil for the working tree.
func (r *runner) oldRelease() *previous.Release {
	switch {
	case r.upgrade != nil:
		return r.upgrade.From.Release
	case r.variation != nil:
		return r.variation.From
	}
	return nil
}

// RunReference implements [reference.Simulator].
func (r *runner) RunReference(c run.Config, v *reference.Variation, play func(*client.Client)) *run.Result {
	r.variation, r.play = v, play
	x := r.run(c)
	r.variation, r.play = nil, nil
	if !r.hasLearned {
		r.progress.addRun()
	}
	if x.System != nil && x.SetupErr == nil && r.isDone && x.Failure != nil && x.Failure.Kind == kernel.KindMisuse {
		x.Failure = nil // the client has stopped it
	}
	return x
}

// noteDataRace lets a reference run go on after a data race. Such a run has no replay and no story, so the search should
// meet that race again. The sweep reports the race if the search does not.
func (r *runner) noteDataRace(f *kernel.Failure) (goesOn bool) {
	if !failure.IsDataRace(f) {
		return false
	}
	r.referenceRace = cmp.Or(r.referenceRace, f)
	return true
}

// build fills the world of one run.
func (r *runner) build(w *faultline.World, parts *world.World) {
	m := r.model
	c := &play.Player{Client: client.New(m, system.New(parts, r.oldRelease()))}
	act := r.prepare(c)
	r.setup(w, c.Scenario)
	if err := cmp.Or(c.Finish(), m.Adopt(c.Scenario)); err != nil {
		parts.Sim.Misuse(err)
		return
	}
	c.Transcribe(parts.Sim)
	replicas, noReplicas := c.ReplicaSets()
	c.System.Replicas, c.System.Settle = replicas, m.Settle
	offerReplicas(c.System, !parts.Plan.HasRules())
	if !parts.Plan.HasRules() {
		setDefaultFaults(w, c.System)
	}
	if err := script.AddFakes(w, parts, c.Fakes); err != nil {
		parts.Sim.Misuse(fmt.Errorf("scenario: cannot install the certificate of the fakes: %w", err))
	}
	if r.variation != nil {
		r.variation.Apply(parts)
	}
	if !r.hasLearned {
		m.Rules, m.HasChecks, m.HasSequences = parts.Plan.Rules(), parts.Checks.Any(), parts.Services.CanSkipIDs()
		m.HasReplicas, m.NoReplicas = len(replicas) > 0, noReplicas
	}
	r.arrangeStart(c)
	c.System.SkipsRestart = r.skipsRestart
	c.Spec = new(m.Spec)
	c.Spec.Accepted, c.Mode = r.accepted, r.Mode
	w.GoClient(system.CustomerNode, func(history *faultline.Client) {
		if history.Node().Boot() > 1 {
			message := "a fault has restarted the node " + system.CustomerNode + "; aim faults at the servers"
			c.Report(&judge.Failure{Promise: "the customer stays up", Message: message})
		}
		c.Begin(history)
		c.Spec.RestartsInTurn = c.System.RestartsInTurn()
		act()
		r.isDone = true
		if c.IsOver() || r.variation != nil {
			select {} // the run is ending, and its story should not end with the customer's exit
		}
	})
	if r.variation != nil && parts.Programs.Runtime != nil {
		parts.Programs.Runtime.Known = r.noteDataRace
	}
	parts.Startup.AfterCrash = c.System.ProbeSessions
	parts.IsBusy = func() bool { return !r.isDone }
	r.player = c
	if parts.Sim.Err() == nil {
		if err := c.System.Upgrade.EndSetup(); err != nil {
			parts.Sim.Misuse(err)
		}
	}
}

// prepare sets the phases of the current run, and returns what its client does.
func (r *runner) prepare(p *play.Player) (act func()) {
	m, plan := r.model, p.System.Plan
	a, isOfTrial := r.catalog.AttemptIn(plan.Replay)
	if !isOfTrial {
		a.Trial = &trial.Trial{Kind: &r.kinds[0].Kind}
	}
	if r.variation == nil && (a.Kind.WatchesCalls || r.FailsCallAgain()) {
		p.System.Sim.OnCall(func(kernel.Site) {}) // only connections that are watched from their start announce calls
	}
	switch {
	case r.variation != nil:
		const forever = 10 * 365 * 24 * time.Hour // written checks have no deadline before it
		plan.SetLengths(forever, m.Settle)
		return func() { r.playReference(p.Client) }
	case r.upgrade != nil && plan.Replay != nil: // a first start has no schedule
		return r.upgrade.Prepare(p)
	case isOfTrial:
		p.System.Sim.ChoicePoint(a.Choice().Point).SettleOf(0, a.Choice().Of, 1)
		plan.SetLengths(trial.PhasesOf(m, a.Trial))
	case isAroundOutage(plan):
		prepareOutage(m, p.System)
		return func() { p.Play(a, play.SendAroundOutage) }
	case plan.Experiment != nil:
		plan.SetLengths(m.FaultPhase()+m.SlowJobTime(), m.Settle)
	default:
		plan.SetLengths(m.FaultPhase(), m.Settle)
	}
	disturb := r.kindOf(a.Trial).disturb
	return func() { p.Play(a, disturb) }
}

func (r *runner) playReference(c *client.Client) {
	if r.variation.IsShifted {
		c.System.InEvent(func(done func()) {
			c.System.Services.SkipIDs()
			done()
		})
		skipPort()
	}
	r.play(c)
	c.System.EndRun()
}

// skipPort gives the client's connections other ports, because a service may store the address of its caller.
func skipPort() {
	if listener, err := net.Listen("tcp", ":0"); err == nil {
		_ = listener.Close() // Nobody has connected.
	}
}

// setDefaultFaults gives a test its faults. Written checks would take any harm of a file error for
// a failure, so such a test must ask for file errors.
func setDefaultFaults(w *faultline.World, s *system.System) {
	rules := append(fault.Default(), fault.BadHTTPCalls()...)
	if s.TriesFileErrors = !s.Checks.Any(); s.TriesFileErrors {
		rules = append(rules, fault.Rule{Kind: fault.FileError, Target: fault.Target{Group: "servers"}, Profiles: []string{"EIO"}})
		s.Plan.SparedAtStart = []fault.Kind{fault.FileError}
	}
	w.Faults(rules)
}

// arrangeStart ends the setup of each run.
func (r *runner) arrangeStart(p *play.Player) {
	m, s := r.model, p.System
	if !r.hasLearned && s.Upgrade.From == nil {
		m.Starts = learn.Starts(p.Client)
	}
	if s.Plan.Replay == nil { // A seed or a first start has no trial.
		return
	}
	p.Start = play.StartCheck{Controls: &r.controls, Schedule: s.Plan.Replay}
	if r.variation != nil && r.variation.Arrange != nil {
		r.variation.Arrange(s)
	} else if a, ok := r.catalog.AttemptIn(s.Plan.Replay); ok && a.Replicas != nil {
		p.Start.Ends = trial.DelayReplicas(m, s, a.Replicas, r.controls.Current)
	}
}
