package upgrade

import (
	"maps"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// PlainTrials returns a trial for each number of steps that the old release can get.
func (r *Runner) PlainTrials(*model.Model) (trials []*trial.Trial) {
	if r.old == nil {
		return nil
	}
	for n := range len(r.old.accepted) + 1 {
		trials = append(trials, r.trialOfUpgrade(n, "the upgrade"))
	}
	return trials
}

func (r *Runner) trialOfUpgrade(steps int, what string) *trial.Trial {
	t := &trial.Trial{Name: what + " before the first step", Key: kernel.KeyOf(what), Before: r.old.accepted[:steps]}
	if steps > 0 {
		last := r.model.Scenario.Steps[t.Before[steps-1]]
		t.Name, t.Key = what+" after "+last.Name, kernel.KeyOf(what+"\n"+last.ID)
	}
	return t
}

// PlainRuns returns the runs without a fault. If reads change the data of the old release, a migration meets
// other data without them, so that is tried too.
func (r *Runner) PlainRuns(t *trial.Trial) []trial.Run {
	runs := []trial.Run{r.planUpgrade(&Upgrade{From: r.old, before: t.Before, isRead: true}, true)}
	if r.old.readsChangeData {
		runs = append(runs, r.planUpgrade(&Upgrade{From: r.old, before: t.Before}, true))
	}
	return runs
}

func (r *Runner) planUpgrade(u *Upgrade, isLikely bool) trial.Run {
	return trial.Run{Overtaking: run.Overtaking{AtOnce: true, IsLikely: isLikely}, Schedule: u.schedule(r.model.Scenario)}
}

// InterruptedTrials returns the same trials with faults. The upgrade with the most data comes first.
func (r *Runner) InterruptedTrials(m *model.Model) (trials []*trial.Trial) {
	if r.old == nil || len(m.Rules) == 0 && r.old.quick.Old.Replicas < 2 {
		return nil
	}
	for n := range len(r.old.accepted) + 1 {
		t := r.trialOfUpgrade(n, "an interrupted upgrade")
		t.IsUnlikely = n != r.old.fullest()
		trials = append(trials, t)
	}
	return trials
}

// InterruptedRuns returns the runs with a fault. If there are none, or if the upgrade breaks the service
// by itself, it returns the run without a fault.
func (r *Runner) InterruptedRuns(t *trial.Trial) []trial.Run {
	u := &Upgrade{From: r.old, before: t.Before, isRead: true}
	runs := r.interruptionsOf(u)
	maps.Copy(t.Work, r.model.ReferenceWork["survey of "+u.key()])
	if len(runs) == 0 || r.breaksService(u) {
		return []trial.Run{r.planUpgrade(u, true)}
	}
	return runs
}

// breaksService reports whether an upgrade ends in an outage even without a fault.
func (r *Runner) breaksService(u *Upgrade) bool {
	f := r.failureOfUpgrade(u, u.schedule(r.model.Scenario), nil)
	if f == nil || f.Check == string(judge.StartTogether) || f.Check == string(judge.VersionsAreInOrder) {
		return false
	}
	return failure.KeyOf(f).Breach == nil || failure.KeyOf(f).Breach.Outage != ""
}

// interruptionsOf returns a run for each fault at each change that the new release makes when it starts. If several
// servers start, each is also held up at its calls, so that the others overtake it.
func (r *Runner) interruptionsOf(plan *Upgrade) (runs []trial.Run) {
	if known, ok := plan.From.interruptions[plan.key()]; ok {
		return known
	}
	var survey *fault.Survey
	var u *upgrader
	var began, ended time.Duration
	x := r.references.Observe(reference.Variation{From: plan.From.Release, IsRecorded: true, Surveys: true}, func(c *client.Client) {
		if u = newUpgrader(c, plan); u.sendFirstSteps() != nil {
			return
		}
		u.stop(nil)
		s := c.System
		system.InSimulator(func() {
			survey = s.Machines.Injector.Survey(s.Plan.Rules().ForPrograms().Without(s.Plan.SparedAtStart...), s.Services.Reliable(), nil)
		})
		began = s.Now()
		u.start(true)
		ended = s.Now()
		system.InSimulator(survey.End)
	})
	r.model.ReferenceWork["survey of "+plan.key()] = model.SharedWork{"survey of " + plan.key(): x.Work()}
	if survey != nil && reference.DescribeFailure(x) == "" && u.record.Outage == nil {
		hold := (2*(ended-began-r.model.Settle) + system.Moment).Truncate(time.Millisecond)
		trials := survey.Interruptions()
		if u.record.Replicas > 1 {
			trials = append(trials, survey.Holds(hold)...)
		}
		for _, at := range trials {
			planned := r.planUpgrade(plan, at.IsLikely)
			planned.Schedule.Ready, planned.Schedule.Quiet = u.System.Plan.Ready, (ended + hold + time.Second).Truncate(time.Second)
			planned.Schedule.Faults = []fault.Fault{at.Fault}
			runs = append(runs, planned)
		}
	}
	plan.From.interruptions[plan.key()] = runs
	return runs
}

// WithFaultAtOtherCalls returns the pin of an interrupted upgrade with that kind of fault at each of today's calls.
func (r *Runner) WithFaultAtOtherCalls(pin *fault.Schedule) (schedules []*fault.Schedule) {
	u, _ := r.UpgradeIn(pin) // the pin has just passed
	if u == nil || len(pin.Faults) == 0 {
		return nil
	}
	for _, planned := range r.interruptionsOf(u) {
		if planned.Schedule.Faults[0].Kind == pin.Faults[0].Kind {
			schedules = append(schedules, planned.Schedule)
		}
	}
	return schedules
}
