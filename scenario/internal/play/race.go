package play

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// Race lets the two sides of a trial overlap, and waits for their background work.
func Race(p *Player, a trial.Attempt) {
	meet := func() {
		p.record.HasLeader, p.record.Leader = p.hasCompleteLeader(a), a.Leader
		p.watchRival(a)
	}
	if p.hangsUp {
		meet = p.prepareHangUp(a)
	}
	p.racers = trial.Overlap(p.Client, a, meet)
	leader := p.racers[a.Leader]
	p.record.HasLeader = p.record.HasLeader && p.racers[1-a.Leader].IsAfterRival && leader.Got.OK()
	for _, r := range p.racers {
		p.describeOverlap(a, r)
		if s := p.SubscriberOf(r.Actor); s != nil && r.Role == judge.RoleStep {
			s.HasRaced = true
		}
	}
	p.KeepValuesOf(p.racers)
	for _, r := range p.racers {
		if r.Overlap != nil {
			r.Reading = p.ReadingOfOne(r.Index, r.Got)
		}
	}
	if a.IsPair() { // The background work of both steps runs at the same time.
		time.Sleep(max(p.Model.Steps[a.Sides[0].Index].Pause, p.Model.Steps[a.Sides[1].Index].Pause))
	} else {
		p.AwaitWork(a.Sides[0])
		p.AwaitWork(a.Sides[1])
	}
	for _, r := range p.racers {
		if r.Overlap != nil {
			r.Overlap.Again = p.RereadFrom(r.From, r.Index)
		}
	}
	p.record.Add(p.racers[0].Op, p.racers[1].Op)
	p.record.Held, p.record.HasDeadlocked = a.Held(), p.System.Services.HaveDeadlocked()
	p.followUpOnWait(a)
}

// hasCompleteLeader reports whether the leader of a race is complete if it has its response. Call it right before the
// other side begins. A subscriber can always get the event of an earlier step, so it never has a leader.
func (p *Player) hasCompleteLeader(a trial.Attempt) bool {
	if !a.IsPair() || a.IsDouble() || a.AtOnce || p.SubscriberOf(a.Sides[1-a.Leader]) != nil {
		return false
	}
	leader, follower := a.Sides[a.Leader], a.Sides[1-a.Leader]
	known := &p.Model.Steps[leader.Index]
	time.Sleep(min(known.Answer.Took, system.Moment/4)) // A response may be on its way.
	if s := p.SubscriberOf(leader); s != nil {
		return s.IsConfirmed()
	}
	mayReplicate := p.Spec.Steps[leader.Index].HasReplicas || p.Spec.Steps[follower.Index].HasReplicas
	return !known.WorksLater() && !mayReplicate
}

// describeOverlap records how a read or a job has met its rival.
func (p *Player) describeOverlap(a trial.Attempt, r client.Racer) {
	if r.Role == judge.RoleJob {
		r.Job = &judge.JobRun{Name: p.Model.Jobs[r.Index].Name, Others: p.OtherJobsDue(r.Index)}
	}
	if r.Role == judge.RoleRead {
		hasWaitedForRival := r.Got.Took > p.Model.Reads[r.Index].Took+system.Moment/2
		r.Overlap = &judge.Overlap{
			Before:        p.ReadingOfOne(r.Index, r.Got),
			IsOvertaken:   a.AtOnce || a.Sides[a.Leader] == r.Actor || hasWaitedForRival,
			IsAfterAnswer: r.IsAfterRival,
		}
	}
}

// lookAsFirstSide also reads with the values of the first side, if a step has raced with itself and
// a read needs such a value.
func (p *Player) lookAsFirstSide() {
	differs := func(name string) bool { return p.racers[0].Got.Saved[name] != p.racers[1].Got.Saved[name] }
	if p.OtherSession == nil || !p.racers[1].Got.OK() || !slices.ContainsFunc(p.Model.UsedByReads, differs) {
		return
	}
	first := *p.Client
	first.Session, first.OtherSession = *p.OtherSession, &p.Session
	p.look(first.Read, nil).IsOtherView = true
}

// repairRace retries the steps that have failed in a race, and lets its job run again. It reports
// whether there was anything to do.
func (p *Player) repairRace() (hasActed bool) {
	for side := range p.racers {
		switch r := &p.racers[side]; {
		case r.Role == judge.RoleJob:
			p.Perform(r.Actor)
			p.record.Add(&judge.Op{Move: r.Move})
			hasActed = true
		case r.Role == judge.RoleStep && !r.Got.OK():
			r.Got = p.SendFrom(r.From, r.Index, r.Side)
			p.record.Add(&judge.Op{Move: r.Move, Answer: &r.Got.Answer, FirstTry: r.Op})
			p.KeepValuesOf(p.racers)
			hasActed = true
		}
	}
	return hasActed
}

// namesOfRacers returns [run.Scenario.Racers]. It leaves out the reads, because many bugs can break one read.
func (p *Player) namesOfRacers() (names []string) {
	for _, r := range p.racers {
		switch r.Role {
		case judge.RoleStep:
			names = append(names, p.Steps[r.Index].Name)
		case judge.RoleJob:
			names = append(names, p.Model.Jobs[r.Index].Name)
		default:
		}
	}
	if len(names) == 0 && len(p.racers) > 0 {
		return []string{p.record.Name}
	}
	return slices.Compact(names)
}
