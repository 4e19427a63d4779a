package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// stepsAfterReads returns a trial for each step, in which the reads fill the caches first.
func stepsAfterReads(m *model) (trials []*trial) {
	for i, step := range m.steps {
		t := trialOfStep(m, i, "after early reads")
		t.isCovered = !step.leavesStale
		trials = append(trials, t)
	}
	return trials
}

// sendAfterReads has a step judged for the caches that it leaves.
func sendAfterReads(p *player, a attempt) {
	if r := recordEarlyReads(p.client, a.sides[0].Index); r != nil {
		p.record.Add(&judge.Op{Move: moveOf(judge.RoleCache), Cache: r})
	}
}

// recordEarlyReads reads before a step and right after it, and then until no field is stale. It returns nil if the step fails.
func recordEarlyReads(c *client, step int) *judge.EarlyReads {
	r := &judge.EarlyReads{Step: step, Early: []*judge.Reading{c.read()}}
	if !c.send(step).isAsListed {
		return nil
	}
	r.Early = append(r.Early, c.read())
	c.pauseAfter(step)
	time.Sleep(c.model.settle)
	c.system.poll(c.model.limitOf(c.model.leaseTime()), func() (isFresh bool) {
		if r.Last = c.read(); r.Settled == nil {
			r.Settled = r.Last
		}
		inSimulator(func() { isFresh = len(judge.StaleFields(&c.model.spec, r, r.Last)) == 0 })
		return isFresh
	})
	return r
}

// learnCaches finds out why earlier reads change a later read. A field is either stale, or it counts the reads.
func (r *runner) learnCaches(unread []*state.State) {
	m := r.model
	for i := range m.steps {
		var got *judge.EarlyReads
		x := r.observe(variation{}, func(c *client) {
			if c.sendAll(judge.FirstSteps(i).Steps()) == nil {
				got = recordEarlyReads(c, i)
			}
		})
		if got == nil {
			m.steps[i].leavesStale = describeFailure(x) != "" // so the search repeats the failure, with a story
			continue
		}
		stale, lasting := judge.StaleFields(&m.spec, got, got.Settled), judge.StaleFields(&m.spec, got, got.Last)
		m.steps[i].leavesStale = len(stale) > 0
		m.changeLate = append(m.changeLate, stale...)
		switch {
		case len(lasting) > 0:
			m.spec.Stale = slices.Concat(m.spec.Stale, namesOf(lasting))
		case len(stale) > 0:
			m.cacheTime = max(m.cacheTime, got.Waited()+m.settle+m.steps[i].pause)
		case !judge.Fits(&m.spec, got.Settled, judge.FirstSteps(i+1)):
			m.mask.Learn(got.Settled.State, unread[i+1])
		}
	}
}

// learnUnreadEnd repeats the last watch, and reads only at its end. A cache can have hidden a slow job from the watch.
func (l *learner) learnUnreadEnd() {
	all, w := judge.FirstSteps(len(l.steps)), l.watches[len(l.steps)]
	if w.cut != "" || w.last == nil { // a cache may yet expire
		return
	}
	l.observe(variation{}, func(c *client) {
		sendSequence(c, &judge.Sample{}, all)
		time.Sleep(w.last.Age - c.system.age())
		l.unreadEnd = c.read().State
	})
	if l.unreadEnd != nil && len(judge.StaleFields(&l.spec, l.readsDuringJobs(w), w.last)) > 0 {
		l.steps[len(l.steps)-1].failsLate = true
	}
}

// readsDuringJobs returns the reads of a watch after the last step.
func (m *model) readsDuringJobs(w *watch) *judge.EarlyReads {
	return &judge.EarlyReads{
		Step:    len(m.steps) - 1,
		Early:   w.Readings[:1],
		Settled: w.last,
		Last:    w.last,
		Unread:  m.unreadEnd,
		Earlier: m.states,
	}
}
