package play

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// SendAroundOutage sends steps before and during the outage of a replica, and waits until that outage is over. The later
// stages compare the replicas, and send the remaining steps.
//
// No read is sent during the outage, because a correct replica may then be stale.
func SendAroundOutage(p *Player, _ trial.Attempt) {
	s := p.System
	p.Router.OutagesEnd = s.Plan.Quiet
	p.sendUntilUnsure()
	p.Router.First = 0
	s.SleepUntil(s.Plan.Quiet)
	s.EndDeadSessions()
	if late := s.Age() + p.Model.Settle; late > p.Model.Lateness() {
		p.Spec.Lateness = late.Truncate(time.Minute) + time.Minute
	}
	// If time changes the state, a reference vouches only for a sequence whose last step is late.
	p.isOffList = len(p.Model.ChangeLate) > 0
	p.Report(p.Model.Failure)
}

// sendUntilUnsure sends steps for as long as the client knows that all earlier steps are over. During the outage each
// step begins at another replica, so that both sides of a partition get steps.
func (p *Player) sendUntilUnsure() {
	s := p.System
	for i := range p.Steps {
		isInOutage := s.HasFault()
		if isLast := i == len(p.Steps)-1; isLast && p.Router.First > 0 {
			return // It is kept for the healed cluster.
		}
		op, got := p.sendStep(i)
		p.struck = op.Actor
		hasJob := p.Model.Steps[i].HasShortJob
		p.hasHitJob = hasJob || p.Model.SlowJobTime() > 0
		if !got.IsAsListed || !got.IsServed() && s.HasFault() {
			op.IsStruck, p.failed = true, op
			return
		}
		if isInOutage {
			p.Router.First++
		}
		// The search begins an outage at the very end of the pause, if it aims at the next step.
		time.Sleep(p.Model.Steps[i].Pause - system.Moment)
		if s.HasFault() && (hasJob || isInOutage && len(p.Model.ChangeLate) > 0) {
			return // The outage may hold up the step's background work, which the next step must not overtake.
		}
		time.Sleep(system.Moment)
	}
}
