package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// settle waits for the first state after the disturbance. If no serial run explains that state, the
// client does what may repair it: it retries the failed steps, and lets the job run again.
func (p *player) settle(a attempt) {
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
		p.await(p.read)
	case a.restarts:
		p.tellLossFromCache(state)
	}
	p.check()
}

func (p *player) awaitFirstState(a attempt) (state *judge.Op, isRight bool) {
	if !a.has(judge.RoleJob) {
		return p.await(p.read)
	}
	time.Sleep(p.model.settle) // The references wait as long, and a job may run often.
	state, v := p.awaitBriefly(p.read)
	return state, v.Holds
}

// tellLossFromCache restarts the servers once more, after reads have raced right after a restart.
// If that does not cure the state, the first restart is to blame and the reads are not.
func (p *player) tellLossFromCache(state *judge.Op) {
	if !p.system.restart() {
		return
	}
	state.IsProvisional = true
	if again, v := p.awaitBriefly(p.read); v.Holds {
		p.record.Remove(again)
		state.IsProvisional = false
	}
}

// lateRestart is the first revision of schedules in which the process that has met a fault goes on.
// The pins of earlier revisions may need a restart right after their fault.
const lateRestart = 3

// letRecover gives more work to the processes that have met a fault. A restart would repair what
// the fault has left in their memory, so it comes early only if there is no such process.
func (p *player) letRecover() {
	s := p.system
	isRace, hasFault := len(p.racers) > 0, s.hasFault()
	p.restartsFirst = p.restartsFirst || s.revision() < lateRestart
	if !isRace {
		if !hasFault || p.restartsFirst {
			p.restart()
		}
		p.resumeAfterFault()
		p.sendRemainingSteps()
		if hasFault && !p.restartsFirst {
			p.repeatLastStep()
		}
		if !s.hasSurvivor() {
			p.restart()
		}
		p.letJobsFire()
	}
	if p.compares() && p.verdict.RestsAfter > 0 {
		time.Sleep(p.verdict.RestsAfter)
		p.checkpoint(p.readFinal)
	}
	if !p.restartsFirst && !p.isOver() {
		p.awaitStruckJobs()
		p.probe(p.unprovenSteps())
		p.planFollowUps()
	}
}

// planFollowUps asks for the runs that check what this run cannot check.
func (p *player) planFollowUps() {
	hasBrokenCall := p.system.hasBrokenCall()
	if hasBrokenCall && len(p.keptFor(p.model.settle/2).Beyond(p.model.heldAtRest)) > 0 {
		p.followUps = append(p.followUps, mode{repeatsFault: true})
	}
	// If a step has swallowed the error of its write, a later step may have stored the data after all.
	mayHaveCoveredLoss := hasBrokenCall && p.failed == nil && p.struck.Role == judge.RoleStep
	missesRestart := p.hasStopped && !p.isDurable && (hasBrokenCall || len(p.racers) > 0)
	if (mayHaveCoveredLoss || missesRestart) && p.model.mayRestart && !p.verdict.IsEndUnknown {
		p.followUps = append(p.followUps, mode{restartsFirst: true})
	}
}

// isOnList reports whether the next step must end as it does in the listed order.
func (p *player) isOnList() bool { return p.compares() && p.verdict.CanContinue && !p.isOffList }

func (p *player) sendRemainingSteps() {
	for step := p.next; step < len(p.steps) && p.isOnList(); step++ {
		op, got := p.sendStep(step)
		if p.hasServed = got.isAsListed && (p.hasServed || p.steps[step].stream == nil); !got.isAsListed {
			op.IsStruck = true // It may have met a connection that the fault has broken.
			p.resolve(op)
		}
		p.pauseAfter(step)
	}
}

