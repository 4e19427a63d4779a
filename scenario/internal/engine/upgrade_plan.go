package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// upgrade says what the old release gets. The other steps follow the upgrade, in their order.
type upgrade struct {
	from   *oldRelease
	before []int
	isRead bool // before the first step and after each step

	// In a rolling upgrade, the other steps come while both releases are running.
	rolls bool
	toOld []int // go to an old replica; a step that is also in before is sent twice
}

func (u *upgrade) key() string { return fmt.Sprint("upgrade ", u.before, u.isRead, u.rolls, u.toOld) }

// otherSteps returns the steps that follow the upgrade, for a scenario with so many steps.
func (u *upgrade) otherSteps(count int) []int {
	isDone := func(step int) bool { return slices.Contains(u.before, step) && !slices.Contains(u.toOld, step) }
	return slices.DeleteFunc(judge.FirstSteps(count).Steps(), isDone)
}

// schedule returns the schedule of the upgrade. It has the commit and the steps, so a pin keeps its meaning when
// the repository gets a tag, or the scenario a step.
func (u *upgrade) schedule(s *Scenario) *fault.Schedule {
	choices := []kernel.Choice{{Point: choice.UpgradePrefix + u.from.Commit, Value: 1}}
	addSteps := func(prefix string, steps []int) {
		for _, i := range steps {
			point := prefix + strings.ToValidUTF8(s.steps[i].name, "")
			choices = append(choices, kernel.Choice{Point: point, Of: kernel.KeyOf(s.steps[i].id), Value: 1})
		}
	}
	addSteps(choice.OldStepPrefix, u.before)
	if u.isRead {
		choices = append(choices, kernel.Choice{Point: choice.OldReads, Value: 1})
	}
	if u.rolls {
		choices = append(choices, kernel.Choice{Point: choice.Rolling, Value: 1})
		addSteps(choice.OldReplicaPrefix, u.toOld)
	}
	return &fault.Schedule{Seed: variation{}.seed(), Choices: choices}
}

// isUpgrade reports whether a schedule has any choice of an upgrade. s may be nil.
func isUpgrade(s *fault.Schedule) bool {
	return s != nil && slices.ContainsFunc(s.Choices, choice.OfUpgrade)
}

// upgradeIn returns the upgrade of a schedule. The result is nil if the schedule names no release.
func (r *runner) upgradeIn(s *fault.Schedule) (_ *upgrade, err error) {
	if !isUpgrade(s) || r.model.failure != nil {
		return nil, nil
	}
	u := &upgrade{}
	for _, c := range s.Choices {
		switch commit, isRelease := strings.CutPrefix(c.Point, choice.UpgradePrefix); {
		case isRelease:
			if u.from, err = r.oldReleaseOf(commit); err != nil {
				return nil, fmt.Errorf("scenario: the schedule upgrades from %s: %w", commit, err)
			}
		case c.Point == choice.OldReads:
			u.isRead = true
		case c.Point == choice.Rolling:
			u.rolls = true
		case strings.HasPrefix(c.Point, choice.OldReplicaPrefix):
			u.toOld = append(u.toOld, r.model.scenario.oldStepOf(c))
		case choice.OfUpgrade(c):
			u.before = append(u.before, r.model.scenario.oldStepOf(c))
		}
	}
	switch slices.Sort(u.before); {
	case slices.Contains(u.before, -1), slices.Contains(u.toOld, -1):
		return nil, errChangedStep
	case u.from == nil:
		return nil, nil
	case !u.rolls:
		u.toOld = nil
		return u, nil
	}
	slices.Sort(u.toOld)
	u.toOld = slices.DeleteFunc(u.toOld, func(step int) bool { return slices.Contains(u.from.lacking, step) })
	if err := r.learnRollout(u.from); err != nil {
		return nil, fmt.Errorf("scenario: the schedule has a rolling upgrade: %w", err)
	}
	return u, nil
}

var errChangedStep = errors.New("scenario: the schedule is for certain steps, and the request or the name of one has changed")

