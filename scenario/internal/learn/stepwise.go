package learn

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// stepwiseRun is a reference run that sends all steps, and reads the state before the first step and after each step.
type stepwiseRun struct {
	readsEarly bool // it also reads while background work goes on
	lingers    bool // before it reads, so that fields such as an age differ from other runs
	restarts   bool // it restarts the servers after each step, and reads again

	answers   []*script.Answer // of the steps, up to the first that fails
	reads     [][]*script.Answer
	states    []*state.State
	early     [][]earlyState // for each state
	restarted []*state.State // for each state; nil without a restart
}

// earlyState is the state a short time after a step.
type earlyState struct {
	after time.Duration
	state *state.State
}

func (s *stepwiseRun) play(c *client.Client) {
	*s = stepwiseRun{readsEarly: s.readsEarly, lingers: s.lingers, restarts: s.restarts}
	s.settle(c)
	for i := range c.Steps {
		s.answers = append(s.answers, c.Send(i))
		if !s.answers[i].IsAsListed {
			return
		}
		s.settle(c)
	}
}

// settle waits for short background work, and reads the state.
func (s *stepwiseRun) settle(c *client.Client) {
	began := c.System.Now()
	var early []earlyState
	for after := time.Duration(0); s.readsEarly && after < c.Model.Settle; after = max(3*after, system.Moment) {
		c.System.SleepUntil(began + after)
		early = append(early, earlyState{after, c.Read().State})
	}
	c.System.SleepUntil(began + c.Model.Settle)
	if s.lingers {
		time.Sleep(reference.Lingering)
	}
	reads := c.SendReads()
	settled := c.ReadingOf(reads).State
	var restarted *state.State
	if s.restarts && c.System.Restart() {
		c.System.Poll(c.Model.LimitOf(judge.Covered), func() bool {
			restarted = c.Read().State
			return hasSameProblems(restarted, settled)
		})
	}
	s.states, s.reads = append(s.states, settled), append(s.reads, reads)
	s.early, s.restarted = append(s.early, early), append(s.restarted, restarted)
}

// hasSameProblems reports whether the same reads have failed in two states, in the same way.
func hasSameProblems(a, b *state.State) bool {
	return slices.EqualFunc(a.Answers, b.Answers, func(x, y state.Answer) bool { return x.Problem == y.Problem })
}
