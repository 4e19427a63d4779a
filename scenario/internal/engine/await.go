package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// look reads the state, and adds it to the history in place of an earlier try, which may be nil.
func (p *player) look(read func() *judge.Reading, earlier *judge.Op) *judge.Op {
	p.record.Remove(earlier)
	op := &judge.Op{Move: moveOf(judge.RoleState), Reading: read()}
	p.record.Add(op)
	return op
}

func (p *player) explains(depth judge.Depth) judge.Verdict {
	return p.ask(func(s *judge.Spec, h *judge.History) judge.Verdict { return judge.Explains(s, h, depth) }, p.guessExplained)
}

// awaitBriefly reads until a serial run explains the state, for as long as short background work may take.
func (p *player) awaitBriefly(read func() *judge.Reading) (state *judge.Op, v judge.Verdict) {
	p.system.pollState(p.limitOf(p.model.settle), func() (*judge.Reading, bool) {
		state = p.look(read, state)
		v = p.explains(judge.Quick)
		return state.Reading, v.Holds
	})
	if !v.Holds {
		v = p.explains(judge.Thorough)
	}
	if !v.Holds {
		state.Waited = p.model.settle
	}
	return state, v
}

// await is like awaitBriefly, but also gives the service the time to recover.
func (p *player) await(read func() *judge.Reading) (state *judge.Op, isRight bool) {
	state, v := p.awaitBriefly(read)
	if v.Holds {
		return state, true
	}
	patience, overdue := p.patience(p.slowWork()), state.Reading
	if patience == 0 {
		return state, false
	}
	waited := p.system.pollState(p.limitOf(patience), func() (*judge.Reading, bool) {
		state = p.look(read, state)
		state.Reading.Overdue = overdue
		isRight = p.explains(judge.Thorough).Holds
		return state.Reading, isRight
	})
	state.Waited, state.HasOutwaited = p.model.settle+waited, waited > p.model.shortJobTime()+2*p.model.cacheTime
	return state, isRight
}

// checkpoint waits for a state that a serial run explains, and has the history judged.
func (p *player) checkpoint(read func() *judge.Reading) {
	if p.compares() {
		p.await(read)
		p.check()
	}
}

// slowWork returns how long caches and slow jobs may take, if only their fields are wrong.
func (p *player) slowWork() time.Duration {
	late := p.model.changeLate
	if len(late) == 0 {
		return 0
	}
	v := p.ask(func(s *judge.Spec, h *judge.History) judge.Verdict { return judge.DiffersOnlyIn(s, h, late) }, noGuess)
	if !v.Holds {
		return 0
	}
	return p.model.cacheTime + p.model.restTime(v.End)
}

// patience returns how much longer than usual the service may take. After a crash or a lost
// connection it may wait for a lease, and after a racing read for a cache. Otherwise it gets only
// the time that it has needed in the reference runs.
func (p *player) patience(slowWork time.Duration) time.Duration {
	hasRead := func(g judge.Group) bool { return g[len(g)-1].Role == judge.RoleRead }
	if p.system.mayHaveLeftLease(p.model.backEnds) || slices.ContainsFunc(p.record.Groups, hasRead) {
		return p.model.leaseTime()
	}
	return p.model.shortJobTime() + slowWork
}

// limitOf returns the limit of a wait that ends in a failure.
func (p *player) limitOf(length time.Duration) limit {
	if p.isPatient {
		return p.model.limitOf(length)
	}
	return limit{length, min(eventsToSuspect, p.model.mostEvents)}
}

// readFinal reads when slow jobs have had their time.
func (p *player) readFinal() *judge.Reading {
	got := p.read()
	got.IsFinal = true
	return got
}
