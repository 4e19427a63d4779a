package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// trialOfReads returns a trial in the state in which two reads show the most. They may be the same read.
func trialOfReads(m *model, i, j int, name string) *trial {
	return &trial{
		name:      name,
		key:       kernel.KeyOf("reads\n" + name),
		sides:     []judge.Actor{aRead(i), aRead(j)},
		before:    judge.FirstSteps(m.richestState(i, j)).Steps(),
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

// restartWithoutRead restarts the servers, and waits for them. It reports whether any may restart.
func (c *client) restartWithoutRead() bool {
	if c.model.afterRestart == nil || !c.system.restart() {
		return false
	}
	time.Sleep(c.model.afterRestart.takes + moment)
	for _, refusal := range c.model.afterRestart.signedOut {
		c.signsInAgain(refusal)
	}
	return true
}

// preferFirstUse moves the stalls to the front that the leading read passes only the first time. That code fills a cache
// or initializes something lazily, so it is where a read changes shared memory.
func (r *runner) preferFirstUse(a attempt, runs []plannedRun) {
	if !slices.ContainsFunc(runs, func(p plannedRun) bool { return p.stack != 0 }) {
		return
	}
	secondTime := observeOnce(r, "second use of "+r.model.leadKey(a), a.work, func() []uint64 { return r.surveySecondUse(a) })
	if secondTime == nil {
		return
	}
	for i := range runs {
		if p := &runs[i]; p.stack != 0 && !slices.Contains(secondTime, p.stack) {
			p.Rank, p.IsLikely = rankOfFirstUse, true
		}
	}
}

// surveySecondUse returns the lines that a read passes when it is repeated, or nil if that run fails.
func (r *runner) surveySecondUse(a attempt) []uint64 {
	var secondTime []uint64
	x := r.observe(variation{surveys: true}, func(c *client) {
		read := func() {
			c.sendRead(c.session, a.sides[a.leader].Index)
			time.Sleep(moment)
		}
		c.sendAll(a.before)
		c.leadIn(a.trial)
		read()
		inSimulator(c.system.Programs.Runtime.BeginVisits)
		read()
		inSimulator(func() { secondTime = c.system.Programs.Runtime.VisitedStacks() })
	})
	if describeFailure(x) != "" {
		return nil
	}
	return append([]uint64{}, secondTime...)
}

// readsBesideSteps returns a trial for each step and each read that can be sent before it.
func readsBesideSteps(m *model) (trials []*trial) {
	for i, step := range m.scenario.steps {
		for n, read := range m.scenario.reads {
			if step.prepares || step.stream != nil || !m.reads[n].isServed && read.replica == 0 || m.states[i].Answers[n].Skipped {
				continue
			}
			t := trialOfStep(m, i, "beside "+read.nameWithReplica())
			t.name, t.sides = step.name+" and "+read.name+" at once", append(t.sides, aRead(n))
			t.isUnlikely = !m.spec.Steps[i].Changes(state.Field{Read: read.name})
			t.extraTime = m.reads[n].took
			trials = append(trials, t)
		}
	}
	return trials
}
