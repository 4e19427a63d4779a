package scenario

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// A few repeats show that a known pool drains. Only many repeats exhaust a limit that a program has written itself.
const (
	fewRepeats  = 4
	someRepeats = 40  // more than a limit of 32; for what needs a new connection each time
	manyRepeats = 130 // more than a limit of 128
)

// loaded is the request that a trial sends many times.
type loaded struct {
	usage
	name  string
	steps []int // has its index, if it is a step
	pause time.Duration
	took  time.Duration
	send  func(*client) *answer
}

// trialsOfRequests returns a trial for each step and each read that reaches the servers.
func trialsOfRequests(m *model, what string) (trials []*trial) {
	for i, step := range m.scenario.steps {
		if known := &m.steps[i]; known.isServed && !step.prepares {
			t := trialOfStep(m, i, what)
			t.load = loaded{usage: known.usage, name: step.name, steps: []int{i}, pause: known.pause, took: known.answer.Took}
			t.load.send = func(c *client) *answer { return c.send(i) }
			trials = append(trials, t)
		}
	}
	for i, read := range m.scenario.reads {
		if known := &m.reads[i]; known.isServed {
			t := trialOfReads(m, i, i, what+" "+read.name)
			t.load = loaded{usage: known.usage, name: read.name, pause: moment, took: known.took}
			t.name, t.load.send = read.name, func(c *client) *answer { return c.sendRead(c.session, i) }
			trials = append(trials, t)
		}
	}
	return trials
}

// repeatedRequests also has a trial that repeats all steps, because a step such as a deletion succeeds only once.
func repeatedRequests(m *model) []*trial {
	const name = "the whole scenario"
	all := &trial{name: name, key: kernel.KeyOf(name), before: judge.FirstSteps(len(m.steps)).Steps}
	all.load = loaded{name: name, send: func(c *client) *answer { return sendRemaining(c, 0) }}
	return append(trialsOfRequests(m, "repeats of"), all)
}

// sendRemaining sends the steps from an index on, whatever they get. It returns the last answer, or the first outage.
func sendRemaining(c *client, first int) *answer {
	got := &answer{}
	for i := first; i < len(c.steps) && !got.ShowsOutage(); i++ {
		if !c.steps[i].prepares {
			got = c.send(i)
			c.pauseAfter(i)
		}
	}
	return got
}

// smallAndLarge returns the two runs of a trial with many requests.
func smallAndLarge(_ *runner, t *trial) []plannedRun {
	return []plannedRun{attempt{trial: t}.plan(true), attempt{trial: t, isLarge: true}.plan(false)}
}

// sendRepeatedly repeats a request in its place. It repeats it again after the other steps, which may have removed what
// it asks for.
func sendRepeatedly(c *checker, a attempt, _ []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	c.system.watchSockets()
	times := fewRepeats
	if a.isLarge {
		times = manyRepeats
	}
	send := func() *answer { return a.load.send(c.client) }
	if next := len(a.before) + len(a.load.steps); repeatOften(c, a, times, "", send) && next < len(c.steps) {
		sendRemaining(c.client, next)
		repeatOften(c, a, min(times, someRepeats), "", send)
	}
}

// repeatOften sends a request until the service fails, and has that judged. If how is empty, the answers say it.
func repeatOften(c *checker, a attempt, times int, how string, send func() *answer) (passes bool) {
	r := &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: how, Samples: []judge.Held{c.system.held()}}
	var got *answer
	for n := 1; n <= times; n++ {
		if got = send(); got.ShowsOutage() {
			break
		}
		if how == "" {
			r.How = circumstanceOf(got)
		}
		time.Sleep(a.load.pause)
		r.Samples = append(r.Samples, c.system.held())
		if line, grows := r.Growing(); grows && !line.IsPooled { // a pool of another library may still be filling
			times = max(times, someRepeats)
		}
	}
	if r.How == "" {
		r.How = circumstanceOf(&answer{})
	}
	return checkRecovery(c, a, r, got.ShowsOutage())
}

func circumstanceOf(got *answer) string {
	if got.OK() {
		return "when it is repeated"
	}
	return "when it is refused with " + got.Problem
}

// checkRecovery waits until the service answers and its connections come back, and has that judged.
func checkRecovery(c *checker, a attempt, r *judge.Load, hasFailed bool) (passes bool) {
	r.Waited = c.system.poll(c.limitOf(c.model.leaseTime()), func() bool {
		if r.Left, r.Stuck = c.system.held(), nil; r.Leaks() {
			return false
		}
		answers := c.sendReads()
		if hasFailed {
			answers = append(answers, a.load.send(c.client))
		}
		if i := slices.IndexFunc(answers, (*answer).ShowsOutage); i >= 0 {
			r.Stuck = &answers[i].Answer
		}
		return r.Stuck == nil
	})
	return apply(c, judge.Sustains, r).Passes()
}
