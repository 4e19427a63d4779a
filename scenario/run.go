package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/runner/bridge"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/draws"
	"github.com/hmdsefi/faultline/kernel"
)

// Run searches a scenario. setup builds the system as for [faultline.Run], and lists the steps and the reads.
// The faults are [fault.Default], unless the setup calls World.Faults. Written checks work beside the scenario.
//
// Run lists all distinct findings. Each replays, shrinks and pins like any other failure.
//
// Two options have a meaning of their own. QuietFor is how long background work may take after a step, by default
// 10 seconds. Faults strike until six seconds after the steps, or until QuietFor before Duration if that is later.
func Run(t *testing.T, opt faultline.Options, setup func(w *faultline.World, s *Scenario)) {
	t.Helper()
	switch {
	case setup == nil:
		t.Fatal("scenario: the setup is nil; give a function that builds the system and lists the steps")
	case opt.QuietFor != 0 && opt.QuietFor < time.Second:
		t.Fatalf("scenario: Options.QuietFor is %v; a scenario needs at least a second for background work", opt.QuietFor)
	}
	opt.QuietFor = cmp.Or(opt.QuietFor, defaultSettle)
	opt.Duration = max(opt.Duration, opt.QuietFor+time.Second)
	opt.ShrinkBudget = cmp.Or(opt.ShrinkBudget, shrinkBudget)
	opt.KeepGoing = true
	bridge.Run(t, opt, &runner{
		opt:   opt,
		setup: setup,
		model: &model{settle: opt.QuietFor, leastFaults: opt.Duration - opt.QuietFor, references: map[string]*reference{}},
	})
}

// shrinkBudget is the default for each finding. Most findings have only one fault to begin with.
const shrinkBudget = 10 * time.Second

// runner gives each run of a test its customer, and makes the reference runs that the customer needs.
type runner struct {
	opt   faultline.Options
	setup func(*faultline.World, *Scenario)
	model *model

	execute      run.Executor
	deadline     time.Time
	hasLearned   bool
	learningWork time.Duration
	broken       *run.Result // a reference run that has hung or has a wrong setup; it stands for all later runs

	// These fields are about the current run.
	variation *variation      // nil unless it is a reference run
	play      func(*customer) // of a reference run
	customer  *customer
	excused   []string
}

// modelWork names the work of the runs that learn the model.
const modelWork = "model"

// variation tells one reference run from another.
type variation struct {
	number     int
	isShifted  bool // it starts at another time, from empty disks, and with other IDs
	isRecorded bool
	surveys    bool
	stalls     []kernel.Choice
}

func (v variation) seed() uint64 { return uint64(v.number) + 1 }

// shift changes each part of a time, from the second to the day.
const shift = 49*time.Hour + 7*time.Minute + 13*time.Second

// Strategy implements [bridge.Scenario].
func (r *runner) Strategy(baseSeed uint64) search.Races {
	return &races{model: r.model, baseSeed: baseSeed}
}

// Wrap implements [bridge.Scenario].
func (r *runner) Wrap(execute run.Executor) run.Executor {
	r.execute = execute
	return func(c run.Config, deadline time.Time) *run.Result {
		r.deadline = deadline
		if !r.hasLearned {
			if err := r.learn(); err != nil {
				r.broken = &run.Result{SetupErr: err}
			}
			r.hasLearned = true
		}
		name, isNamed := strings.CutPrefix(c.Sites.Name(), racePhase)
		switch {
		case r.broken != nil || r.model.failure != "": // the run reports that
		case c.Replay == nil && isNamed:
			return r.judgeOvertaking(c, name)
		case c.Replay != nil && slices.ContainsFunc(c.Replay.Choices, choice.IsRace):
			p := r.model.raceIn(c.Replay).pair
			if p == nil {
				return &run.Result{SetupErr: errors.New("scenario: the schedule races two steps, and the request or the name of one has changed")}
			}
			r.place(p)
		}
		return r.judge(c)
	}
}

// judgeOvertaking makes the run of an overtaking with a name such as "1f0c22ab.7".
func (r *runner) judgeOvertaking(c run.Config, name string) *run.Result {
	id, number, _ := strings.Cut(name, ".")
	i := slices.IndexFunc(r.model.pairs, func(p *pair) bool { return p.id() == id })
	if i < 0 {
		err := fmt.Errorf("scenario: the steps of the run %s%s have changed; run the test without a seed", racePhase, name)
		return &run.Result{SetupErr: err}
	}
	p := r.model.pairs[i]
	r.survey(p)
	n, _ := strconv.Atoi(number) // artifact.ParseRun has checked it
	named := overtaking{schedule: &fault.Schedule{Seed: variation{}.seed()}}
	if len(p.overtakings) > 0 {
		named = p.overtakings[min(n, len(p.overtakings)-1)] // a fix can remove places
	}
	c.Replay, c.Sites = named.schedule, &run.AtSites{Phase: c.Sites.Phase, Step: p.name, Suspect: named.suspect}
	x := r.judge(c)
	if n == 0 && x.Scenario.SharedWork != nil {
		maps.Copy(x.Scenario.SharedWork, p.work)
		for _, o := range p.overtakings {
			x.Scenario.Overtakings = append(x.Scenario.Overtakings, o.Overtaking)
		}
	}
	return x
}

