package play

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// resolve finds out what has become of a step that has not ended as listed. The client retries the
// step unless it has happened. The marks Idempotent and Once promise what a retry does even then.
func (p *Player) resolve(first *judge.Op) {
	step, last := p.Steps[first.Index], first
	switch {
	case first.Answer.OK(): // It should have been refused.
		first.IsLastTry = true
		p.awaitBriefly(p.Read)
	case step.Prepares, step.IsRefused:
		last = p.insist(first.Index, first, nil)
	default:
		state, v := p.awaitBriefly(func() *judge.Reading { return readWithout(p.Client, first.Index) })
		hasHappened := v.Holds && v.End.Extent() > first.Index
		if !hasHappened || step.IsIdempotent || step.IsOnce {
			state.IsProvisional = true
			last = p.insist(first.Index, first, &stateBeforeRetry{state.Reading, hasHappened})
		}
	}
	if p.Check() && !last.Answer.OK() && !step.IsRefused {
		p.Session = p.Session.Without(step.Saves)
		p.isOffList = p.Spec.Steps[first.Index].Supplies
	}
	p.isOffList = p.isOffList || p.verdict.End.Extent() != p.next
}

// stateBeforeRetry is what the client has seen after a step's first try.
type stateBeforeRetry struct {
	*judge.Reading
	showsStep bool
}

// readWithout reads without the values that a step may have replaced.
func readWithout(c *client.Client, step int) *judge.Reading {
	saves, old := c.Steps[step].Saves, c.Session
	c.Session = old.Without(saves)
	got := c.Read()
	c.Session = c.Session.Clone()
	for _, s := range saves {
		if old.Has(s.Name) && !c.Session.Has(s.Name) {
			c.Session.Values[s.Name] = old.Values[s.Name]
		}
	}
	return got
}

// insist sends a step until it succeeds, or until a serial run explains its failure. It records the
// last try and the state after it. first and early may be nil.
func (p *Player) insist(step int, first *judge.Op, early *stateBeforeRetry) (last *judge.Op) {
	var state *judge.Op
	var isDone, hasDroppedEffect bool
	try := func() bool {
		hasDroppedEffect = hasDroppedEffect || first == nil && last != nil && !last.Answer.IsDeclined()
		p.record.Remove(last)
		p.record.Remove(state)
		last, _ = p.sendStep(step)
		last.FirstTry, last.IsLastTry, state = first, true, nil
		if isDone = p.endsTries(last); !isDone {
			state = p.look(func() *judge.Reading { return readWithout(p.Client, step) }, nil)
			if early != nil {
				state.Reading.Overdue = early.Reading
			}
			isDone = p.explains(judge.Thorough).Holds
		}
		return isDone
	}
	patience := p.patience(p.Model.SlowJobTime())
	waited := p.System.Poll(p.LimitOf(p.Model.Settle+patience), try)
	if !isDone && patience < p.Model.LeaseTime() && last.Answer.Reason == judge.RateLimited {
		waited += p.System.Poll(p.LimitOf(p.Model.LeaseTime()), try) // The first try may have used up the quota.
	}
	last.Waited, p.hasServed = waited, last.Answer.IsServed()
	if hasDroppedEffect && state == nil { // No first try stands for the failed tries, which may have happened.
		p.hasStopped = true
	} else if state == nil {
		p.awaitResultOf(last, early)
	}
	return last
}

// endsTries reports whether a response is the service's last word, whatever the state is.
func (p *Player) endsTries(op *judge.Op) bool {
	switch got, step := op.Answer, p.Steps[op.Index]; {
	case got.OK():
		return true
	case step.Prepares:
		return got.IsServed()
	case step.IsRefused:
		return got.EndsLike(&p.Model.Steps[op.Index].Answer.Answer)
	}
	return op.FirstTry == nil && op.Answer.Outcome == judge.Refused
}

func (p *Player) awaitResultOf(last *judge.Op, early *stateBeforeRetry) {
	step, after := p.Steps[last.Index], judge.FirstSteps(last.Index+1)
	if last.FirstTry != nil && (early == nil || !early.showsStep) {
		p.Session = p.Session.UnsureOf(step.Saves)
	}
	p.PauseAfter(last.Index)
	if step.Prepares {
		p.awaitBriefly(p.Read)
		return
	}
	state, isRight := p.await(p.Read)
	rest, wasInvisible := p.Model.RestTime(after), false
	if isRight && rest > 0 && early != nil && !early.showsStep {
		system.InSimulator(func() { wasInvisible = judge.Fits(p.Spec, early.Reading, after) })
	}
	if wasInvisible { // Only the step's slow job shows how often the step has happened.
		time.Sleep(rest)
		p.record.Remove(state)
		p.await(p.readFinal)
	}
}
