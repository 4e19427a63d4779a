package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// lingering is how much later some reference runs read the state. It changes an age in seconds.
const lingering = time.Second + 3*moment

// stepwiseRun is a reference run that sends all steps, and reads the state before the first step and after each step.
type stepwiseRun struct {
	readsEarly bool // it also reads while background work goes on
	lingers    bool // before it reads, so that fields such as an age differ from other runs
	restarts   bool // it restarts the servers after each step, and reads again

	answers   []*answer // of the steps, up to the first that fails
	reads     [][]*answer
	states    []*state.State
	early     [][]earlyState // for each state
	restarted []*state.State // for each state; nil without a restart
}

// earlyState is the state a short time after a step.
type earlyState struct {
	after time.Duration
	state *state.State
}

func (s *stepwiseRun) play(c *client) {
	s.settle(c)
	for i := range c.steps {
		s.answers = append(s.answers, c.send(i))
		if !s.answers[i].isAsListed {
			return
		}
		s.settle(c)
	}
}

// settle waits for short background work, and reads the state.
func (s *stepwiseRun) settle(c *client) {
	began := c.system.now()
	var early []earlyState
	for after := time.Duration(0); s.readsEarly && after < c.model.settle; after = max(3*after, moment) {
		c.system.sleepUntil(began + after)
		early = append(early, earlyState{after, c.read().State})
	}
	c.system.sleepUntil(began + c.model.settle)
	if s.lingers {
		time.Sleep(lingering)
	}
	reads := c.sendReads()
	settled := c.readingOf(reads).State
	var restarted *state.State
	if s.restarts && c.system.restart() {
		c.system.poll(c.model.limitOf(judge.Covered), func() bool {
			restarted = c.read().State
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
