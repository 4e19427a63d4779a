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
	if p.Router.First = 0; p.failed != nil { // The retry goes to a replica that has the earlier steps.
		p.Router.First = p.Router.Latest
	}
	s.SleepUntil(s.Plan.Quiet)
	s.EndDeadSessions()
	if late := s.Age() + p.Model.Settle; late > p.Model.Lateness() {
		p.Spec.Lateness = late.Truncate(time.Minute) + time.Minute
	}
	// If time changes the state, a reference vouches only for a sequence whose last step is late.
	p.isOffList = len(p.Model.ChangeLate) > 0
	p.Report(p.Model.Failure)
}

// sendUntilUnsure sends steps for as long as the client knows that no step overtakes an earlier step.
func (p *Player) sendUntilUnsure() {
	s := p.System
	sentInOutage := false
	mayBeLocal := false // The outage may have kept the latest step from the other replicas.
	for i, step := range p.Steps {
		isInOutage := s.HasFault()
		switch {
		case i == len(p.Steps)-1 && sentInOutage: // The last step is kept for the healed cluster.
			return
		case mayBeLocal && p.IsAway(&step.Action, p.Router.Latest):
			return
		case mayBeLocal:
			p.Router.First = p.Router.Latest
		case isInOutage: // So both sides of a partition get steps.
			p.Router.First = i
		}
		op, got := p.sendStep(i)
		p.struck, sentInOutage = op.Actor, isInOutage
		hasJob := p.Model.Steps[i].HasShortJob
		p.hasHitJob = hasJob || p.Model.SlowJobTime() > 0
		if !got.IsAsListed || !got.IsServed() && s.HasFault() {
			op.IsStruck, p.failed = true, op
			return
		}
		// The search begins an outage at the very end of the pause, if it aims at the next step.
		time.Sleep(p.Model.Steps[i].Pause - system.Moment)
		if s.HasFault() && (hasJob || isInOutage && len(p.Model.ChangeLate) > 0) {
			return // The outage may hold up the step's background work.
		}
		mayBeLocal = s.HasFault() && p.mayReplicateLater()
		time.Sleep(system.Moment)
	}
}

// mayReplicateLater reports whether each replica may take steps on its own, and pass them on afterward. Such a service
// is free to order the steps that different replicas have taken during an outage.
func (p *Player) mayReplicateLater() bool {
	hasLeader := len(p.Model.Election.Refusals) > 0
	return !hasLeader && p.System.ReplicasTalk()
}
