package engine

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/plan"
	"github.com/hmdsefi/faultline/scenario/internal/play"
	"github.com/hmdsefi/faultline/scenario/internal/streams"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
	"github.com/hmdsefi/faultline/scenario/internal/upgrade"
)

// kind is a kind of run.
type kind struct {
	trial.Kind

	// trials lists what the search tries. It is nil for the runs that seeds and the search of call sites make.
	trials func(*model.Model) []*trial.Trial
	// runs returns the runs of a trial, the most promising first. It may make reference runs to find them.
	runs func(*trial.Trial) []trial.Run
	// moreRuns returns at least one further run, unless a side races with itself. It may be nil. Planning
	// those runs takes a survey of its own, which waits until the search gets to them.
	moreRuns func(*trial.Trial) []trial.Run
	// disturb is the stage of [play.Player.Play] that tells the kinds apart.
	disturb func(*play.Player, trial.Attempt)

	// check makes a planned run in place of [runner.Check]. It may be nil.
	check func(run.Config) *run.Result
	// place finds out in which state a trial begins, also for a pin. It may be nil.
	place func(*trial.Trial)
}

// kindsOf returns the table of all kinds of runs. The search takes them in this order.
func kindsOf(p *plan.Planner, u *upgrade.Runner) []*kind {
	return slices.Concat(
		serialKinds(),
		upgradeKinds(u),
		overlapKinds(p),
		streamKinds(p),
		readKinds(p),
		loadKinds(p),
		jobKinds(p),
		startKinds(p, u),
	)
}

// serialKinds send the steps one after the other.
func serialKinds() []*kind {
	return []*kind{
		{disturb: play.SendInOrder},
		{
			Kind:    trial.Kind{EndsInAnyState: true},
			trials:  plan.FailedReferences,
			runs:    trial.OneRun,
			disturb: play.RepeatFailedReference,
		},
		{
			Kind:    trial.Kind{EndsInAnyState: true},
			trials:  plan.FailedWatches,
			runs:    trial.OneRun,
			disturb: play.SendAndWatch,
		},
		{
			Kind:    trial.Kind{EndsInAnyState: true},
			trials:  plan.StepsAfterReads,
			runs:    trial.OneRun,
			disturb: play.SendAfterReads,
		},
		{
			Kind:    trial.Kind{EndsInAnyState: true},
			trials:  plan.StepsAfterAStart,
			runs:    trial.OneRun,
			disturb: play.SendAfterAStart,
		},
	}
}

// upgradeKinds upgrade without a fault. The schedule of an upgrade lists its requests, so it needs no disturbance.
func upgradeKinds(u *upgrade.Runner) []*kind {
	return []*kind{
		{
			Kind:   trial.Kind{Singular: "upgrade", Plural: "upgrades"},
			trials: u.PlainTrials,
			runs:   u.PlainRuns,
			check:  u.CheckPlanned,
		},
		{
			Kind:   trial.Kind{Singular: "rolling upgrade", Plural: "rolling upgrades"},
			trials: u.RollingTrials,
			runs:   u.RollingRuns,
			check:  u.CheckPlanned,
		},
	}
}

// overlapKinds let two steps overlap, or a shutdown and the work of a server.
func overlapKinds(p *plan.Planner) []*kind {
	return []*kind{
		{
			Kind:     trial.Kind{Singular: "pair of steps", Plural: "pairs of steps", Overlaps: true, IsPair: true},
			trials:   plan.PairsOfSteps,
			runs:     p.FirstSideHeld,
			moreRuns: p.SecondSideHeld,
			disturb:  play.Race,
			place:    p.PlacePair,
		},
		{
			Kind:     trial.Kind{Singular: "shutdown beside a step", Plural: "shutdowns beside steps"},
			trials:   plan.ShutdownsBesideSteps,
			runs:     p.UnheldShutdowns,
			moreRuns: p.HeldShutdowns,
			disturb:  play.ShutDown,
		},
		{
			Kind:     trial.Kind{Singular: "shutdown beside a job", Plural: "shutdowns beside jobs", EndsInAnyState: true},
			trials:   plan.ShutdownsBesideJobs,
			runs:     p.UnheldShutdowns,
			moreRuns: p.HeldShutdowns,
			disturb:  play.ShutDown,
			place:    p.PlaceFiring,
		},
	}
}

// streamKinds let subscribers leave, reconnect, stall and wait.
func streamKinds(p *plan.Planner) []*kind {
	return []*kind{
		{
			Kind:     trial.Kind{Singular: "subscriber beside a step", Plural: "subscribers beside steps", Overlaps: true},
			trials:   streams.SubscribersBesideSteps,
			runs:     p.FirstSideHeld,
			moreRuns: p.SecondSideHeld,
			disturb:  play.Race,
		},
		{
			Kind:    trial.Kind{Singular: "early reconnect", Plural: "early reconnects", Overlaps: true},
			trials:  streams.Reconnects,
			runs:    p.RunsOfReconnect,
			disturb: streams.ReconnectEarly,
		},
		{
			Kind:    trial.Kind{Singular: "stalled subscriber", Plural: "stalled subscribers", EndsInAnyState: true},
			trials:  streams.StalledSubscribers,
			runs:    streams.RunsOfStall,
			disturb: streams.StallSubscriber,
		},
		{
			Kind:    trial.Kind{Singular: "idle subscriber", Plural: "idle subscribers", EndsInAnyState: true},
			trials:  streams.IdleSubscribers,
			runs:    trial.OneRun,
			disturb: streams.IdleAndPublish,
		},
		{
			Kind: trial.Kind{
				Singular: "series of subscribers", Plural: "series of subscribers",
				EndsInAnyState: true, WatchesCalls: true,
			},
			trials:  streams.Departures,
			runs:    trial.SmallAndLarge,
			disturb: streams.ComeAndGo,
		},
	}
}

