package engine

import (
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
				t.firing = judge.Firing{Job: n, Step: i, After: after}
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
	x := r.observe(variation{}, func(c *client) {
		c.sendAll(t.before)
		began := c.system.now()
		if t.firing.After > 0 {
			t.firing.After = findChangingRun(c, t.firing)
		} else {
			approachFiring(c, t.firing)
		}
		t.extraTime = c.system.now() - began + c.model.jobTime(t.firing)
	})
	t.work[t.id()] += x.Work()
}

// findChangingRun reads after each run of a job, until time has changed the state. It returns the wait before that run.
func findChangingRun(c *client, f judge.Firing) (after time.Duration) {
	m, began := c.model, c.system.now()
	time.Sleep(f.After)
	first, workLimit := c.read(), c.system.idleWork()+m.affordable(workForIdling)
	for hasChanged := false; !hasChanged && after <= 2*f.After && c.system.idleWork() < workLimit; {
		left, _ := c.awaitTimer(m.jobs[f.Job])
		after = c.system.now() - began + left/2
		time.Sleep(left + m.jobTime(f))
		got := c.read()
		inSimulator(func() {
			for _, field := range changesBetween(m.mask, first.State, got.State) {
				hasChanged = hasChanged || slices.ContainsFunc(m.changeLate, field.Overlaps)
			}
		})
	}
	return after
}

// leadTime returns how long before a job a step must be sent, so that it comes first.
func (m *model) leadTime(f judge.Firing) time.Duration {
	if f.Step == len(m.steps) {
		return moment / 2
	}
	return m.steps[f.Step].answer.Took + moment/2
}

// jobTime returns how long a job gets before the client looks whether it is done.
func (m *model) jobTime(f judge.Firing) time.Duration {
	return min(m.jobs[f.Job].timer.Length/2, m.settle)
}

// approachFiring waits until the lead time before a firing.
func approachFiring(c *client, f judge.Firing) {
	j, lead := c.model.jobs[f.Job], c.model.leadTime(f)
	sleepSignedIn(c, max(f.After, j.setAt-c.system.age()))
	left, _ := c.awaitTimer(j)
	if left < lead {
		time.Sleep(left + time.Millisecond)
		left, _ = c.awaitTimer(j)
	}
	sleepSignedIn(c, left-lead)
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

// letJobRun follows [approachFiring], and waits until the job is done. began is when the approach has ended.
func letJobRun(c *client, f judge.Firing, began time.Duration) {
	c.system.sleepUntil(began + c.model.leadTime(f) + c.model.jobTime(f))
	c.awaitTimer(c.model.jobs[f.Job])
}

// letJobRunAgain waits until the job's next run is done.
func letJobRunAgain(c *client, f judge.Firing) {
	f.After = 0
	approachFiring(c, f)
	letJobRun(c, f, c.system.now())
}

// sendAroundFiring is [sendSequence] for a sequence with a job. The job sets its pace.
func sendAroundFiring(c *client, s *judge.Sample, of judge.Sequence) {
	f := *of.Firing
	send := func(steps []int) {
		for _, step := range steps {
			s.Answers = append(s.Answers, &c.send(step).Answer)
			c.pauseAfter(step)
		}
	}
	send(of.Steps[:f.Step])
	approachFiring(c, f)
	began := c.system.now()
	if f.IsFirst {
		letJobRun(c, f, began)
	}
	send(of.Steps[f.Step:])
	letJobRun(c, f, began)
	if f.FiresAgain {
		letJobRunAgain(c, f)
	}
	s.SentBy = c.system.age()
}

// jobOvertakings returns a run for each place at which a job and a step can overtake each other.
func jobOvertakings(r *runner, t *trial) (runs []plannedRun) {
	placeFiring(r, t)
	m := r.model
	step := &m.steps[t.firing.Step]
	for leader, other := range []rival{{takes: m.leadTime(t.firing)}, {step.data, step.answer.Took}} {
		a := attempt{trial: t, leader: leader}
		runs = append(runs, r.holdsOf(a, other, func(c *client, between func()) { overlapJob(c, a, between) })...)
	}
	return likelyFirst(append(runs, attempt{trial: t}.plan(false)))
}

// overlapJob follows [approachFiring], and sends the step. It calls between when the leader is done.
func overlapJob(c *client, a attempt, between func()) (got *answer) {
	if a.leader == stepSide { // a hold makes the step last until the job has run
		got = c.send(a.firing.Step)
		between()
		return got
	}
	overlap(c.system, a, c.model.jobTime(a.firing), func(side int) {
		if side == stepSide {
			got = c.send(a.firing.Step)
		} else {
			time.Sleep(c.model.leadTime(a.firing))
		}
	}, between)
	return got
}

// otherJobsDue returns the names of the other jobs whose timers have ended during a race. The timers are those at the
// beginning of the race.
func (m *model) otherJobsDue(f judge.Firing, timers []simgo.PendingTimer, raceTook time.Duration) (names []string) {
	for i, j := range m.jobs {
		if left, isPending := j.timeLeft(timers); i != f.Job && isPending && left <= max(raceTook, m.leadTime(f)) {
			names = append(names, j.name)
		}
	}
	return names
}

// sendBesideJob has a step judged that overlaps a job.
func sendBesideJob(c *checker, a attempt, orders []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	approachFiring(c.client, a.firing)
	began, timers := c.system.now(), c.system.timers()
	r := &judge.JobRace{Name: a.name, Orders: orders, Answer: &overlapJob(c.client, a, func() {}).Answer}
	r.OtherJobs = c.model.otherJobsDue(a.firing, timers, c.system.now()-began)
	c.pauseAfter(a.firing.Step)
	letJobRun(c.client, a.firing, began)
	time.Sleep(c.model.settle) // as in the references, because a job may run often
	got, isRight := c.awaitBriefly(c.read, r.Ends()...)
	if r.Reading = got; !isRight {
		again := a.firing
		again.FiresAgain = true
		r.Later = &judge.JobRace{Orders: again.Orders(), Answer: r.Answer}
		letJobRunAgain(c.client, a.firing)
		later, _ := c.await(c.read, r.Later.Ends()...)
		r.Later.Reading = later.Reading
	}
	r.Job = c.model.jobs[a.firing.Job].name
	apply(c, judge.SerialWithJob, r)
}
