package scenario

import (
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// kind is a kind of run.
type kind struct {
	// noun is what a pass calls the trials when it counts them. It is empty for trials that a pass does not count.
	noun noun
	// trials lists what the search tries. It is nil for the runs that seeds and the search of call sites make.
	trials func(*model) []*trial
	// runs returns the runs of a trial, the most promising first. It may make reference runs to find them.
	runs func(*runner, *trial) []plannedRun
	// send sends the requests of a run, and hands its records to the judges.
	send func(c *checker, a attempt, ends []judge.Sequence)
	// ends returns the sequences whose references the run may end like.
	ends func(*model, *trial) []judge.Sequence
	// narrow returns the schedule of a failed run without the requests that the failure does not need. It may be nil.
	narrow func(*runner, run.Config, *kernel.Failure) *fault.Schedule
	// isPair says that two steps run at once.
	isPair bool
}

// noun is the name of one thing and of several.
type noun struct{ one, many string }

// kinds is the table of all kinds of runs. The search takes them in this order.
var kinds = []*kind{
	{send: sendInOrder, ends: afterAnyStep},
	{trials: failedWatches, runs: oneRun, send: sendAndWatch, ends: afterItsStep},
	{trials: stepsAfterReads, runs: oneRun, send: sendAfterReads, ends: afterItsStep},
	// The schedule of an upgrade lists its requests, so its kinds need no send and no ends.
	{noun: noun{"upgrade", "upgrades"}, trials: upgrades, runs: plainUpgrades, narrow: fewestSteps},
	{
		noun:   noun{"pair of steps", "pairs of steps"},
		trials: pairsOfSteps, runs: overtakings, send: sendPair, ends: eitherOrder, isPair: true,
	},
	{
		noun:   noun{"interrupted upgrade", "interrupted upgrades"},
		trials: interruptedUpgrades, runs: interruptions, narrow: fewestSteps,
	},
	{trials: crashesAtRest, runs: crashAtRest, send: sendInOrder, ends: afterAnyStep},
}

// afterAnyStep returns a sequence for each number of steps, because a fault can end a run early.
func afterAnyStep(m *model, _ *trial) (ends []judge.Sequence) {
	for n := range len(m.steps) + 1 {
		ends = append(ends, judge.FirstSteps(n))
	}
	return ends
}

func afterItsStep(_ *model, t *trial) []judge.Sequence {
	return []judge.Sequence{judge.FirstSteps(t.steps[0] + 1)}
}

// eitherOrder returns the two orders of a pair. An idempotent step that races with itself must end like a single step.
func eitherOrder(m *model, t *trial) []judge.Sequence {
	if t.isDouble() && m.scenario.steps[t.steps[0]].isIdempotent {
		return []judge.Sequence{t.sequence(0)}
	}
	return []judge.Sequence{t.sequence(0, 1), t.sequence(1, 0)}
}