// readKinds let reads race, and strike them with faults.
func readKinds(p *plan.Planner) []*kind {
	return []*kind{
		{
			Kind:     trial.Kind{Singular: "read beside a step", Plural: "reads beside steps", Overlaps: true},
			trials:   plan.ReadsBesideSteps,
			runs:     p.FirstSideHeld,
			moreRuns: p.SecondSideHeld,
			disturb:  play.Race,
		},
		{
			Kind:     trial.Kind{Singular: "pair of reads", Plural: "pairs of reads", Overlaps: true},
			trials:   plan.PairsOfReads,
			runs:     p.FirstSideHeld,
			moreRuns: p.SecondSideHeld,
			disturb:  play.Race,
		},
		{
			Kind:    trial.Kind{Singular: "read with faults", Plural: "reads with faults"},
			trials:  plan.StruckReads,
			runs:    p.FaultsInRead,
			disturb: play.Strike,
		},
	}
}

// loadKinds send one request many times.
func loadKinds(p *plan.Planner) []*kind {
	return []*kind{
		{
			Kind: trial.Kind{
				Singular: "series of repeats", Plural: "series of repeats",
				EndsInAnyState: true, WatchesCalls: true,
			},
			trials:  plan.RepeatedRequests,
			runs:    trial.SmallAndLarge,
			disturb: play.SendRepeatedly,
		},
		{
			Kind: trial.Kind{
				Singular: "series of hang-ups", Plural: "series of hang-ups",
				EndsInAnyState: true, WatchesCalls: true,
			},
			trials:  plan.AbandonedRequests,
			runs:    trial.SmallAndLarge,
			disturb: play.SendAndHangUp,
		},
		{
			Kind: trial.Kind{
				Singular: "burst", Plural: "bursts",
				EndsInAnyState: true, Overlaps: true, WatchesCalls: true,
			},
			trials:  plan.Bursts,
			runs:    plan.BurstSizes,
			disturb: play.SendBurst,
		},
		{
			Kind: trial.Kind{
				Singular: "series of failed calls", Plural: "series of failed calls",
				EndsInAnyState: true, WatchesCalls: true, FirstTurn: trial.TurnOfPairs,
			},
			trials:  plan.FailingRequests,
			runs:    p.FailedCalls,
			disturb: play.RepeatFailedCall,
		},
	}
}

// jobKinds let jobs race, strike them with faults, and let them run for a long time.
func jobKinds(p *plan.Planner) []*kind {
	return []*kind{
		{
			Kind: trial.Kind{
				Singular: "job beside a step", Plural: "jobs beside steps",
				Overlaps: true, FirstTurn: trial.TurnOfPairs,
			},
			trials:   plan.JobsBesideSteps,
			runs:     p.FirstSideHeld,
			moreRuns: p.SecondSideHeld,
			disturb:  play.Race,
			place:    p.PlaceFiring,
		},
		{
			Kind:    trial.Kind{Singular: "job with faults", Plural: "jobs with faults"},
			trials:  plan.StruckJobs,
			runs:    p.FaultsInJob,
			disturb: play.Strike,
			place:   p.PlaceFiring,
		},
		{
			Kind: trial.Kind{
				Singular: "long run of the jobs", Plural: "long runs of the jobs",
				EndsInAnyState: true, MostWork: model.WorkForIdling, FirstTurn: trial.TurnOfPairs,
			},
			trials:  plan.IdleService,
			runs:    trial.OneRun,
			disturb: play.Idle,
		},
		{
			Kind: trial.Kind{
				Singular: "restart after a job", Plural: "restarts after jobs",
				EndsInAnyState: true, FirstTurn: trial.TurnOfPairs,
			},
			trials:  plan.RestartsAfterJobs,
			runs:    trial.OneRun,
			disturb: play.RestartAfterJob,
			place:   p.PlaceFiring,
		},
	}
}

// startKinds disturb a start or the process of the first start, or crash servers that are at rest.
func startKinds(p *plan.Planner, u *upgrade.Runner) []*kind {
	return []*kind{
		{
			Kind: trial.Kind{
				Singular: "race of starting replicas", Plural: "races of starting replicas",
				EndsInAnyState: true, Overlaps: true, WatchesCalls: true,
			},
			trials:  plan.StartRaces,
			runs:    p.RunsOfStartRace,
			disturb: play.AwaitReplicas,
		},
		{
			Kind:   trial.Kind{Singular: "interrupted upgrade", Plural: "interrupted upgrades"},
			trials: u.InterruptedTrials,
			runs:   u.InterruptedRuns,
			check:  u.CheckPlanned,
		},
		{
			Kind:    trial.Kind{Singular: "first process with crashes", Plural: "first processes with crashes"},
			trials:  plan.FirstProcess,
			runs:    p.CrashesOfFirstProcess,
			disturb: play.SendInOrder,
		},
		{
			Kind: trial.Kind{
				Singular: "race in the first process", Plural: "races in the first process",
				Overlaps: true, FirstTurn: trial.TurnOfPairs,
			},
			trials:  plan.RacesInFirstProcess,
			runs:    p.FirstSideHeld,
			disturb: play.Race,
		},
		{trials: plan.CrashesAtRest, runs: p.CrashAtRest, disturb: play.SendInOrder},
	}
}

// kindOf returns the row of a trial in that table.
func (r *runner) kindOf(t *trial.Trial) *kind {
	return r.kinds[slices.IndexFunc(r.kinds, func(k *kind) bool { return &k.Kind == t.Kind })]
}
