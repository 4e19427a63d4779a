package play

import (
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// A request that waits for another request may share its work, such as a call or a batch. That work must not end when
// the first caller leaves. So a race in which the rival has waited gets a second run, in which the held caller hangs up.

// mayHangUp reports whether the caller of a race's leader can leave while the other side is under way.
func (p *Player) mayHangUp(a trial.Attempt) bool {
	for _, side := range a.Sides {
		if side.Role != judge.RoleStep && side.Role != judge.RoleRead || p.SubscriberOf(side) != nil {
			return false
		}
	}
	return !a.AtOnce && !a.IsLong && len(p.Model.Rules.Only(fault.HangUp)) > 0
}

// overdueAfter returns how long after its start the rival of a held request is known to wait. The hold lasts longer.
func (p *Player) overdueAfter(a trial.Attempt) time.Duration {
	return client.ProfileOf(p.Model, a.Sides[1-a.Leader]).Takes + system.Moment/2
}

// watchRival notes whether the rival, which is about to begin, waits for the held request. A stall inside a mutex makes
// every rival wait, and a mutex shares no result. So that wait counts only if the held request is making a call.
func (p *Player) watchRival(a trial.Attempt) {
	if !p.mayHangUp(a) {
		return
	}
	sent := p.System.Now()
	time.AfterFunc(p.overdueAfter(a), func() {
		if len(p.racers) > 0 || !p.System.IsHeldUp() || p.Pending() < 2 {
			return
		}
		if p.rivalWaits = p.System.HoldsRemoteCall(); !p.rivalWaits {
			wait, ok := p.System.RequestWaitingSince(sent)
			p.rivalWaits = ok && !wait.ForMutex
		}
	})
}

// prepareHangUp makes the leader's request end early. Call the result right before the other side begins.
func (p *Player) prepareHangUp(a trial.Attempt) (begin func()) {
	hangUp := p.InterruptNextCall()
	return func() {
		p.hasCompleteLeader(a) // It takes the same time as in the first run.
		time.AfterFunc(p.overdueAfter(a), func() {
			p.System.HasHungUp, p.System.HasLeftRace = true, true
			p.System.Announce("hangs up on the request that is held up")
			hangUp()
		})
	}
}

// followUpOnWait asks for the second run of a race. In that run, it records the hang-up.
func (p *Player) followUpOnWait(a trial.Attempt) {
	leader, rival := p.racers[a.Leader], p.racers[1-a.Leader]
	switch {
	case p.hangsUp:
		leader.IsStruck, leader.HasHungUp = true, true
		rival.MustSucceed = p.rivalHasSucceeded
		// The references have the values and the cookies of the lost response.
		p.hasStopped = leader.Role == judge.RoleStep && p.Spec.Steps[leader.Index].Supplies
	case p.rivalWaits:
		p.FollowUps = append(p.FollowUps, Mode{hangsUp: true, rivalHasSucceeded: rival.Got.OK()})
	}
}

// settleHangUp compares the state after that run. A step that stays half done is left to the search of call sites,
// whose client retries for much longer.
func (p *Player) settleHangUp() {
	if !p.compares() {
		return
	}
	state, isRight := p.await(p.Read)
	if isRight || !p.repairRace() {
		return
	}
	state.IsProvisional = true
	if retry := p.record.Groups[len(p.record.Groups)-1][0]; retry.Answer.IsDeclined() {
		return
	}
	p.await(p.Read)
}
