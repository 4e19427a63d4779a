package engine

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/cputime"
	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/draws"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/findings"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/shared"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Run implements scenario.Run.
func Run(t *testing.T, opt faultline.Options, setup func(w *faultline.World, s *Scenario)) {
	t.Helper()
	if opt.QuietFor != 0 && opt.QuietFor < time.Second {
		t.Fatalf("scenario: Options.QuietFor is %v; a scenario needs at least a second for background work", opt.QuietFor)
	}
	opt.QuietFor = cmp.Or(opt.QuietFor, defaultSettle)
	opt.Duration = max(opt.Duration, opt.QuietFor+time.Second)
	opt.ShrinkBudget = cmp.Or(opt.ShrinkBudget, shrinkBudget)
	opt.KeepGoing = true
	m := &model{settle: opt.QuietFor, leastFaults: opt.Duration - opt.QuietFor, mostEvents: cmp.Or(opt.MaxEvents/10, eventsToConfirm)}
	m.referenceWork = map[string]sharedWork{}
	store := shared.New(state.ValueTypes()...)
	r := &runner{opt: opt, setup: setup, model: m, store: store, confirmed: sharedWork{}, progress: progressOf(t)}
	faultline.RunKind(t, opt, &findings.Kind{Engine: r}, r.build)
}

// shrinkBudget is the default for each finding. Most findings have only one fault to begin with.
const shrinkBudget = 10 * time.Second

// runner gives each run of a test its client, and makes the reference runs that the judges need.
type runner struct {
	opt   faultline.Options
	setup func(*faultline.World, *Scenario)
	model *model

	execute       run.Executor
	deadline      time.Time
	store         *shared.Store
	confirmed     sharedWork // of the full waits, by the failures that they have not ended
	progress      *progress
	releases      []*oldRelease   // of the scenario and of its pins
	observedWork  time.Duration   // of all reference runs so far
	referenceRace *kernel.Failure // see run.References.DataRace
	hasLearned    bool
	controls      controls
	broken        *run.Result // a reference run that has hung or has a wrong setup; it stands for all later runs

	// These fields are about the current run.
	variation *variation    // nil unless it is a reference run
	play      func(*client) // of a reference run
	accepted  []string      // see run.Config.Excused
	upgrade   *upgrade      // nil unless the schedule has one
	player    *player
	mode
	isDone bool // the client has finished

	suspicions   []string // see run.References.Suspicions
	skipsRestart bool     // see run.Config.SkipsRestart
}

// variation tells one reference run from another.
type variation struct {
	from       *previous.Release // nil for the working tree
	number     int
	isShifted  bool      // it starts at another time, from empty disks, and with other IDs and ports
	start      time.Time // replaces that time, unless it is zero
	isCold     bool      // it starts from empty disks
	isRecorded bool
	surveys    bool
	stalls     []kernel.Choice
	arrange    func(*system) // ends the setup; may be nil
}

func (v variation) seed() uint64 { return uint64(v.number) + 1 }

// shift changes each part of a time, from the second to the day.
const shift = 49*time.Hour + 7*time.Minute + 13*time.Second

// shiftWithinDay is longer than nearly all runs.
const shiftWithinDay = 3*time.Hour + 7*time.Minute + 13*time.Second

// Strategy implements [findings.Engine].
func (r *runner) Strategy(baseSeed uint64) search.Trials {
	return &strategy{model: r.model, baseSeed: baseSeed}
}

