package play

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// settle waits for the first state after the disturbance. If no serial run explains that state, the
// client does what may repair it: it retries the failed steps, and lets the job run again.
func (p *Player) settle(a trial.Attempt) {
	if !p.compares() {
		return
	}
	if p.failed != nil {
		p.resolve(p.failed)
		return
	}
	state, isRight := p.awaitFirstState(a)
	switch {
	case isRight:
		p.lookAsFirstSide()
	case p.repairRace():
		state.IsProvisional = true
		p.await(p.Read)
	case a.Restarts:
		p.tellLossFromCache(state)
	}
	p.Check()
}

func (p *Player) awaitFirstState(a trial.Attempt) (state *judge.Op, isRight bool) {
	if !a.Has(judge.RoleJob) {
		return p.await(p.Read)
	}
	time.Sleep(p.Model.Settle) // The references wait as long, and a job may run often.
	state, v := p.awaitBriefly(p.Read)
	return state, v.Holds
}

// tellLossFromCache restarts the servers once more, after reads have raced right after a restart.
// If that does not cure the state, the first restart is to blame and the reads are not.
func (p *Player) tellLossFromCache(state *judge.Op) {
	if !p.System.Restart() {
		return
	}
	state.IsProvisional = true
	if again, v := p.awaitBriefly(p.Read); v.Holds {
		p.record.Remove(again)
		state.IsProvisional = false
	}
}

// letRecover gives more work to the processes that have met a fault. A restart would repair what
// the fault has left in their memory, so it comes early only if there is no such process.
func (p *Player) letRecover() {
	s := p.System
	isRace, hasFault := len(p.racers) > 0, s.HasFault()
	if !isRace {
		if !hasFault || p.restartsFirst {
			p.restart()
		}
		p.resumeAfterFault()
		p.sendRemainingSteps()
		if hasFault && !p.restartsFirst {
			p.repeatLastStep()
		}
		if !s.HasSurvivor() {
			p.restart()
		}
		p.letJobsFire()
	}
	if p.compares() && p.verdict.RestsAfter > 0 {
		time.Sleep(p.verdict.RestsAfter)
		p.checkpoint(p.readFinal)
	}
	if !p.restartsFirst && !p.IsOver() {
		p.awaitStruckJobs()
		p.probe(p.unprovenSteps())
		p.planFollowUps()
	}
}

// planFollowUps asks for the runs that check what this run cannot check.
func (p *Player) planFollowUps() {
	hasBrokenCall := p.System.HasBrokenCall()
	if hasBrokenCall && len(p.KeptFor(p.Model.Settle/2).Beyond(p.Model.HeldAtRest)) > 0 {
		p.FollowUps = append(p.FollowUps, Mode{RepeatsFault: true})
	}
	// If a step has swallowed the error of its write, a later step may have stored the data after all.
	mayHaveCoveredLoss := hasBrokenCall && p.failed == nil && p.struck.Role == judge.RoleStep
	missesRestart := p.hasStopped && !p.isDurable && (hasBrokenCall || len(p.racers) > 0)
	if (mayHaveCoveredLoss || missesRestart) && p.Model.MayRestart && !p.verdict.IsEndUnknown {
		p.FollowUps = append(p.FollowUps, Mode{restartsFirst: true})
	}
}

// isOnList reports whether the next step must end as it does in the listed order.
func (p *Player) isOnList() bool { return p.compares() && p.verdict.CanContinue && !p.isOffList }

func (p *Player) sendRemainingSteps() {
	for step := p.next; step < len(p.Steps) && p.isOnList(); step++ {
		op, got := p.sendStep(step)
		if p.hasServed = got.IsAsListed && (p.hasServed || p.Steps[step].Stream == nil); !got.IsAsListed {
			op.IsStruck = true // It may have met a connection that the fault has broken.
			p.resolve(op)
		}
		p.PauseAfter(step)
	}
}

