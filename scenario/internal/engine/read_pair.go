package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// trialOfReads returns a trial in the state in which two reads show the most. They may be the same read.
func trialOfReads(m *model, i, j int, name string) *trial {
	return &trial{
		name:      name,
		key:       kernel.KeyOf("reads\n" + name),
		reads:     [2]int{i, j},
		before:    judge.FirstSteps(m.richestState(i, j)).Steps,
		extraTime: m.reads[i].took + m.reads[j].took,
	}
}

// pairsOfReads returns a trial for each pair of reads. A read also pairs with itself. No read comes before them, so they
// meet empty caches. If the servers may restart, the reads are also the first requests after a start.
func pairsOfReads(m *model) (trials []*trial) {
	for i, first := range m.scenario.reads {
		for j, second := range m.scenario.reads {
			if j < i || !m.reads[i].isServed || !m.reads[j].isServed {
				continue
			}
			name := first.name + " and " + second.name + " at once"
			if i == j {
				name = "two " + first.name + " at once"
			}
			t := trialOfReads(m, i, j, name)
			t.isUnlikely = !hasRaceDetector
			trials = append(trials, t)
			if m.afterRestart != nil {
				cold := *t
				cold.key, cold.restarts = kernel.KeyOf("reads after a start\n"+name), true
				cold.extraTime += m.afterRestart.stops + m.afterRestart.takes
				trials = append(trials, &cold)
			}
		}
	}
	return trials
}

// restartForReads restarts the servers if a trial asks for that, and waits for them without a read.
func restartForReads(c *client, a attempt) {
	if !a.restarts || !c.system.restart() {
		return
	}
	c.system.hasInterruptedJob = c.model.restTime(a.sequence()) > 0
	time.Sleep(c.model.afterRestart.takes + moment)
	for _, refusal := range c.model.afterRestart.signedOut {
		c.signsInAgain(refusal)
	}
}

// readPairOvertakings returns a run for each place at which one read can overtake the other read.
func readPairOvertakings(r *runner, t *trial) (runs []plannedRun) {
	for leader := range 2 {
		if a := (attempt{trial: t, leader: leader}); leader == 0 || t.reads[0] != t.reads[1] {
			other := &r.model.reads[t.reads[1-leader]]
			send := func(c *client, between func()) { overlapReads(c, a, between) }
			holds := r.holdsOf(a, rival{other.data, other.took}, send)
			r.preferFirstUse(a, holds)
			runs = append(runs, holds...)
		}
	}
	return likelyFirst(append(runs, attempt{trial: t, atOnce: true}.plan(true)))
}

// preferFirstUse moves the stalls to the front that the leading read passes only the first time. That code fills a cache
// or initializes something lazily, so it is where a read changes shared memory.
func (r *runner) preferFirstUse(a attempt, runs []plannedRun) {
	if !slices.ContainsFunc(runs, func(p plannedRun) bool { return p.stack != 0 }) {
		return
	}
	var secondTime []uint64
	x := r.observe(variation{surveys: true}, func(c *client) {
		read := func() {
			c.sendRead(c.session, a.reads[a.leader])
			time.Sleep(moment)
		}
		c.sendAll(a.before)
		restartForReads(c, a)
		read()
		inSimulator(c.system.Programs.Runtime.BeginVisits)
		read()
		inSimulator(func() { secondTime = c.system.Programs.Runtime.VisitedStacks() })
	})
	a.work[a.id()] += x.Work()
	if describeFailure(x) != "" {
		return
	}
	for i := range runs {
		if p := &runs[i]; p.stack != 0 && !slices.Contains(secondTime, p.stack) {
			p.Rank, p.IsLikely = rankOfFirstUse, true
		}
	}
}

// overlapReads sends both reads to one replica, because reads disturb each other through memory.
func overlapReads(c *client, a attempt, between func()) (answers [2]*answer) {
	overlap(c.system, a, moment, func(side int) { answers[side] = c.sendRead(c.session, a.reads[side]) }, between)
	return answers
}

// sendReadPair has two overlapping reads judged, and then the state that they leave.
func sendReadPair(c *checker, a attempt, ends []judge.Sequence) {
	if !c.reach(a.before) {
		return
	}
	restartForReads(c.client, a)
	r := &judge.ReadPair{Name: a.name, After: ends[0]}
	for side, got := range overlapReads(c.client, a, func() {}) {
		seen := c.readingOfOne(a.reads[side], got)
		r.Sides[side] = judge.RacingRead{Read: a.reads[side], Before: seen, After: seen, Again: c.rereadFrom(c.session, a.reads[side])}
	}
	if !apply(c, judge.Independent, r).Passes() {
		return
	}
	after, isRight := awaitExpiry(c, a, ends)
	if !isRight && a.restarts && c.system.restart() {
		if _, isCured := c.awaitBriefly(c.read, ends...); !isCured { // the first restart has lost something
			after.AfterRestart = true
			c.consult(func(s *judge.Spec) judge.Verdict { return judge.Kept(s, ends[0], after.Checkpoint) })
		}
	}
	apply(c, judge.Unharmed, after)
}
