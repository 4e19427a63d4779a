package learn

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// learnCaches finds out why earlier reads change a later read. A field is either stale, or it counts the reads.
func (l *learner) learnCaches(unread []*state.State) {
	m := l.Model
	for i := range m.Steps {
		var got *judge.EarlyReads
		x := l.references.Observe(reference.Variation{}, func(c *client.Client) {
			if c.SendAll(judge.FirstSteps(i).Steps()) == nil {
				got = reference.RecordEarlyReads(c, i)
			}
		})
		if got == nil {
			m.Steps[i].LeavesStale = reference.DescribeFailure(x) != "" // so the search repeats the failure, with a story
			continue
		}
		stale, lasting := judge.StaleFields(&m.Spec, got, got.Settled), judge.StaleFields(&m.Spec, got, got.Last)
		m.Steps[i].LeavesStale = len(stale) > 0
		m.ChangeLate = append(m.ChangeLate, stale...)
		switch {
		case len(lasting) > 0:
			m.Spec.Stale = slices.Concat(m.Spec.Stale, state.NamesOf(lasting))
		case len(stale) > 0:
			m.CacheTime = max(m.CacheTime, got.Waited()+m.Settle+m.Steps[i].Pause)
		case !judge.Fits(&m.Spec, got.Settled, judge.FirstSteps(i+1)):
			m.Mask.Learn(got.Settled.State, unread[i+1])
		}
	}
}

// learnUnreadEnd repeats the last watch, and reads only at its end. A cache can have hidden a slow job from the watch.
func (l *learner) learnUnreadEnd() {
	all, w := judge.FirstSteps(len(l.Steps)), l.watches[len(l.Steps)]
	if w.Cut != "" || w.Last == nil { // a cache may yet expire
		return
	}
	l.references.Observe(reference.Variation{}, func(c *client.Client) {
		reference.SendSequence(c, &judge.Sample{}, all)
		time.Sleep(w.Last.Age - c.System.Age())
		l.UnreadEnd = c.Read().State
	})
	if l.UnreadEnd != nil && len(judge.StaleFields(&l.Spec, reference.ReadsDuringJobs(l.Model, w), w.Last)) > 0 {
		l.Steps[len(l.Steps)-1].FailsLate = true
	}
}
