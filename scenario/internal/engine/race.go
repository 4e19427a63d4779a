package engine

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// racer is a side of a race.
type racer struct {
	*judge.Op
	got  *answer // nil for a job
	from session // the session before the race

	isAfterRival bool // the rival had its response when this side began
}

// overlap sends the leading side of a race. It sends the other side as soon as something is held up,
// or else when the leader has had its response and its pause. It calls between before that.
func (c *client) overlap(a attempt, between func()) []racer {
	const interval = 5 * time.Millisecond
	racers := make([]racer, len(a.sides))
	for side := range racers {
		racers[side] = racer{Op: &judge.Op{Move: a.moveOf(side), IsStruck: a.isLong}, from: c.session}
	}
	act := func(side int) {
		r := &racers[side]
		r.isAfterRival = racers[1-side].got != nil
		if r.got = actorOf(r.Actor).act(c, r.from, r.Side); r.got != nil {
			r.Answer = &r.got.Answer
		}
	}
	followed, isOver := make(chan struct{}, 1), false
	go func() {
		for !a.atOnce && !isOver && !c.system.isHeldUp() {
			time.Sleep(interval)
		}
		between()
		act(1 - a.leader)
		followed <- struct{}{}
	}()
	act(a.leader)
	pause := actorOf(a.sides[a.leader]).profile(c.model).pause
	if a.sides[1-a.leader].Role == judge.RoleJob || a.isPrompt { // A timer does not wait.
		pause = 0
	}
	defer time.AfterFunc(pause, func() { isOver = true }).Stop()
	<-followed
	return racers
}

// race lets the two sides of a trial overlap, and waits for their background work.
func race(p *player, a attempt) {
	p.racers = p.overlap(a, func() {})
	for _, r := range p.racers {
		p.describeOverlap(a, r)
		if s := p.streamOf(r.Actor); s != nil && r.Role == judge.RoleStep {
			s.hasRaced = true
		}
	}
	p.keepValuesOf(p.racers)
	for _, r := range p.racers {
		if r.Overlap != nil {
			r.Reading = p.readingOfOne(r.Index, r.got)
		}
	}
	if a.isPair() { // The background work of both steps runs at the same time.
		time.Sleep(max(p.model.steps[a.sides[0].Index].pause, p.model.steps[a.sides[1].Index].pause))
	} else {
		actorOf(a.sides[0]).awaitWork(p.client)
		actorOf(a.sides[1]).awaitWork(p.client)
	}
	for _, r := range p.racers {
		if r.Overlap != nil {
			r.Overlap.Again = p.rereadFrom(r.from, r.Index)
		}
	}
	p.record.Add(p.racers[0].Op, p.racers[1].Op)
	p.record.Held, p.record.HasDeadlocked = a.held(), p.system.Services.HaveDeadlocked()
}

// describeOverlap records how a read or a job has met its rival.
func (p *player) describeOverlap(a attempt, r racer) {
	if r.Role == judge.RoleJob {
		r.Job = &judge.JobRun{Name: p.model.jobs[r.Index].name, Others: p.otherJobsDue(r.Index)}
	}
	if r.Role == judge.RoleRead {
		hasWaitedForRival := r.got.Took > p.model.reads[r.Index].took+moment/2
		r.Overlap = &judge.Overlap{
			Before:        p.readingOfOne(r.Index, r.got),
			IsOvertaken:   a.atOnce || a.sides[a.leader] == r.Actor || hasWaitedForRival,
			IsAfterAnswer: r.isAfterRival,
		}
	}
}

// keepValuesOf remembers what the steps of a race have saved. The second side wins in every order,
// so that the reads ask for the same things.
func (c *client) keepValuesOf(racers []racer) {
	for _, r := range racers {
		if r.Role == judge.RoleStep {
			c.session = c.session.with(r.got)
		}
	}
	if len(racers) == 2 && racers[0].IsRacing && racers[0].Actor == racers[1].Actor && racers[0].got.OK() {
		c.otherSession = new(c.session.with(racers[0].got))
	}
}

// lookAsFirstSide also reads with the values of the first side, if a step has raced with itself and
// a read needs such a value.
func (p *player) lookAsFirstSide() {
	differs := func(name string) bool { return p.racers[0].got.Saved[name] != p.racers[1].got.Saved[name] }
	if p.otherSession == nil || !p.racers[1].got.OK() || !slices.ContainsFunc(p.model.usedByReads, differs) {
		return
	}
	first := *p.client
	first.session, first.otherSession = *p.otherSession, &p.session
	p.look(first.read, nil).IsOtherView = true
}

// repairRace retries the steps that have failed in a race, and lets its job run again. It reports
// whether there was anything to do.
func (p *player) repairRace() (hasActed bool) {
	for side := range p.racers {
		switch r := &p.racers[side]; {
		case r.Role == judge.RoleJob:
			p.perform(r.Actor)
			p.record.Add(&judge.Op{Move: r.Move})
			hasActed = true
		case r.Role == judge.RoleStep && !r.got.OK():
			r.got = p.sendFrom(r.from, r.Index, r.Side)
			p.record.Add(&judge.Op{Move: r.Move, Answer: &r.got.Answer, FirstTry: r.Op})
			p.keepValuesOf(p.racers)
			hasActed = true
		}
	}
	return hasActed
}
