package play

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// ShutDown lets a signal race with a step or a job. For the state, the signal is a fault like a kill.
func ShutDown(p *Player, a trial.Attempt) {
	node := p.Model.Servers[a.Sides[1].Index].Name
	lasting := p.System.HandlersOn(node) // Streams have handlers too.
	var seenAt time.Duration             // when the step's handler was seen running
	hasBegun := func() bool {
		if seenAt == 0 && p.System.HandlersOn(node) > lasting {
			seenAt = p.System.Now()
		}
		return seenAt > 0
	}
	racers := trial.Overlap(p.Client, a, func() {
		switch {
		case a.Leader == 1:
			if a.AtOnce {
				time.Sleep(p.Model.TimeToExit() - p.Model.Steps[a.Sides[0].Index].Answer.Took*2/3)
			}
			go p.AwaitBeginning(hasBegun)
		case a.AtOnce:
			p.AwaitBeginning(hasBegun)
		default:
			hasBegun()
		}
	})
	work, signal := racers[0], racers[1]
	signal.Shutdown = &p.Stopped.Shutdown
	p.record.Add(signal.Op)
	if work.Role == judge.RoleJob {
		p.letJobCatchUp(work.Op, signal.Op)
		return
	}
	known := &p.Model.Steps[work.Index]
	if slices.Contains(known.Servers, node) { // The shutdown of a dependency is a failed call.
		signal.Shutdown.Request, signal.Shutdown.Usual = script.WithCutConnection(work.Got), &known.Answer.Answer
		signal.Shutdown.HadBegun = seenAt > work.Got.LastResponse // Otherwise a later request of the step has failed.
	}
	p.KeepValuesOf(racers)
	p.record.Add(work.Op)
	if !work.Got.IsAsListed || !work.Got.IsServed() {
		work.IsStruck, p.failed = true, work.Op
	}
	p.next, p.isDurable, p.hasHitJob = work.Index+1, true, known.HasShortJob || p.Model.SlowJobTime() > 0
	if p.Check() {
		p.AwaitWork(signal.Actor)
		p.PauseAfter(work.Index)
	}
}

// letJobCatchUp starts the server again, and compares the state after the next run of the job that the signal has met.
func (p *Player) letJobCatchUp(job, signal *judge.Op) {
	if !p.Check() || p.Model.AfterRestart == nil {
		return
	}
	signal.Shutdown.Job, signal.Shutdown.JobName = &job.Move, p.Model.Jobs[job.Index].Name
	p.AwaitWork(signal.Actor)
	p.ForgetFiring()
	p.Perform(job.Actor)
	p.record.Add(&judge.Op{Move: job.Move})
	time.Sleep(p.Model.Settle) // The references wait as long, and a job may run often.
	p.checkpoint(p.Read)
}