// prepareUpgrade is [runner.prepare] for an upgrade.
func (r *runner) prepareUpgrade(p *player, u *upgrade) (play func()) {
	m, plan := r.model, p.system.Plan
	for _, made := range plan.Replay.Choices {
		if choice.OfUpgrade(made) {
			p.system.Sim.ChoicePoint(made.Point).SettleOf(0, made.Of, 1)
		}
	}
	length := m.lengthOf(judge.FirstSteps(len(m.steps))) + downtime + m.settle
	if u.rolls {
		length += downtime + m.settle
	}
	plan.SetLengths(length, m.settle)
	p.upgrade = u
	p.system.Sim.OnCall(func(kernel.Site) {}) // only a run that watches calls learns of failed statements
	return func() { sendUpgrade(p, u) }
}

// upgrades returns a trial for each number of steps that the old release can get.
func upgrades(m *model) (trials []*trial) {
	if m.old == nil {
		return nil
	}
	for n := range len(m.old.accepted) + 1 {
		trials = append(trials, trialOfUpgrade(m, n, "the upgrade"))
	}
	return trials
}

func trialOfUpgrade(m *model, steps int, what string) *trial {
	t := &trial{name: what + " before the first step", key: kernel.KeyOf(what), before: m.old.accepted[:steps]}
	if steps > 0 {
		last := m.scenario.steps[t.before[steps-1]]
		t.name, t.key = what+" after "+last.name, kernel.KeyOf(what+"\n"+last.id)
	}
	return t
}

// plainUpgrades returns the runs without a fault. If reads change the data of the old release, a migration meets
// other data without them, so that is tried too.
func plainUpgrades(r *runner, t *trial) []plannedRun {
	m := r.model
	runs := []plannedRun{r.planUpgrade(&upgrade{from: m.old, before: t.before, isRead: true}, true)}
	if m.old.readsChangeData {
		runs = append(runs, r.planUpgrade(&upgrade{from: m.old, before: t.before}, true))
	}
	return runs
}

func (r *runner) planUpgrade(u *upgrade, isLikely bool) plannedRun {
	return plannedRun{Overtaking: run.Overtaking{AtOnce: true, IsLikely: isLikely}, schedule: u.schedule(r.model.scenario)}
}

// interruptedUpgrades returns the same trials with faults. The upgrade with the most data comes first.
func interruptedUpgrades(m *model) (trials []*trial) {
	if m.old == nil || len(m.rules) == 0 && m.old.quick.Old.Replicas < 2 {
		return nil
	}
	for n := range len(m.old.accepted) + 1 {
		t := trialOfUpgrade(m, n, "an interrupted upgrade")
		t.isUnlikely = n != m.old.fullest()
		trials = append(trials, t)
	}
	return trials
}

func interruptions(r *runner, t *trial) []plannedRun {
	u := &upgrade{from: r.model.old, before: t.before, isRead: true}
	runs := r.interruptionsOf(u)
	maps.Copy(t.work, r.model.referenceWork["survey of "+u.key()])
	if len(runs) == 0 || r.breaksService(u) {
		return []plannedRun{r.planUpgrade(u, true)}
	}
	return runs
}

// breaksService reports whether an upgrade ends in an outage even without a fault.
func (r *runner) breaksService(u *upgrade) bool {
	f := r.failureOfUpgrade(u, u.schedule(r.model.scenario), nil)
	if f == nil || f.Check == string(judge.StartTogether) || f.Check == string(judge.VersionsAreInOrder) {
		return false
	}
	return failure.KeyOf(f).Breach == nil || failure.KeyOf(f).Breach.Outage != ""
}

// interruptionsOf returns a run for each fault at each change that the new release makes when it starts. If several
// servers start, each is also held up at its calls, so that the others overtake it.
func (r *runner) interruptionsOf(plan *upgrade) (runs []plannedRun) {
	if known, ok := plan.from.interruptions[plan.key()]; ok {
		return known
	}
	var survey *fault.Survey
	var u *upgrader
	var began, ended time.Duration
	x := r.observe(variation{from: plan.from.Release, isRecorded: true, surveys: true}, func(c *client) {
		if u = newUpgrader(c, plan); u.sendFirstSteps() != nil {
			return
		}
		u.stop(nil)
		s := c.system
		inSimulator(func() {
			survey = s.Machines.Injector.Survey(s.Plan.Rules().ForPrograms().Without(s.Plan.SparedAtStart...), s.Services.Reliable(), nil)
		})
		began = s.now()
		u.start(true)
		ended = s.now()
		inSimulator(survey.End)
	})
	r.model.referenceWork["survey of "+plan.key()] = sharedWork{"survey of " + plan.key(): x.Work()}
	if survey != nil && describeFailure(x) == "" && u.record.Outage == nil {
		hold := (2*(ended-began-r.model.settle) + moment).Truncate(time.Millisecond)
		trials := survey.Interruptions()
		if u.record.Replicas > 1 {
			trials = append(trials, survey.Holds(hold)...)
		}
		for _, trial := range trials {
			p := r.planUpgrade(plan, trial.IsLikely)
			p.schedule.Ready, p.schedule.Quiet = u.system.Plan.Ready, (ended + hold + time.Second).Truncate(time.Second)
			p.schedule.Faults = []fault.Fault{trial.Fault}
			runs = append(runs, p)
		}
	}
	plan.from.interruptions[plan.key()] = runs
	return runs
}

