package play

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// ShutDown lets a signal race with a step or a job. For the state, the signal is a fault like a kill.
func ShutDown(p *Player, a trial.Attempt) {
	node := p.Model.Servers[a.Sides[1].Index].Name
	lasting, hadBegun := p.System.HandlersOn(node), false // Streams have handlers too.
	hasBegun := func() bool {
		hadBegun = hadBegun || p.System.HandlersOn(node) > lasting
		return hadBegun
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
		return
	}
	known := &p.Model.Steps[work.Index]
	if known.Server() == node { // The shutdown of a dependency is a failed call.
		signal.Shutdown.Request, signal.Shutdown.Usual = script.WithCutConnection(work.Got), &known.Answer.Answer
		signal.Shutdown.HadBegun = hadBegun && !work.Got.HasSeveralRequests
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