// judge makes a run of the search, as often as it stops for a reference.
func (r *runner) judge(c run.Config) *run.Result {
	if c.Debugger != nil { // it must see only one run
		r.judge(run.Config{Seed: c.Seed, Replay: c.Replay, Sites: c.Sites, Silent: true})
	}
	for r.broken == nil {
		x := r.run(c)
		switch {
		case x.System == nil || r.customer == nil:
			return x
		case r.customer.lacks == nil:
			x.Scenario = r.customer.result(c.Sites)
			return x
		}
		r.referenceOf(*r.customer.lacks)
	}
	return new(*r.broken)
}

func (r *runner) run(c run.Config) *run.Result {
	if !r.opt.NoCryptoSeed { // a reference run may have drawn from it
		draws.Reseed(c.Seed)
	}
	r.excused = c.Excused
	return r.execute(c, r.deadline)
}

// observe makes a reference run, which ends when the customer is done. It has no fault.
func (r *runner) observe(v variation, play func(*customer)) *run.Result {
	if r.broken != nil {
		return r.broken
	}
	c := run.Config{Seed: v.seed(), Replay: &fault.Schedule{Seed: v.seed(), Choices: v.stalls}, Silent: true, ListsVisits: v.surveys}
	if v.isShifted {
		c.Replay.Choices = []kernel.Choice{{Point: choice.ColdStart, Value: 1}}
	}
	if v.isRecorded {
		c.Level, c.Contents = kernel.LevelFull, v.surveys
	}
	r.variation, r.play = &v, play
	x := r.run(c)
	r.variation, r.play = nil, nil
	if !r.hasLearned {
		r.learningWork += x.Work()
	}
	switch {
	case x.System == nil || x.SetupErr != nil:
		r.broken = x
	case r.customer != nil && r.customer.isDone && x.Failure != nil && x.Failure.Kind == kernel.KindMisuse:
		x.Failure = nil // the customer has stopped it
	}
	return x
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

// Setup implements [bridge.Scenario].
func (r *runner) Setup(public any, parts *world.World) {
	r.customer = nil
	c := &customer{Scenario: new(Scenario), model: r.model, parts: parts, values: values{}, work: sharedWork{modelWork: r.learningWork}}
	c.excused = r.excused
	w := public.(*faultline.World)
	play := r.cast(c)
	r.setup(w, c.Scenario)
	if err := cmp.Or(c.finish(), r.model.adopt(c.Scenario)); err != nil {
		parts.Sim.Misuse(err)
		return
	}
	if !parts.Plan.HasRules() {
		w.Faults(fault.Default())
	}
	if r.variation != nil {
		r.variation.apply(parts)
	}
	r.model.hasChecks, r.model.hasSequences = parts.Checks.Any(), parts.Services.CanSkipIDs()
	w.GoClient(customerNode, func(client *faultline.Client) {
		if client.Node().Boot() > 1 {
			c.fail("the customer stays up", "a fault has restarted the node "+customerNode+"; aim faults at the servers")
		}
		c.client = client
		time.Sleep(moment) // a server without a probe starts meanwhile
		play()
		c.isDone = true
	})
	parts.IsBusy = func() bool { return !c.isDone }
	r.customer = c
}

// cast sets the phases of the current run, and returns what its customer does.
func (r *runner) cast(c *customer) (play func()) {
	plan := c.parts.Plan
	var of race
	if plan.Replay != nil {
		of = r.model.raceIn(plan.Replay)
	}
	switch {
	case r.variation != nil:
		const forever = 10 * 365 * 24 * time.Hour // written checks have no deadline before it
		plan.SetLengths(forever, r.model.settle)
		return func() { r.playReference(c) }
	case of.pair != nil:
		c.parts.Sim.ChoicePoint(choice.Race).SettleOf(0, of.choice().Of, 1)
		plan.SetLengths(r.model.phasesOf(of.pair))
		return func() { c.checkRace(of) }
	}
	plan.SetLengths(r.model.faultPhase(), r.model.settle)
	return c.checkInOrder
}

// apply adapts a world that the setup has filled.
func (v *variation) apply(parts *world.World) {
	if v.isShifted {
		parts.Sim.SetStart(parts.Sim.Start().Add(shift))
	}
	if v.surveys {
		parts.Machines.Injector.WatchCalls()
	}
}

func (r *runner) playReference(c *customer) {
	if r.variation.isShifted {
		c.inEvent(func(done func()) {
			c.parts.Services.SkipIDs()
			done()
		})
	}
	r.play(c)
	c.isDone = true
	c.stop()
}

// adopt takes the scenario of the first run, and checks that later runs have the same.
func (m *model) adopt(s *Scenario) error {
	if m.scenario == nil {
		m.scenario, m.steps = s, slices.Repeat([]stepModel{{pause: 2 * moment}}, len(s.steps))
	}
	if !s.isLike(m.scenario) {
		return errors.New("scenario: the steps or the reads differ between runs; list the same in every run, without random values")
	}
	return nil
}
