package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// JobsBesideSteps returns a trial for each job and each step, at the job's next run. If time changes the state before the
// step, another trial waits for that change, such as for the run that cancels an unpaid order.
func JobsBesideSteps(m *model.Model) (trials []*trial.Trial) {
	for n, j := range m.Jobs {
		for i, step := range m.Scenario.Steps {
			add := func(what string, after time.Duration) {
				t := trial.OfStep(m, i, what+j.Name)
				t.Name, t.IsUnlikely = step.Name+" and "+j.Name+" at once", !j.IsLikely
				t.Sides, t.Wait = append(t.Sides, judge.JobActor(n)), judge.WaitFor(n, after, m.Steps[i].Answer.Took+client.LeastLead)
				trials = append(trials, t)
			}
			if step.Prepares {
				continue
			}
			add("beside ", 0)
			if i > 0 && m.Steps[i-1].RestsAfter > j.Timer.Length {
				add("beside a late run of ", m.Steps[i-1].RestsAfter/2)
			}
		}
	}
	return trials
}

// PlaceFiring finds the moment of a trial's race. For a late run, the trial's wait so far only says where to begin.
func (p *Planner) PlaceFiring(t *trial.Trial) {
	if t.IsPlaced {
		return
	}
	t.IsPlaced = true
	type timing struct{ after, takes time.Duration }
	found := reference.ObserveOnce(p.references, fmt.Sprint("firing ", t.Before, t.Wait), t.Work, func() (found timing) {
		p.references.Observe(reference.Variation{}, func(c *client.Client) {
			c.SendAll(t.Before)
			began := c.System.Now()
			if t.Wait.After > 0 {
				found.after = findChangingRun(c, t.Wait)
			} else {
				c.Approach(t.Wait)
			}
			found.takes = c.System.Now() - began
		})
		return found
	})
	t.Wait.After, t.ExtraTime = found.after, found.takes+p.model.JobTime(t.Wait.Index)
}

// findChangingRun reads after each run of a job, until time has changed the state. It returns the wait before that run.
func findChangingRun(c *client.Client, wait judge.Move) (after time.Duration) {
	m, began := c.Model, c.System.Now()
	time.Sleep(wait.After)
	first, workLimit := c.Read(), c.System.IdleWork()+m.Affordable(model.WorkForIdling)
	for hasChanged := false; !hasChanged && after <= 2*wait.After && c.System.IdleWork() < workLimit; {
		left, _ := c.AwaitTimer(m.Jobs[wait.Index])
		after = c.System.Now() - began + left/2
		time.Sleep(left + m.JobTime(wait.Index))
		got := c.Read()
		system.InSimulator(func() {
			for _, field := range state.ChangesBetween(m.Mask, first.State, got.State) {
				hasChanged = hasChanged || slices.ContainsFunc(m.ChangeLate, field.Overlaps)
			}
		})
	}
	return after
}
