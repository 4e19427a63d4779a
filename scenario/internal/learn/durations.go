package learn

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// learnDurations masks the numbers that measure how long a step has taken. Computation takes no virtual time, so such a
// number can be the same in all runs without faults.
//
// Two runs stall the steps at the same lines, for slightly different times. A bug that a stall causes is in both runs,
// so it is not masked.
func (l *learner) learnDurations() {
	const longer = 3 // milliseconds
	var stalls []kernel.Choice
	l.readAfterEach(reference.Variation{IsRecorded: true, Surveys: true}, func(c *client.Client, step int) *script.Answer {
		system.InSimulator(c.System.Programs.Runtime.BeginVisits)
		defer system.InSimulator(func() { stalls = c.System.Programs.Runtime.StallsAtVisits(system.Moment) })
		return c.Send(step)
	})
	if len(stalls) == 0 {
		return
	}
	slow := l.readAfterEach(reference.Variation{Stalls: slices.Clone(stalls)}, (*client.Client).Send)
	for i := range stalls {
		stalls[i].Value += longer
	}
	slower := l.readAfterEach(reference.Variation{Stalls: stalls}, (*client.Client).Send)
	for n := range min(len(slow), len(slower)) {
		l.Mask.LearnNumbers(slow[n], slower[n])
	}
}

// readAfterEach returns the state after each step, up to the first failure. Finding that failure is left to the search.
func (l *learner) readAfterEach(v reference.Variation, send func(c *client.Client, step int) *script.Answer) (states []*state.State) {
	l.references.Observe(v, func(c *client.Client) {
		for i := 0; i < len(c.Steps) && send(c, i).IsAsListed; i++ {
			time.Sleep(c.Model.Settle)
			states = append(states, c.Read().State)
		}
	})
	return states
}
