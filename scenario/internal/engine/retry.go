package engine

import (
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// resolve finds out what has become of a step that has not ended as listed. The client retries the
// step unless it has happened. The marks Idempotent and Once promise what a retry does even then.
func (p *player) resolve(first *judge.Op) {
	step, last := p.steps[first.Index], first
	switch {
	case first.Answer.OK(): // It should have been refused.
		first.IsLastTry = true
		p.awaitBriefly(p.read)
	case step.prepares, step.isRefused:
		last = p.insist(first.Index, first, nil)
	default:
		state, v := p.awaitBriefly(func() *judge.Reading { return readWithout(p.client, first.Index) })
		hasHappened := v.Holds && v.End.Extent() > first.Index
		if !hasHappened || step.isIdempotent || step.isOnce {
			state.IsProvisional = true
			last = p.insist(first.Index, first, &stateBeforeRetry{state.Reading, hasHappened})
		}
	}
	if p.check() && !last.Answer.OK() && !step.isRefused {
		p.session = p.session.without(step.saves)
		p.isOffList = p.spec.Steps[first.Index].Supplies
	}
	p.isOffList = p.isOffList || p.verdict.End.Extent() != p.next
}

// stateBeforeRetry is what the client has seen after a step's first try.
type stateBeforeRetry struct {
	*judge.Reading
	showsStep bool
}

// readWithout reads without the values that a step may have replaced.
func readWithout(c *client, step int) *judge.Reading {
	saves, old := c.steps[step].saves, c.session
	c.session = old.without(saves)
	got := c.read()
	c.session = c.session.clone()
	for _, s := range saves {
		if old.has(s.Name) && !c.session.has(s.Name) {
			c.session.values[s.Name] = old.values[s.Name]
		}
	}
	return got
}

// insist sends a step until it succeeds, or until a serial run explains its failure. It records the
// last try and the state after it. first and early may be nil.
func (p *player) insist(step int, first *judge.Op, early *stateBeforeRetry) (last *judge.Op) {
	var state *judge.Op
	var isDone, hasDroppedEffect bool
	try := func() bool {
		hasDroppedEffect = hasDroppedEffect || first == nil && last != nil && !last.Answer.IsDeclined()
		p.record.Remove(last)
		p.record.Remove(state)
		last, _ = p.sendStep(step)
		last.FirstTry, last.IsLastTry, state = first, true, nil
		if isDone = p.endsTries(last); !isDone {
			state = p.look(func() *judge.Reading { return readWithout(p.client, step) }, nil)
			if early != nil {
				state.Reading.Overdue = early.Reading
			}
			isDone = p.explains(judge.Thorough).Holds
		}
		return isDone
	}
	patience := p.patience(p.model.slowJobTime())
	waited := p.system.poll(p.limitOf(p.model.settle+patience), try)
	if !isDone && patience < p.model.leaseTime() && last.Answer.Reason == judge.RateLimited {
		waited += p.system.poll(p.limitOf(p.model.leaseTime()), try) // The first try may have used up the quota.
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
func (p *player) endsTries(op *judge.Op) bool {
	switch got, step := op.Answer, p.steps[op.Index]; {
	case got.OK():
		return true
	case step.prepares:
		return got.IsServed()
	case step.isRefused:
		return got.EndsLike(&p.model.steps[op.Index].answer.Answer)
	}
	return op.FirstTry == nil && op.Answer.Outcome == judge.Refused
}

func (p *player) awaitResultOf(last *judge.Op, early *stateBeforeRetry) {
	step, after := p.steps[last.Index], judge.FirstSteps(last.Index+1)
	if last.FirstTry != nil && (early == nil || !early.showsStep) {
		p.session = p.session.unsureOf(step.saves)
	}
	p.pauseAfter(last.Index)
	if step.prepares {
		p.awaitBriefly(p.read)
		return
	}
	state, isRight := p.await(p.read)
	rest, wasInvisible := p.model.restTime(after), false
	if isRight && rest > 0 && early != nil && !early.showsStep {
		inSimulator(func() { wasInvisible = judge.Fits(p.spec, early.Reading, after) })
	}
	if wasInvisible { // Only the step's slow job shows how often the step has happened.
		time.Sleep(rest)
		p.record.Remove(state)
		p.await(p.readFinal)
	}
}