// Wrap implements [findings.Engine].
func (r *runner) Wrap(execute run.Executor) run.Executor {
	r.execute = execute
	return func(c run.Config, deadline time.Time) *run.Result {
		r.deadline, r.suspicions = deadline, nil
		startCPU := r.start()
		x := r.dispatch(c)
		r.model.nameTrial(x)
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
	used := cputime.Used()
	if err := r.obtainModel(); err != nil {
		r.broken = &run.Result{SetupErr: err}
	}
	r.hasLearned = true
	return cputime.Used() - used
}

// dispatch makes a run that the sweep asks for.
func (r *runner) dispatch(c run.Config) *run.Result {
	name, isNamed := strings.CutPrefix(c.Sites.Name(), trialPhase)
	switch {
	case r.broken != nil || r.model.failure != nil: // the run reports that
	case c.Replay == nil && isNamed:
		return r.checkTrial(c, name)
	case isTrial(c.Replay) && !isUpgrade(c.Replay):
		c.Replay = r.model.withTodaysSteps(c.Replay)
		a, ok := r.model.attemptIn(c.Replay)
		if !ok {
			return &run.Result{SetupErr: errChangedStep}
		}
		if a.kind.place != nil {
			a.kind.place(r, a.trial)
		}
	}
	return r.check(c)
}

// checkTrial makes the run of a trial with a name such as "1f0c22ab.7".
func (r *runner) checkTrial(c run.Config, name string) *run.Result {
	id, number, _ := strings.Cut(name, ".")
	i := slices.IndexFunc(r.model.trials, func(t *trial) bool { return t.id() == id })
	if i < 0 {
		err := fmt.Errorf("scenario: the steps of the run %s%s have changed; run the test without a seed", trialPhase, name)
		return &run.Result{SetupErr: err}
	}
	t := r.model.trials[i]
	n, _ := strconv.Atoi(number) // artifact.ParseRun has checked it
	runs, listed := r.runsUpTo(t, n)
	named := plannedRun{schedule: &fault.Schedule{Seed: variation{}.seed()}}
	if len(runs) > 0 {
		named = runs[min(n, len(runs)-1)] // a fix can remove places
	}
	c.Replay, c.Sites = named.schedule, &run.AtSites{Phase: c.Sites.Phase, Step: cmp.Or(named.step, t.name), Suspect: named.suspect}
	check := t.kind.check
	if check == nil {
		check = (*runner).check
	}
	x := check(r, c)
	if serial, ok := r.failedOrder(t); ok { // The story of that order needs no race.
		c.Replay, c.Sites.Suspect = serial.schedule, ""
		x = check(r, c)
	}
	if listed != nil && x.References.SharedWork != nil {
		maps.Copy(x.References.SharedWork, listed.work)
		x.Scenario.Overtakings = listed.overtakings
	}
	return x
}

func (r *runner) run(c run.Config) *run.Result {
	u, err := r.upgradeIn(c.Replay)
	if err != nil {
		r.player = nil
		return &run.Result{SetupErr: err}
	}
	if r.upgrade = u; u != nil {
		c.From = u.from.Release
	}
	if !r.opt.NoCryptoSeed { // a reference run may have drawn from it
		draws.Reseed(c.Seed)
	}
	r.player, r.isDone, r.accepted = nil, false, c.Excused
	r.skipsRestart = c.SkipsRestart
	x := r.execute(c, r.deadline)
	r.addWork(c, x)
	if p := r.player; x.System != nil && p != nil {
		x.System.Evidence.Exchanges = func() []artifact.Exchange { return findings.Exchanges(p.exchanges()) }
	}
	return x
}

// observe makes a reference run, which ends when the client is done. It has no fault.
func (r *runner) observe(v variation, play func(*client)) *run.Result {
	if r.broken != nil {
		return r.broken
	}
	c := run.Config{Seed: v.seed(), Replay: &fault.Schedule{Seed: v.seed(), Choices: v.stalls}, Silent: true, ListsVisits: v.surveys}
	c.From = v.from
	if v.isShifted || v.isCold {
		c.Replay.Choices = []kernel.Choice{coldStart}
	}
	if v.isRecorded {
		c.Level, c.Contents = kernel.LevelFull, v.surveys
	}
	r.variation, r.play = &v, play
	x := r.run(c)
	r.observedWork += x.Work()
	r.variation, r.play = nil, nil
	if !r.hasLearned {
		r.progress.addRun()
	}
	switch {
	case x.System == nil || x.SetupErr != nil:
		r.broken = x
	case r.isDone && x.Failure != nil && x.Failure.Kind == kernel.KindMisuse:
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

// describeFailure returns "" for a run that has passed.
func describeFailure(x *run.Result) string {
	switch {
	case x.SetupErr != nil:
		return x.SetupErr.Error()
	case x.Failure != nil:
		return failure.Headline(x.Failure) + "\n" + x.Failure.Message
	}
	return ""
}

// build fills the world of one run.
func (r *runner) build(w *faultline.World, parts *world.World) {
	m := r.model
	c := &player{client: &client{Scenario: new(Scenario), model: m, system: &system{World: parts}}}
	play := r.prepare(c)
	r.setup(w, c.Scenario)
	if err := cmp.Or(c.finish(), m.adopt(c.Scenario)); err != nil {
		parts.Sim.Misuse(err)
		return
	}
	c.transcribe(parts.Sim)
	if !parts.Plan.HasRules() {
		setDefaultFaults(w, c.system)
	}
	if err := addFakes(w, parts, c.fakes); err != nil {
		parts.Sim.Misuse(fmt.Errorf("scenario: cannot install the certificate of the fakes: %w", err))
	}
	if r.variation != nil {
		r.variation.apply(parts)
	}
	if !r.hasLearned {
		m.rules, m.hasChecks, m.hasSequences = parts.Plan.Rules(), parts.Checks.Any(), parts.Services.CanSkipIDs()
	}
	r.arrangeStart(c)
	c.system.skipsRestart = r.skipsRestart
	c.spec = new(m.spec)
	c.spec.Accepted, c.mode = r.accepted, r.mode
	w.GoClient(customerNode, func(history *faultline.Client) {
		if history.Node().Boot() > 1 {
			message := "a fault has restarted the node " + customerNode + "; aim faults at the servers"
			c.report(&judge.Failure{Promise: "the customer stays up", Message: message})
		}
		c.history = history
		time.Sleep(moment) // a server without a probe starts meanwhile
		c.system.begin()
		c.pools = c.system.pools
		for _, s := range c.streams {
			s.begin(c.client)
		}
		inSimulator(func() { m.weight = cmp.Or(m.weight, c.system.weight()) })
		play()
		r.isDone = true
		if c.isOver() || r.variation != nil {
			select {} // the run is ending, and its story should not end with the customer's exit
		}
	})
	if r.variation != nil && parts.Programs.Runtime != nil {
		parts.Programs.Runtime.Known = r.noteDataRace
	}
	parts.Startup.AfterCrash = c.system.probeSessions
	parts.IsBusy = func() bool { return !r.isDone }
	r.player = c
}

// prepare sets the phases of the current run, and returns what its client does.
func (r *runner) prepare(p *player) (play func()) {
	m, plan := r.model, p.system.Plan
	a, isOfTrial := m.attemptIn(plan.Replay)
	if !isOfTrial {
		a.trial = &trial{kind: kinds[0]}
	}
	if r.variation == nil && (a.kind.watchesCalls || r.repeatsFault) {
		p.system.Sim.OnCall(func(kernel.Site) {}) // only connections that are watched from their start announce calls
	}
	switch {
	case r.variation != nil:
		const forever = 10 * 365 * 24 * time.Hour // written checks have no deadline before it
		plan.SetLengths(forever, m.settle)
		return func() { r.playReference(p.client) }
	case r.upgrade != nil && plan.Replay != nil: // a first start has no schedule
		return r.prepareUpgrade(p, r.upgrade)
	case isOfTrial:
		p.system.Sim.ChoicePoint(a.choice().Point).SettleOf(0, a.choice().Of, 1)
		plan.SetLengths(m.phasesOf(a.trial))
	case plan.Sites != nil:
		plan.SetLengths(m.faultPhase()+m.slowJobTime(), m.settle)
	default:
		plan.SetLengths(m.faultPhase(), m.settle)
	}
	return func() { p.play(a) }
}

// apply adapts a world that the setup has filled.
func (v *variation) apply(parts *world.World) {
	if !v.start.IsZero() {
		parts.Sim.SetStart(v.start)
	} else if v.isShifted {
		parts.Sim.SetStart(parts.Sim.Start().Add(shift))
	}
	if v.surveys {
		parts.Machines.Injector.WatchCalls()
	}
}

func (r *runner) playReference(c *client) {
	if r.variation.isShifted {
		c.system.inEvent(func(done func()) {
			c.system.Services.SkipIDs()
			done()
		})
		skipPort()
	}
	r.play(c)
	c.system.endRun()
}

// skipPort gives the client's connections other ports, because a service may store the address of its caller.
func skipPort() {
	if listener, err := net.Listen("tcp", ":0"); err == nil {
		_ = listener.Close() // Nobody has connected.
	}
}

// setDefaultFaults gives a test its faults. Written checks would take any harm of a file error for
// a failure, so such a test must ask for file errors.
func setDefaultFaults(w *faultline.World, s *system) {
	rules := append(fault.Default(), fault.BadHTTPCalls()...)
	if s.triesFileErrors = !s.Checks.Any(); s.triesFileErrors {
		rules = append(rules, fault.Rule{Kind: fault.FileError, Target: fault.Target{Group: "servers"}, Profiles: []string{"EIO"}})
		s.Plan.SparedAtStart = []fault.Kind{fault.FileError}
	}
	w.Faults(rules)
}