// checkUpgrade makes a planned run. A run that fails stands for the run with the fewest steps that fails alike.
// A rolling upgrade is left to the shrinker, because each variant needs references of its own.
func checkUpgrade(r *runner, c run.Config) *run.Result {
	u, _ := r.upgradeIn(c.Replay)                  // the model has planned it
	if u.rolls && u.from.sampled[u.key()] == nil { // This saves a run that would only ask for them.
		r.addReferencesOf(u)
	}
	_, isKnown := u.from.failures[keyOfRun(c.Replay, c.Excused)]
	if isWhole := c.Limit == 0 && c.Until == 0 && c.Debugger == nil; isWhole && !isKnown {
		x := r.check(c)
		if u.from.remember(c, x); x.Failure == nil || x.System == nil {
			return x
		}
		c.Silent = true
	}
	if f := r.failureOfUpgrade(u, c.Replay, c.Excused); f != nil && !u.rolls {
		c.Replay = r.fewestSteps(u, c, f)
	}
	return r.check(c)
}

// fewestSteps returns the schedule of a failed upgrade without the requests that its failure does not need.
func (r *runner) fewestSteps(u *upgrade, c run.Config, f *kernel.Failure) *fault.Schedule {
	best := c.Replay
	try := func(before []int, isRead bool) bool {
		smaller := &upgrade{from: u.from, before: before, isRead: isRead}
		s := r.withFaultOf(best, smaller)
		if s == nil || !failure.Same(r.failureOfUpgrade(smaller, s, c.Excused), f) {
			return false
		}
		u, best = smaller, s
		return true
	}
	if len(best.Faults) > 0 && try(nil, false) { // a tool that refuses to start fails so at every call
		return best
	}
	for n := range u.before {
		if try(u.before[:n], u.isRead) {
			break
		}
	}
	for i := range slices.Backward(u.before) {
		try(slices.Delete(slices.Clone(u.before), i, i+1), u.isRead)
	}
	if u.isRead {
		try(u.before, false)
	}
	return best
}

// withFaultOf returns the schedule of an upgrade with the fault of another schedule, if that has one. It returns nil
// if the upgrade does not make the call that the fault strikes.
func (r *runner) withFaultOf(other *fault.Schedule, u *upgrade) *fault.Schedule {
	if len(other.Faults) == 0 {
		return u.schedule(r.model.scenario)
	}
	for _, p := range r.interruptionsOf(u) {
		if f, wanted := p.schedule.Faults[0], other.Faults[0]; f.ID == wanted.ID && f.When.After == wanted.When.After {
			return p.schedule
		}
	}
	return nil
}

// failureOfUpgrade makes a run unless its result is known. It returns nil if the run passes.
func (r *runner) failureOfUpgrade(u *upgrade, s *fault.Schedule, excused []string) *kernel.Failure {
	key := keyOfRun(s, excused)
	if _, isKnown := u.from.failures[key]; !isKnown {
		c := run.Config{Seed: s.Seed, Replay: s, Silent: true, Excused: excused}
		u.from.remember(c, r.check(c))
	}
	return u.from.failures[key]
}

func keyOfRun(s *fault.Schedule, excused []string) string {
	return fmt.Sprintf("%s %q", s.Encode(), excused)
}

// remember keeps a copy of a run's failure, because reports add to the original.
func (o *oldRelease) remember(c run.Config, x *run.Result) {
	key := keyOfRun(c.Replay, c.Excused)
	o.failures[key] = nil
	if x.Failure != nil {
		o.failures[key] = new(*x.Failure)
	}
}
