package reference

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// RecordEarlyReads reads before a step and right after it, and then until no field is stale. It returns nil if the step fails.
func RecordEarlyReads(c *client.Client, step int) *judge.EarlyReads {
	r := &judge.EarlyReads{Step: step, Early: []*judge.Reading{c.Read()}}
	if !c.Send(step).IsAsListed {
		return nil
	}
	r.Early = append(r.Early, c.Read())
	c.PauseAfter(step)
	time.Sleep(c.Model.Settle)
	c.System.Poll(c.Model.LimitOf(c.Model.LeaseTime()), func() (isFresh bool) {
		if r.Last = c.Read(); r.Settled == nil {
			r.Settled = r.Last
		}
		system.InSimulator(func() { isFresh = len(judge.StaleFields(&c.Model.Spec, r, r.Last)) == 0 })
		return isFresh
	})
	return r
}

// ReadsDuringJobs returns the reads of a watch after the last step.
func ReadsDuringJobs(m *model.Model, w *Watch) *judge.EarlyReads {
	return &judge.EarlyReads{
		Step:    len(m.Steps) - 1,
		Early:   w.Readings[:1],
		Settled: w.Last,
		Last:    w.Last,
		Unread:  m.UnreadEnd,
		Earlier: m.States,
	}
}
