package engine

import (
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// stepSide is the side of the step, in its race with a read or a job.
const stepSide = 0

// readsBesideSteps returns a trial for each step and each read that can be sent before it.
func readsBesideSteps(m *model) (trials []*trial) {
	for i, step := range m.scenario.steps {
		for n, read := range m.scenario.reads {
			if step.prepares || !m.reads[n].isServed || m.states[i].Answers[n].Skipped {
				continue
			}
			t := trialOfStep(m, i, "beside "+read.name)
			t.name, t.reads = step.name+" and "+read.name+" at once", [2]int{n, n}
			t.isUnlikely = !m.spec.Steps[i].Changes(state.Field{Read: read.name})
			t.extraTime = m.reads[n].took
			trials = append(trials, t)
		}
	}
	return trials
}

// readOvertakings returns a run for each place at which a read and a step can overtake each other.
func readOvertakings(r *runner, t *trial) (runs []plannedRun) {
	step, read := &r.model.steps[t.steps[0]], &r.model.reads[t.reads[0]]
	for leader, other := range []rival{{read.data, read.took}, {step.data, step.answer.Took}} {
		a := attempt{trial: t, leader: leader}
		runs = append(runs, r.holdsOf(a, other, func(c *client, between func()) { overlapRead(c, a, between) })...)
	}
	return likelyFirst(append(runs, attempt{trial: t, atOnce: true}.plan(false)))
}

// sendBesideRead has a read judged that overlaps a step, and then the state that they leave.
func sendBesideRead(c *checker, a attempt, ends []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	r := overlapRead(c.client, a, func() {})
	if r.Answer.OK() {
		ends = ends[:1]
	}
	if apply(c, judge.Isolated, r).Passes() {
		after, _ := awaitExpiry(c, a, ends)
		apply(c, judge.Unharmed, after)
	}
}

// overlapRead sends a step and a read. It calls between before it sends the second of them.
func overlapRead(c *client, a attempt, between func()) *judge.ReadRace {
	step, read, before := a.steps[0], a.reads[0], c.session
	r := &judge.ReadRace{Name: a.name, Step: step}
	var changed, seen *answer
	pause := moment
	if a.leader == stepSide {
		pause = c.model.steps[step].pause
	}
	overlap(c.system, a, pause, func(side int) {
		if side == stepSide {
			changed = c.sendFrom(before, step, 0)
			return
		}
		r.IsAfterAnswer = changed != nil
		seen = c.sendRead(before, read)
	}, between)
	outlastsHold := seen.Took > c.model.reads[read].took+moment/2 // it has waited for the step's lock
	r.Answer, r.IsOvertaken = &changed.Answer, a.atOnce || a.leader != stepSide || outlastsHold

	r.Read, r.Before = read, c.readingOfOne(read, seen)
	c.session = c.session.with(changed)
	r.After = c.readingOfOne(read, seen)
	c.pauseAfter(step)
	r.Again = c.rereadFrom(before, read)
	return r
}

// awaitExpiry waits for the end of one of the sequences, for as long as a cache may keep what a read has put there.
func awaitExpiry(c *checker, a attempt, ends []judge.Sequence) (r *judge.Aftermath, isRight bool) {
	r = &judge.Aftermath{Name: a.name, Ends: ends, IsRace: a.kind.overlaps}
	overdue, isRight := c.awaitBriefly(c.read, ends...)
	if r.Reading = overdue; isRight {
		return r, true
	}
	waited := c.system.poll(c.limitOf(c.model.leaseTime()), func() bool {
		r.Reading = c.read()
		r.Overdue = overdue
		isRight = c.fits(r.Reading, judge.Thorough, ends)
		return isRight
	})
	r.Waited, r.HasOutwaited = c.model.settle+waited, waited > c.model.shortJobTime()+2*c.model.cacheTime
	return r, isRight
}
