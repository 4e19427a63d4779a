package engine

// sendInOrder sends the steps in order while faults strike, and waits until the faults are over.
//
// The client stops after the step that a fault has hit. So only one step has an unknown outcome,
// and no later step can cover up a loss.
func sendInOrder(p *player, _ attempt) {
	p.sendUntilHit()
	awaitEndOfFaults(p.client)
	p.report(p.model.failure)
}

func (p *player) sendUntilHit() {
	s := p.system
	for i, step := range p.steps {
		inSimulator(func() { s.Plan.Survey().BeginStep(step.name, !step.prepares) })
		op, got := p.sendStep(i)
		p.struck = op.Actor
		hasJob := p.model.steps[i].hasShortJob
		// After a fault, an error of unknown class need not be the refusal that the step is marked for.
		if !got.isAsListed || !got.IsServed() && s.hasFired(anyFault) {
			op.IsStruck, p.failed = true, op
			p.hasHitJob = hasJob && s.hasGoneDown() // The job can begin before the response.
			return
		}
		p.pauseAfter(i)
		if jobMayHaveFailed := len(p.allowed) > 0 && hasJob && s.hasFired(anyFault); jobMayHaveFailed || s.hasGoneDown() || s.hasBrokenCall() {
			p.hasHitJob = hasJob
			return
		}
	}
	inSimulator(s.Plan.Survey().EndSteps)
	s.restsAt, p.hasHitJob = s.now()+p.model.busyAfterSteps(), p.model.slowJobTime() > 0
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
