package play

import (
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// SendInOrder sends the steps in order while faults strike, and waits until the faults are over.
//
// The client stops after the step that a fault has hit. So only one step has an unknown outcome,
// and no later step can cover up a loss.
func SendInOrder(p *Player, _ trial.Attempt) {
	p.sendUntilHit()
	awaitEndOfFaults(p.Client)
	p.Report(p.Model.Failure)
}

func (p *Player) sendUntilHit() {
	s := p.System
	for i, step := range p.Steps {
		system.InSimulator(func() { s.Plan.Survey().BeginStep(step.Name, !step.Prepares) })
		op, got := p.sendStep(i)
		p.struck = op.Actor
		hasJob := p.Model.Steps[i].HasShortJob
		// After a fault, an error of unknown class need not be the refusal that the step is marked for.
		if !got.IsAsListed || !got.IsServed() && s.HasFired(system.AnyFault) {
			op.IsStruck, p.failed = true, op
			p.hasHitJob = hasJob && s.HasGoneDown() // The job can begin before the response.
			return
		}
		p.PauseAfter(i)
		if jobMayHaveFailed := len(p.Allowed) > 0 && hasJob && s.HasFired(system.AnyFault); jobMayHaveFailed || s.HasGoneDown() || s.HasBrokenCall() {
			p.hasHitJob = hasJob
			return
		}
	}
	system.InSimulator(s.Plan.Survey().EndSteps)
	s.RestsAt, p.hasHitJob = s.Now()+p.Model.BusyAfterSteps(), p.Model.SlowJobTime() > 0
}

// awaitEndOfFaults waits for the quiet phase. The fault phase can be long, so that faults reach the end of a slow job.
// A run whose faults are over does not wait for that, because a lock or a lost item could expire meanwhile.
func awaitEndOfFaults(c *client.Client) {
	plan := c.System.Plan
	if c.Model.SlowJobTime() > 0 {
		c.System.SleepUntil(plan.Ready + c.Model.FaultPhase())
	}
	if c.Model.SlowJobTime() == 0 || !c.System.FaultsAreOver() {
		c.System.SleepUntil(plan.Quiet)
	}
	system.InSimulator(plan.EndSurvey)
	c.System.EndDeadSessions()
}
