package engine

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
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
	// check makes a planned run in place of [runner.check]. It may be nil.
	check func(*runner, run.Config) *run.Result
	// place finds out in which state a trial begins, also for a pin. It may be nil.
	place func(*runner, *trial)
	// approach follows the steps before a race, and leads up to it. It may be nil.
	approach func(*client, attempt)

	// mostWork is set if one run can take far more work than usual. Such a run comes last in its round.
	mostWork time.Duration
	// overlaps says that two or more things run at once.
	overlaps bool
	// watchesCalls says that send watches the calls of the servers.
	watchesCalls bool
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
	{trials: stepsAfterAStart, runs: oneRun, send: sendAfterAStart, ends: anyState},
	// The schedule of an upgrade lists its requests, so its kinds need no send and no ends.
	{noun: noun{"upgrade", "upgrades"}, trials: upgrades, runs: plainUpgrades, check: checkUpgrade},
	{
		noun:   noun{"pair of steps", "pairs of steps"},
		trials: pairsOfSteps, runs: overtakings, send: sendPair, ends: eitherOrder,
		place: (*runner).place, overlaps: true, isPair: true,
	},
	{
		noun:   noun{"read beside a step", "reads beside steps"},
		trials: readsBesideSteps, runs: readOvertakings, send: sendBesideRead, ends: aroundItsStep, overlaps: true,
	},
	{
		noun:   noun{"pair of reads", "pairs of reads"},
		trials: pairsOfReads, runs: readPairOvertakings, send: sendReadPair, ends: unchanged,
		approach: restartForReads, overlaps: true,
	},
	{
		noun:   noun{"read with faults", "reads with faults"},
		trials: struckReads, runs: faultsInRead, send: sendStruckRead, ends: unchanged,
	},
	{
		noun:   noun{"series of repeats", "series of repeats"},
		trials: repeatedRequests, runs: smallAndLarge, send: sendRepeatedly, ends: anyState, watchesCalls: true,
	},
	{
		noun:   noun{"series of hang-ups", "series of hang-ups"},
		trials: abandonedRequests, runs: smallAndLarge, send: sendAndHangUp, ends: anyState, watchesCalls: true,
	},
	{
		noun:   noun{"burst", "bursts"},
		trials: bursts, runs: burstSizes, send: sendBurst, ends: anyState, overlaps: true, watchesCalls: true,
	},
	{
		noun:   noun{"job beside a step", "jobs beside steps"},
		trials: jobsBesideSteps, runs: jobOvertakings, send: sendBesideJob, ends: aroundItsFiring,
		place: placeFiring, approach: func(c *client, a attempt) { approachFiring(c, a.firing) }, overlaps: true,
	},
	{
		noun:   noun{"job with faults", "jobs with faults"},
		trials: struckJobs, runs: faultsInJob, send: sendBeforeStruckJob, ends: afterItsNextRun, place: placeFiring,
	},
	{
		noun:   noun{"long run of the jobs", "long runs of the jobs"},
		trials: idleService, runs: oneRun, send: sendAndIdle, ends: anyState, mostWork: workForIdling,
	},
	{
		noun:   noun{"interrupted upgrade", "interrupted upgrades"},
		trials: interruptedUpgrades, runs: interruptions, check: checkUpgrade,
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

// aroundItsStep returns the sequences with and without a step, because a step that has failed need not have happened.
func aroundItsStep(m *model, t *trial) []judge.Sequence {
	return append(afterItsStep(m, t), unchanged(m, t)...)
}

// aroundItsFiring returns the sequences with the step first, and with the job first.
func aroundItsFiring(_ *model, t *trial) []judge.Sequence { return t.firing.Orders() }

// afterItsNextRun returns the sequence in which the job runs twice after the steps.
func afterItsNextRun(_ *model, t *trial) []judge.Sequence {
	again := t.firing
	again.FiresAgain = true
	return []judge.Sequence{{Steps: t.before, Firing: &again}}
}

func unchanged(_ *model, t *trial) []judge.Sequence { return []judge.Sequence{{Steps: t.before}} }

// anyState is for runs whose state is not compared.
func anyState(*model, *trial) []judge.Sequence { return nil }

// eitherOrder returns the two orders of a pair. An idempotent step that races with itself must end like a single step.
func eitherOrder(m *model, t *trial) []judge.Sequence {
	if t.isDouble() && m.scenario.steps[t.steps[0]].isIdempotent {
		return []judge.Sequence{t.sequence(0)}
	}
	return []judge.Sequence{t.sequence(0, 1), t.sequence(1, 0)}
}
