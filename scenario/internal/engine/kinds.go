package engine

import (
	"time"

	"github.com/hmdsefi/faultline/internal/runner/run"
)

// kind is a kind of run.
type kind struct {
	// noun is what a pass calls the trials when it counts them. It is empty for trials that a pass does not count.
	noun noun
	// trials lists what the search tries. It is nil for the runs that seeds and the search of call sites make.
	trials func(*model) []*trial
	// runs returns the runs of a trial, the most promising first. It may make reference runs to find them.
	runs func(*runner, *trial) []plannedRun
	// moreRuns returns at least one further run, unless a side races with itself. It may be nil. Planning
	// those runs takes a survey of its own, which waits until the search gets to them.
	moreRuns func(*runner, *trial) []plannedRun
	// disturb is the stage of [player.play] that tells the kinds apart.
	disturb func(*player, attempt)

	// check makes a planned run in place of [runner.check]. It may be nil.
	check func(*runner, run.Config) *run.Result
	// place finds out in which state a trial begins, also for a pin. It may be nil.
	place func(*runner, *trial)

	// firstTurn is the turn of the search at which its first trials begin.
	firstTurn int
	// mostWork is set if one run can take far more work than usual.
	mostWork time.Duration
	// overlaps says that two or more things run at once.
	overlaps bool
	// endsInAnyState says that no reference knows the state after the disturbance.
	endsInAnyState bool
	// watchesCalls says that disturb watches the calls of the servers.
	watchesCalls bool
	// isPair says that two steps run at once.
	isPair bool
}

// noun is the name of one thing and of several.
type noun struct{ one, many string }

// kinds is the table of all kinds of runs. The search takes them in this order.
var kinds = []*kind{
	{disturb: sendInOrder},
	{trials: failedWatches, runs: oneRun, disturb: sendAndWatch, endsInAnyState: true},
	{trials: stepsAfterReads, runs: oneRun, disturb: sendAfterReads, endsInAnyState: true},
	{trials: stepsAfterAStart, runs: oneRun, disturb: sendAfterAStart, endsInAnyState: true},
	// The schedule of an upgrade lists its requests, so its kinds need no disturbance.
	{noun: noun{"upgrade", "upgrades"}, trials: upgrades, runs: plainUpgrades, check: checkUpgrade},
	{noun: noun{"rolling upgrade", "rolling upgrades"}, trials: rollingUpgrades, runs: rollouts, check: checkUpgrade},
	{
		noun:   noun{"pair of steps", "pairs of steps"},
		trials: pairsOfSteps, runs: firstSideHeld, moreRuns: secondSideHeld, disturb: race,
		place: (*runner).place, overlaps: true, isPair: true,
	},
	{
		noun:   noun{"shutdown beside a step", "shutdowns beside steps"},
		trials: shutdownsBesideSteps, runs: unheldShutdowns, moreRuns: heldShutdowns, disturb: shutDown,
	},
	{
		noun:   noun{"shutdown beside a job", "shutdowns beside jobs"},
		trials: shutdownsBesideJobs, runs: unheldShutdowns, moreRuns: heldShutdowns, disturb: shutDown,
		place: placeFiring, endsInAnyState: true,
	},
	{
		noun:   noun{"subscriber beside a step", "subscribers beside steps"},
		trials: subscribersBesideSteps, runs: firstSideHeld, moreRuns: secondSideHeld, disturb: race, overlaps: true,
	},
	{
		noun:   noun{"early reconnect", "early reconnects"},
		trials: reconnects, runs: runsOfReconnect, disturb: reconnectEarly, overlaps: true,
	},
	{
		noun:   noun{"stalled subscriber", "stalled subscribers"},
		trials: stalledSubscribers, runs: runsOfStall, disturb: stallSubscriber, endsInAnyState: true,
	},
	{
		noun:   noun{"idle subscriber", "idle subscribers"},
		trials: idleSubscribers, runs: oneRun, disturb: idleAndPublish, endsInAnyState: true,
	},
	{
		noun:   noun{"series of subscribers", "series of subscribers"},
		trials: departures, runs: smallAndLarge, disturb: comeAndGo, endsInAnyState: true, watchesCalls: true,
	},
	{
		noun:   noun{"read beside a step", "reads beside steps"},
		trials: readsBesideSteps, runs: firstSideHeld, moreRuns: secondSideHeld, disturb: race, overlaps: true,
	},
	{
		noun:   noun{"pair of reads", "pairs of reads"},
		trials: pairsOfReads, runs: firstSideHeld, moreRuns: secondSideHeld, disturb: race,
		overlaps: true,
	},
	{
		noun:   noun{"read with faults", "reads with faults"},
		trials: struckReads, runs: faultsInRead, disturb: strike,
	},
	{
		noun:   noun{"series of repeats", "series of repeats"},
		trials: repeatedRequests, runs: smallAndLarge, disturb: sendRepeatedly, endsInAnyState: true, watchesCalls: true,
	},
	{
		noun:   noun{"series of hang-ups", "series of hang-ups"},
		trials: abandonedRequests, runs: smallAndLarge, disturb: sendAndHangUp, endsInAnyState: true, watchesCalls: true,
	},
	{
		noun:   noun{"burst", "bursts"},
		trials: bursts, runs: burstSizes, disturb: sendBurst, endsInAnyState: true, overlaps: true, watchesCalls: true,
	},
	{
		noun:   noun{"job beside a step", "jobs beside steps"},
		trials: jobsBesideSteps, runs: firstSideHeld, moreRuns: secondSideHeld, disturb: race,
		place: placeFiring, overlaps: true, firstTurn: turnOfPairs,
	},
	{
		noun:   noun{"job with faults", "jobs with faults"},
		trials: struckJobs, runs: faultsInJob, disturb: strike, place: placeFiring,
	},
	{
		noun:   noun{"long run of the jobs", "long runs of the jobs"},
		trials: idleService, runs: oneRun, disturb: idle, endsInAnyState: true, mostWork: workForIdling, firstTurn: turnOfPairs,
	},
	{
		noun:   noun{"race of starting replicas", "races of starting replicas"},
		trials: startRaces, runs: runsOfStartRace, disturb: awaitReplicas, endsInAnyState: true, overlaps: true, watchesCalls: true,
	},
	{
		noun:   noun{"interrupted upgrade", "interrupted upgrades"},
		trials: interruptedUpgrades, runs: interruptions, check: checkUpgrade,
	},
	{
		noun:   noun{"first process with crashes", "first processes with crashes"},
		trials: firstProcess, runs: crashesOfFirstProcess, disturb: sendInOrder,
	},
	{
		noun:   noun{"race in the first process", "races in the first process"},
		trials: racesInFirstProcess, runs: firstSideHeld, disturb: race, overlaps: true, firstTurn: turnOfPairs,
	},
	{trials: crashesAtRest, runs: crashAtRest, disturb: sendInOrder},
}
