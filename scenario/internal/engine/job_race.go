package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/simgo"
)

// jobsBesideSteps returns a trial for each job and each step, at the job's next run. If time changes the state before the
// step, another trial waits for that change, such as for the run that cancels an unpaid order.
func jobsBesideSteps(m *model) (trials []*trial) {
	for n, j := range m.jobs {
		for i, step := range m.scenario.steps {
			add := func(what string, after time.Duration) {
				t := trialOfStep(m, i, what+j.name)
				t.name, t.isUnlikely = step.name+" and "+j.name+" at once", !j.isLikely
				t.sides, t.wait = append(t.sides, aJob(n)), waitFor(n, after, m.steps[i].answer.Took+leastLead)
				trials = append(trials, t)
			}
			if step.prepares {
				continue
			}
			add("beside ", 0)
			if i > 0 && m.steps[i-1].restsAfter > j.timer.Length {
				add("beside a late run of ", m.steps[i-1].restsAfter/2)
			}
		}
	}
	return trials
}

// placeFiring finds the moment of a trial's race. For a late run, the trial's wait so far only says where to begin.
func placeFiring(r *runner, t *trial) {
	if t.isPlaced {
		return
	}
	t.isPlaced = true
	type timing struct{ after, takes time.Duration }
	found := observeOnce(r, fmt.Sprint("firing ", t.before, t.wait), t.work, func() (found timing) {
		r.observe(variation{}, func(c *client) {
			c.sendAll(t.before)
			began := c.system.now()
			if t.wait.After > 0 {
				found.after = findChangingRun(c, t.wait)
			} else {
				c.approach(t.wait)
			}
			found.takes = c.system.now() - began
		})
		return found
	})
	t.wait.After, t.extraTime = found.after, found.takes+r.model.jobTime(t.wait.Index)
}

// findChangingRun reads after each run of a job, until time has changed the state. It returns the wait before that run.
func findChangingRun(c *client, wait judge.Move) (after time.Duration) {
	m, began := c.model, c.system.now()
	time.Sleep(wait.After)
	first, workLimit := c.read(), c.system.idleWork()+m.affordable(workForIdling)
	for hasChanged := false; !hasChanged && after <= 2*wait.After && c.system.idleWork() < workLimit; {
		left, _ := c.awaitTimer(m.jobs[wait.Index])
		after = c.system.now() - began + left/2
		time.Sleep(left + m.jobTime(wait.Index))
		got := c.read()
		inSimulator(func() {
			for _, field := range changesBetween(m.mask, first.State, got.State) {
				hasChanged = hasChanged || slices.ContainsFunc(m.changeLate, field.Overlaps)
			}
		})
	}
	return after
}

// leastLead is how long before a job a step must have its response, so that the step comes first.
const leastLead = moment / 2

func waitFor(job int, after, lead time.Duration) judge.Move {
	return judge.Move{Actor: judge.Actor{Role: judge.RoleWait, Index: job}, After: after, Lead: lead}
}

// firing is the next run of a job, which the client has approached.
type firing struct {
	approached, due time.Duration
	timers          []simgo.PendingTimer // were pending at the end of the approach
}

// jobTime returns how long a job gets before the client looks whether it is done.
func (m *model) jobTime(job int) time.Duration {
	return min(m.jobs[job].timer.Length/2, m.settle)
}

// approach waits until the lead time before a job is due.
func (c *client) approach(wait judge.Move) {
	j, lead := c.model.jobs[wait.Index], wait.Lead
	sleepSignedIn(c, max(wait.After, j.setAt-c.system.age()))
	left, _ := c.awaitTimer(j)
	if left < lead {
		time.Sleep(left + time.Millisecond)
		left, _ = c.awaitTimer(j)
	}
	sleepSignedIn(c, left-lead)
	c.firing = &firing{approached: c.system.now(), due: c.system.now() + lead, timers: c.system.timers()}
}

// sleepSignedIn sleeps. Shortly before the end of a long sleep it reads, which renews a session that has expired.
func sleepSignedIn(c *client, length time.Duration) {
	end := c.system.now() + length
	if length > judge.Covered && len(c.preparations) > 0 {
		c.system.sleepUntil(end - c.model.settle)
		c.sendReads()
	}
	c.system.sleepUntil(end)
}

// otherJobsDue returns the names of the other jobs whose timers have ended since the approach.
func (c *client) otherJobsDue(job int) (names []string) {
	for i, j := range c.model.jobs {
		if left, isPending := j.timeLeft(c.firing.timers); i != job && isPending && c.firing.approached+left <= c.system.now() {
			names = append(names, j.name)
		}
	}
	return names
}
