package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// learnDurations masks the numbers that measure how long a step has taken. Computation takes no virtual time, so such a
// number can be the same in all runs without faults.
//
// Two runs stall the steps at the same lines, for slightly different times. A bug that a stall causes is in both runs,
// so it is not masked.
func (r *runner) learnDurations() {
	const longer = 3 // milliseconds
	var stalls []kernel.Choice
	r.readAfterEach(variation{isRecorded: true, surveys: true}, func(c *client, step int) *answer {
		inSimulator(c.system.Programs.Runtime.BeginVisits)
		defer inSimulator(func() { stalls = c.system.Programs.Runtime.StallsAtVisits(moment) })
		return c.send(step)
	})
	if len(stalls) == 0 {
		return
	}
	slow := r.readAfterEach(variation{stalls: slices.Clone(stalls)}, (*client).send)
	for i := range stalls {
		stalls[i].Value += longer
	}
	slower := r.readAfterEach(variation{stalls: stalls}, (*client).send)
	for n := range min(len(slow), len(slower)) {
		r.model.mask.LearnNumbers(slow[n], slower[n])
	}
}

// readAfterEach returns the state after each step, up to the first failure. Finding that failure is left to the search.
func (r *runner) readAfterEach(v variation, send func(c *client, step int) *answer) (states []*state.State) {
	r.observe(v, func(c *client) {
		for i := 0; i < len(c.steps) && send(c, i).isAsListed; i++ {
			time.Sleep(c.model.settle)
			states = append(states, c.read().State)
		}
	})
	return states
}