// repeatLastStep sends the last step again, if the fault has left no other step. A reference can
// vouch for that repeat only if no deadline has passed, and if no process has lost its memory.
func (p *player) repeatLastStep() {
	isComparable := p.verdict.RestsAfter == 0 && !p.system.hasGoneDown() && p.system.age() < p.model.lateness()
	if last := p.lastRequest(); p.isOnList() && !p.hasServed && isComparable && !p.steps[last].prepares {
		p.insist(last, nil, nil)
		p.check()
	}
}

// letJobsFire reads again when the run is over, because a worker may still repeat something. It
// then waits for the jobs that have not run since a failed call, and for the lease of an
// interrupted job.
func (p *player) letJobsFire() {
	s := p.system
	s.sleepUntil(max(s.Plan.End, s.Plan.Quiet+p.model.settle))
	p.checkpoint(p.read)
	var wait time.Duration
	known := max(p.model.knownTime()-s.age(), judge.Covered)
	if p.hasHitJob {
		wait = known
	} else if s.hasBrokenCall() {
		wait = p.model.timeForJobs(s.timers(), known)
	}
	if wait > 0 && !p.isOver() {
		s.idle(limit{wait, eventsToRecheck})
		p.checkpoint(p.read)
	}
}

// unprovenSteps returns the steps that have yet to show that the service has recovered.
func (p *player) unprovenSteps() (steps []int) {
	for _, r := range p.racers {
		if r.Role == judge.RoleStep && !r.got.OK() && !r.got.isAsListed {
			steps = append(steps, r.Index)
		}
	}
	all := judge.FirstSteps(len(p.steps)).Steps()
	switch {
	case !p.system.hasFault():
		return steps
	case p.next < len(all) || p.hasServed:
		return all[p.next:]
	}
	return []int{p.lastRequest()}
}

// probe sends steps for which no reference may exist, so they only must not hang. The run still
// gets its restart if a serial run happens to explain what they have done.
func (p *player) probe(steps []int) {
	var ops judge.Group
	for _, step := range steps {
		var op *judge.Op
		waited := p.system.poll(p.limitOf(p.model.settle+p.patience(0)), func() bool {
			p.record.Remove(op)
			op, _ = p.sendStep(step)
			return !op.Answer.ShowsOutage()
		})
		op.IsProbe, op.IsStruck = true, p.verdict.IsEndUnknown || len(p.allowed) > 0
		op.Waited, ops = waited, append(ops, op)
		if !p.check() {
			return
		}
		p.pauseAfter(step)
	}
	if len(ops) > 0 && p.awaitsRestart() {
		p.hasStopped = !p.explainsProbes(ops)
	}
}

func (p *player) explainsProbes(probes judge.Group) bool {
	succeeded := slices.DeleteFunc(probes, func(op *judge.Op) bool { return !op.Answer.OK() })
	if len(succeeded) > 0 && p.verdict.RestsAfter > 0 {
		return false
	}
	for _, op := range succeeded {
		op.IsProbe = false
	}
	state := p.look(p.read, nil)
	if p.explains(judge.Quick).Holds {
		return true
	}
	p.record.Remove(state)
	return false
}

func (p *player) awaitsRestart() bool {
	hasOnlyRead := len(p.racers) > 0 && p.racers[0].Role == judge.RoleRead
	return p.compares() && !p.isDurable && !hasOnlyRead && p.model.mayRestart
}

// restart demands that the state survives a clean restart. A run has one such restart.
func (p *player) restart() {
	if !p.awaitsRestart() {
		return
	}
	if last := p.record.Groups[len(p.record.Groups)-1][0]; last.Role == judge.RoleStep {
		p.checkpoint(p.read)
	}
	op := &judge.Op{Move: moveOf(judge.RoleRestart)}
	if age := p.system.age(); age > judge.Covered && p.system.hasFault() && !p.restartsFirst {
		op.After = age.Truncate(time.Minute) + time.Minute
	}
	if p.isDurable = true; p.compares() && p.system.restart() {
		p.system.hasInterruptedJob = p.verdict.IsAtWork
		p.record.Add(op)
		p.checkpoint(p.read)
	}
}
