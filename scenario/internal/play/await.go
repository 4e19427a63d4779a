package play

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// look reads the state, and adds it to the history in place of an earlier try, which may be nil.
func (p *Player) look(read func() *judge.Reading, earlier *judge.Op) *judge.Op {
	p.record.Remove(earlier)
	op := &judge.Op{Move: judge.MoveOf(judge.RoleState), Reading: read()}
	p.record.Add(op)
	return op
}

func (p *Player) explains(depth judge.Depth) judge.Verdict {
	return p.ask(func(s *judge.Spec, h *judge.History) judge.Verdict { return judge.Explains(s, h, depth) }, p.guessExplained)
}

// awaitBriefly reads until a serial run explains the state, for as long as short background work may take.
func (p *Player) awaitBriefly(read func() *judge.Reading) (state *judge.Op, v judge.Verdict) {
	p.System.PollState(p.LimitOf(p.Model.Settle), func() (*judge.Reading, bool) {
		state = p.look(read, state)
		v = p.explains(judge.Quick)
		return state.Reading, v.Holds
	})
	if !v.Holds {
		v = p.explains(judge.Thorough)
	}
	if !v.Holds {
		state.Waited = p.Model.Settle
	}
	return state, v
}

// await is like awaitBriefly, but also gives the service the time to recover.
func (p *Player) await(read func() *judge.Reading) (state *judge.Op, isRight bool) {
	state, v := p.awaitBriefly(read)
	if v.Holds {
		return state, true
	}
	patience, overdue := p.patience(p.slowWork()), state.Reading
	if patience == 0 {
		return state, false
	}
	waited := p.System.PollState(p.LimitOf(patience), func() (*judge.Reading, bool) {
		state = p.look(read, state)
		state.Reading.Overdue = overdue
		isRight = p.explains(judge.Thorough).Holds
		return state.Reading, isRight
	})
	state.Waited, state.HasOutwaited = p.Model.Settle+waited, waited > p.Model.ShortJobTime()+2*p.Model.CacheTime
	return state, isRight
}

// checkpoint waits for a state that a serial run explains, and has the history judged.
func (p *Player) checkpoint(read func() *judge.Reading) {
	if p.compares() {
		p.await(read)
		p.Check()
	}
}

// slowWork returns how long caches and slow jobs may take, if only their fields are wrong.
func (p *Player) slowWork() time.Duration {
	late := p.Model.ChangeLate
	if len(late) == 0 {
		return 0
	}
	v := p.ask(func(s *judge.Spec, h *judge.History) judge.Verdict { return judge.DiffersOnlyIn(s, h, late) }, noGuess)
	if !v.Holds {
		return 0
	}
	return p.Model.CacheTime + p.Model.RestTime(v.End)
}

// patience returns how much longer than usual the service may take. After a crash or a lost
// connection it may wait for a lease, and after a racing read for a cache. Otherwise it gets only
// the time that it has needed in the reference runs.
func (p *Player) patience(slowWork time.Duration) time.Duration {
	hasRead := func(g judge.Group) bool { return g[len(g)-1].Role == judge.RoleRead }
	if p.System.MayHaveLeftLease(p.Model.BackEnds) || slices.ContainsFunc(p.record.Groups, hasRead) {
		return p.Model.LeaseTime()
	}
	return p.Model.ShortJobTime() + slowWork
}

// LimitOf returns the limit of a wait that ends in a failure.
func (p *Player) LimitOf(length time.Duration) system.Limit {
	if p.IsPatient {
		return p.Model.LimitOf(length)
	}
	return system.Limit{Length: length, Events: min(system.EventsToSuspect, p.Model.MostEvents)}
}

// readFinal reads when slow jobs have had their time.
func (p *Player) readFinal() *judge.Reading {
	got := p.Read()
	got.IsFinal = true
	return got
}
