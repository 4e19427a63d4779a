package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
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
	name   string
	isRead bool
	steps  []int // has its index, if it is a step
	pause  time.Duration
	took   time.Duration
	send   func(*client) *answer
}

// trialsOfRequests returns a trial for each step and each read that reaches the servers.
func trialsOfRequests(m *model, what string) (trials []*trial) {
	for i, step := range m.scenario.steps {
		if m.steps[i].isServed && !step.prepares && step.stream == nil {
			trials = append(trials, loadOfStep(m, i, what))
		}
	}
	for i, read := range m.reads {
		if read.isServed {
			trials = append(trials, loadOfRead(m, i, what))
		}
	}
	return trials
}

func loadOfStep(m *model, step int, what string) *trial {
	t, known := trialOfStep(m, step, what), &m.steps[step]
	t.load = loaded{usage: known.usage, name: t.name, steps: []int{step}, pause: known.pause, took: known.answer.Took}
	t.load.send = func(c *client) *answer { return c.send(step) }
	return t
}

func loadOfRead(m *model, read int, what string) *trial {
	name, known := m.scenario.reads[read].name, &m.reads[read]
	t := trialOfReads(m, read, read, what+" "+name)
	t.name, t.load = name, loaded{usage: known.usage, name: name, isRead: true, pause: moment, took: known.took}
	t.load.send = func(c *client) *answer { return c.sendRead(c.session, read) }
	return t
}

// repeatedRequests also repeats the preparations, and the reads before their data exists. Its last trial repeats all
// steps, because a step such as a deletion succeeds only once.
func repeatedRequests(m *model) []*trial {
	trials := trialsOfRequests(m, "repeats of")
	for i, step := range m.scenario.steps {
		if m.steps[i].isServed && step.prepares {
			t := loadOfStep(m, i, "repeats of")
			t.isUnlikely = true
			trials = append(trials, t)
		}
	}
	for i, read := range m.reads {
		for n, s := range slices.Backward(m.states[:read.richest]) {
			if got := s.Answers[i]; read.isServed && got.Problem != "" && !got.Skipped {
				t := loadOfRead(m, i, "refusals of")
				t.before, t.isUnlikely = judge.FirstSteps(n).Steps(), true
				trials = append(trials, t)
				break
			}
		}
	}
	const name = "the whole scenario"
	all := &trial{name: name, key: kernel.KeyOf(name), before: judge.FirstSteps(len(m.steps)).Steps()}
	all.load = loaded{name: name, send: func(c *client) *answer { return sendRemaining(c, 0) }}
	return append(trials, all)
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
func sendRepeatedly(p *player, a attempt) {
	p.system.watchSockets()
	times := fewRepeats
	if a.isLarge && a.load.isServed {
		times = manyRepeats
	} else if a.isLarge { // the whole scenario
		times = someRepeats
	}
	send := func() *answer { return a.load.send(p.client) }
	if next := len(a.before) + len(a.load.steps); repeatOften(p, a, times, "", send) && next < len(p.steps) {
		sendRemaining(p.client, next)
		repeatOften(p, a, min(times, someRepeats), "", send)
	}
}

// repeatOften sends a request until the service fails, and has that judged. If how is empty, the answers say it.
func repeatOften(p *player, a attempt, times int, how string, send func() *answer) (passes bool) {
	r := &judge.Load{Subject: a.load.name, Steps: a.load.steps, How: how, Samples: []judge.Held{p.system.held()}}
	var got *answer
	for n := 1; n <= times; n++ {
		if got = send(); got.ShowsOutage() {
			break
		}
		if how == "" {
			r.How = circumstanceOf(got)
		}
		time.Sleep(a.load.pause)
		if got.Reason == judge.RateLimited { // or a rate limit would refuse all further repeats
			time.Sleep(time.Second)
		}
		r.Samples = append(r.Samples, p.system.held())
		if line, grows := r.Growing(); grows && line.MayBePooled() { // a pool of another library may still be filling
			times = max(times, someRepeats)
		}
	}
	if r.How == "" {
		r.How = circumstanceOf(&answer{})
	}
	return checkRecovery(p, a, r, isTurnedAway(got))
}

func isTurnedAway(got *answer) bool {
	return got.ShowsOutage() || got.Reason == judge.RateLimited
}

func circumstanceOf(got *answer) string {
	if got.OK() {
		return "when it is repeated"
	}
	return "when it is refused with " + got.Problem
}

// checkRecovery waits until the service answers and its connections come back, and has that judged.
func checkRecovery(p *player, a attempt, r *judge.Load, hasFailed bool) (passes bool) {
	p.timeout = 2 * judge.Covered // much data can make a read slow
	r.Waited = p.system.poll(p.limitOf(p.model.leaseTime()), func() bool {
		if r.Left, r.Stuck = p.system.held(), nil; r.Leaks() {
			return false
		}
		r.Stuck = newFailureOfRead(p.client)
		if r.Stuck == nil && hasFailed && !a.load.isRead {
			if got := a.load.send(p.client); isTurnedAway(got) {
				r.Stuck = &got.Answer
			}
		}
		return r.Stuck == nil
	})
	p.timeout = 0
	return p.count(r)
}

// newFailureOfRead sends the reads. It returns an answer that says that the service cannot serve a read, unless a run without
// faults has got that answer too.
func newFailureOfRead(c *client) *judge.Answer {
	for i, got := range c.sendReads() {
		isUsual := slices.ContainsFunc(c.model.states, func(s *state.State) bool {
			return s.Answers[i].Problem == got.Problem && s.Answers[i].IsOutage != got.IsDeclined()
		})
		if (isTurnedAway(got) || got.IsServerFailure()) && !isUsual {
			return &got.Answer
		}
	}
	return nil
}
