package play

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// proveSubscribers sends further steps after a race of a subscriber, because only a later event
// shows whether the service still knows that subscriber.
func (p *Player) proveSubscribers(a trial.Attempt) {
	hasSubscriber := slices.ContainsFunc(a.Sides, func(side judge.Actor) bool { return p.SubscriberOf(side) != nil })
	if !hasSubscriber || a.Has(judge.RoleSignal) || !p.compares() {
		return
	}
	if a.Has(judge.RoleReconnect) {
		p.resume()
	} else {
		time.Sleep(trial.HoldLength(p.Model, a)) // A subscriber can have its response while its handler is still held up.
	}
	for _, r := range p.racers {
		if r.Role == judge.RoleStep {
			p.next = max(p.next, r.Index+1)
		}
	}
	for step := min(p.next, p.LastRequest()); step <= p.LastRequest(); step++ {
		op, got := p.sendStep(step)
		op.IsLastTry = !got.IsAsListed
		if p.PauseAfter(step); !got.IsAsListed || p.Model.CausesEvents(step) {
			break
		}
	}
	p.checkpoint(p.Read)
}

func (p *Player) resume() {
	p.ResumeStreams()
	p.record.Add(&judge.Op{Move: judge.MoveOf(judge.RoleResume)})
}

// resumeAfterFault compares the events of the steps that follow a failed call. Other faults can
// break a connection unnoticed, and the events of a slow job can come at any time.
func (p *Player) resumeAfterFault() {
	isNoCall := func(_ fault.Fault, area fault.Area) bool { return area != fault.AreaCall }
	s := p.System
	if len(p.Streams) > 0 && p.isOnList() && len(p.Model.ChangeLate) == 0 && s.HasBrokenCall() && !s.HasFired(isNoCall) {
		p.resume()
	}
}
