package engine

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// sendInOrder sends the steps in order while faults strike, and has them judged as kept and whole.
//
// The client stops after the step that a fault has hit, and reads the state when the faults are over. So only one step
// has an unknown outcome, and no later step can cover up a loss. The other steps follow without faults.
func sendInOrder(c *checker, _ attempt, ends []judge.Sequence) {
	done, refusal, hasHitJob := sendUntilHit(c.client)
	awaitEndOfFaults(c.client)
	if c.model.failure != nil {
		c.report(c.model.failure)
		return
	}
	v := judge.Verdict{End: ends[done], CanContinue: true}
	if refusal != nil {
		v = resolve(c, done, refusal)
	}
	if !v.Passes() || v.IsEndUnknown {
		return
	}
	canContinue := checkLasting(c, v.End).CanContinue && v.CanContinue
	for next := len(v.End.Steps); canContinue && next < len(c.steps); next++ {
		v.End = ends[next+1]
		if got := c.send(next); !got.isAsListed {
			v = resolve(c, next, got)
			canContinue = v.CanContinue
		}
		c.pauseAfter(next)
	}
	if !c.isOver() && !v.IsEndUnknown {
		checkToTheEnd(c, v.End, hasHitJob)
	}
}

// sendUntilHit returns how many steps have succeeded, and the answer to the next step if that has failed. hasHitJob says
// that a fault may have struck background work.
func sendUntilHit(c *client) (done int, refusal *answer, hasHitJob bool) {
	plan := c.system.Plan
	for i, step := range c.steps {
		inSimulator(func() { plan.Survey().BeginStep(step.name, !step.prepares) })
		// After a fault, the error of a Go function need not be the refusal that the step is marked for.
		if got := c.send(i); !got.isAsListed || got.Problem == judge.AnError && c.system.hasFired(anyFault) {
			return i, got, c.model.steps[i].hasShortJob && c.system.hasGoneDown() // the job can begin before the answer
		}
		c.pauseAfter(i)
		jobMayHaveFailed := len(c.allowed) > 0 && c.model.steps[i].hasShortJob && c.system.hasFired(anyFault)
		if c.system.hasGoneDown() || c.system.hasBrokenCall() || jobMayHaveFailed {
			return i + 1, nil, c.model.steps[i].hasShortJob
		}
	}
	inSimulator(plan.Survey().EndSteps)
	c.system.restsAt = c.system.now() + c.model.busyAfterSteps()
	return len(c.steps), nil, c.model.slowJobTime() > 0
}

// awaitEndOfFaults waits for the quiet phase. The fault phase can be long, so that faults reach the end of a slow job.
// A run whose faults are over does not wait for that, because a lock or a lost item could expire meanwhile.
func awaitEndOfFaults(c *client) {
	plan := c.system.Plan
	if c.model.slowJobTime() > 0 {
		c.system.sleepUntil(plan.Ready + c.model.faultPhase())
	}
	if c.model.slowJobTime() == 0 || !c.system.faultsAreOver() {
		c.system.sleepUntil(plan.Quiet)
	}
	inSimulator(plan.EndSurvey)
	c.system.endDeadSessions()
}

// checkKept waits for the end of a sequence, and has it judged.
func checkKept(c *checker, read func() *judge.Reading, end judge.Sequence, afterRestart bool) judge.Verdict {
	got, _ := c.await(read, end)
	got.AfterRestart = afterRestart
	return c.consult(func(s *judge.Spec) judge.Verdict { return judge.Kept(s, end, got) })
}

// checkLasting is like checkKept, and also demands that the state survives a clean restart.
func checkLasting(c *checker, end judge.Sequence) judge.Verdict {
	v := checkKept(c, c.read, end, false)
	if !v.Passes() || !c.system.restart() {
		return v
	}
	c.system.hasInterruptedJob = v.IsAtWork
	return checkKept(c, c.read, end, true)
}

// checkToTheEnd reads again when the run is over, because a worker may still repeat something. It then waits for slow
// jobs, and for the lease of an interrupted job.
func checkToTheEnd(c *checker, end judge.Sequence, hasHitJob bool) {
	c.system.sleepUntil(c.system.Plan.End)
	v := checkKept(c, c.read, end, false)
	if v.Passes() && hasHitJob {
		c.system.idle(limit{max(c.model.knownTime()-c.system.age(), judge.Covered), eventsToRecheck})
		v = checkKept(c, c.read, end, false)
	}
	if v.Passes() && v.RestsAfter > 0 {
		time.Sleep(v.RestsAfter)
		checkKept(c, c.readFinal, end, c.system.hasInterruptedJob && !c.system.hasFired(anyFault))
	}
}