// repeatLastStep sends the last step again, if the fault has left no other step. A reference can
// vouch for that repeat only if no deadline has passed, and if no process has lost its memory.
func (p *Player) repeatLastStep() {
	isComparable := p.verdict.RestsAfter == 0 && !p.System.HasGoneDown() && p.System.Age() < p.Model.Lateness()
	if last := p.LastRequest(); p.isOnList() && !p.hasServed && isComparable && !p.Steps[last].Prepares {
		p.insist(last, nil, nil)
		p.Check()
	}
}

// letJobsFire reads again when the run is over, because a worker may still repeat something. It
// then waits for the jobs that have not run since a failed call, and for the lease of an
// interrupted job.
func (p *Player) letJobsFire() {
	s := p.System
	s.SleepUntil(max(s.Plan.End, s.Plan.Quiet+p.Model.Settle))
	p.checkpoint(p.Read)
	var wait time.Duration
	known := max(p.Model.KnownTime()-s.Age(), judge.Covered)
	if p.hasHitJob {
		wait = known
	} else if s.HasBrokenCall() {
		wait = p.Model.TimeForJobs(s.Timers(), known)
	}
	if wait > 0 && !p.IsOver() {
		s.Idle(system.Limit{Length: wait, Events: system.EventsToRecheck})
		p.checkpoint(p.Read)
	}
}

// unprovenSteps returns the steps that have yet to show that the service has recovered.
func (p *Player) unprovenSteps() (steps []int) {
	for _, r := range p.racers {
		if r.Role == judge.RoleStep && !r.Got.OK() && !r.Got.IsAsListed {
			steps = append(steps, r.Index)
		}
	}
	all := judge.FirstSteps(len(p.Steps)).Steps()
	switch {
	case !p.System.HasFault():
		return steps
	case p.next < len(all) || p.hasServed:
		return all[p.next:]
	}
	return []int{p.LastRequest()}
}

// probe sends steps for which no reference may exist, so they only must not hang. The run still
// gets its restart if a serial run happens to explain what they have done.
func (p *Player) probe(steps []int) {
	var ops judge.Group
	for _, step := range steps {
		var op *judge.Op
		waited := p.System.Poll(p.LimitOf(p.Model.Settle+p.patience(0)), func() bool {
			p.record.Remove(op)
			op, _ = p.sendStep(step)
			return !op.Answer.ShowsOutage()
		})
		op.IsProbe, op.IsStruck = true, p.verdict.IsEndUnknown || len(p.Allowed) > 0
		op.Waited, ops = waited, append(ops, op)
		if !p.Check() {
			return
		}
		p.PauseAfter(step)
	}
	if len(ops) > 0 && p.awaitsRestart() {
		p.hasStopped = !p.explainsProbes(ops)
	}
}

func (p *Player) explainsProbes(probes judge.Group) bool {
	succeeded := slices.DeleteFunc(probes, func(op *judge.Op) bool { return !op.Answer.OK() })
	if len(succeeded) > 0 && p.verdict.RestsAfter > 0 {
		return false
	}
	for _, op := range succeeded {
		op.IsProbe = false
	}
	state := p.look(p.Read, nil)
	if p.explains(judge.Quick).Holds {
		return true
	}
	p.record.Remove(state)
	return false
}

func (p *Player) awaitsRestart() bool {
	hasOnlyRead := len(p.racers) > 0 && p.racers[0].Role == judge.RoleRead
	return p.compares() && !p.isDurable && !hasOnlyRead && p.Model.MayRestart
}

// restart demands that the state survives a clean restart. A run has one such restart.
func (p *Player) restart() {
	if !p.awaitsRestart() {
		return
	}
	if last := p.record.Groups[len(p.record.Groups)-1][0]; last.Role == judge.RoleStep {
		p.checkpoint(p.Read)
	}
	op := &judge.Op{Move: judge.MoveOf(judge.RoleRestart)}
	if age := p.System.Age(); age > judge.Covered && p.System.HasFault() && !p.restartsFirst {
		op.After = age.Truncate(time.Minute) + time.Minute
	}
	if p.isDurable = true; p.compares() && p.System.Restart() {
		p.System.HasInterruptedJob = p.verdict.IsAtWork
		p.record.Add(op)
		p.checkpoint(p.Read)
	}
}
