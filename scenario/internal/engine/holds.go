package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// overtakings returns a run for each place at which one side of a race can overtake the other side.
func overtakings(r *runner, t *trial) (runs []plannedRun) {
	for leader := range 2 {
		if leader == 1 && t.isDouble() {
			break
		}
		a := attempt{trial: t, leader: leader}
		holds := r.holdsOf(a)
		if !t.has(judge.RoleStep) {
			r.preferFirstUse(a, holds)
		}
		runs = append(runs, holds...)
	}
	// The run without a hold follows the likely holds, because its failure does not show which side is to blame.
	unheld := attempt{trial: t, atOnce: !t.has(judge.RoleJob)}
	return likelyFirst(append(runs, unheld.plan(t.sides[0].Role == t.sides[1].Role)))
}

// likelyFirst moves the most promising run to the front, because every trial gets its first run.
func likelyFirst(runs []plannedRun) []plannedRun {
	best := slices.IndexFunc(runs, func(p plannedRun) bool { return p.IsLikely })
	for i, p := range runs {
		if p.IsLikely && !p.AtOnce && p.Rank < runs[best].Rank {
			best = i
		}
	}
	if best > 0 {
		runs[0], runs[best] = runs[best], runs[0]
	}
	return runs
}

// The ranks of holds lie between these ranks of stalls.
const (
	rankOfFirstUse = -1 // see [runner.preferFirstUse]
	rankOfStalls   = 100
)

// holdsOf returns a run for each place at which the leader of a race can be held up. Each hold
// outlasts the other side. If that side is a step with background work, a second hold outlasts that
// work too, such as a relay that polls an outbox.
func (r *runner) holdsOf(a attempt) []plannedRun {
	other := actorOf(a.sides[1-a.leader]).profile(r.model)
	if a.sides[1-a.leader].Role == judge.RoleJob {
		other.takes = a.wait.Lead
	}
	length := (2*other.takes + moment).Truncate(time.Millisecond)
	places := r.surveyLeader(a, length)
	if places == nil {
		return []plannedRun{a.plan(true)}
	}
	places.survey.SetRival(other.data)
	runs := places.plan(a, length)
	if a.isLong = a.isPair() && other.hasWork; a.isLong {
		runs = append(runs, places.plan(a, length+other.pause)...)
	}
	return runs
}

// holdPlaces is where the leader of a race can be held up: its calls to files and sockets, and the
// lines at which its goroutines synchronize.
type holdPlaces struct {
	survey *fault.Survey
	stalls []kernel.Choice
	stacks []uint64      // has an element for each stall
	length time.Duration // how long those stalls last
	ready  time.Duration
}

// surveyLeader returns nil if its run fails.
func (r *runner) surveyLeader(a attempt, length time.Duration) *holdPlaces {
	places := &holdPlaces{length: length}
	x := r.observe(variation{isRecorded: true, surveys: true, isCold: a.isCold}, func(c *client) {
		if c.sendAll(a.before) != nil {
			return
		}
		c.leadIn(a.trial)
		s, leaderIsDone := c.system, make(chan struct{})
		inSimulator(func() {
			places.survey, places.ready = s.Machines.Injector.Survey(nil, nil, nil), s.Plan.Ready
			s.Programs.Runtime.BeginVisits()
		})
		go c.overlap(a, func() {
			inSimulator(func() {
				places.stacks = s.Programs.Runtime.VisitedStacks()
				places.stalls = s.Programs.Runtime.StallsAtVisits(length)
				places.survey.End()
			})
			close(leaderIsDone)
		})
		<-leaderIsDone
	})
	a.work[a.id()] += x.Work()
	if places.survey == nil || describeFailure(x) != "" {
		return nil
	}
	return places
}

// plan returns a run for each place.
func (h *holdPlaces) plan(a attempt, length time.Duration) (runs []plannedRun) {
	holds := h.survey.Holds(length)
	for _, hold := range holds {
		p := a.plan(hold.IsLikely)
		p.suspect, p.Rank = hold.Site, hold.Rank
		p.schedule.Ready, p.schedule.Faults = h.ready, []fault.Fault{hold.Fault}
		runs = append(runs, p)
	}
	// A program guards its memory and its own files with locks. Nothing can overtake a call that is held up inside a lock.
	reliesOnLocks := !slices.ContainsFunc(holds, isAtDatabase)
	for i, stall := range h.stalls {
		stall.Value += (length - h.length).Milliseconds()
		p := a.plan(reliesOnLocks || hasRaceDetector, stall)
		p.Rank, p.stack = rankOfStalls, h.stacks[i]
		// All handlers end at the same lines, so the lines before the stall count too.
		p.suspect = fmt.Sprint(kernel.KeyOf(fmt.Sprint(h.stacks[:i+1])))
		if len(h.stacks) == 1 { // No line tells the handlers apart.
			p.suspect += fmt.Sprint(" in step ", a.held())
		}
		runs = append(runs, p)
	}
	return runs
}

// isAtDatabase reports whether a hold is at a change or a conflict in a database, or on another node.
func isAtDatabase(hold fault.Trial) bool {
	op := hold.Place.Op
	return (!hold.Reads || hold.IsLikely) && (op == kernel.OpRequest || op == kernel.OpStatement)
}
