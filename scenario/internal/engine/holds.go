package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// rival is the side of a race that runs while the leader is held up.
type rival struct {
	data  fault.Footprint // empty if it is not known
	takes time.Duration
}

// The ranks of holds lie between these ranks of stalls.
const (
	rankOfFirstUse = -1 // see [runner.preferFirstUse]
	rankOfStalls   = 100
)

// holdsOf returns a run for each place at which the leader of a race can be held up: its calls to files and sockets, and
// the lines at which its goroutines synchronize. Each hold outlasts what the other side takes.
//
// send follows the steps before the attempt. It sends the leader, and calls between when the leader's work is done.
func (r *runner) holdsOf(a attempt, other rival, send func(c *client, between func())) (runs []plannedRun) {
	length := (2*other.takes + moment).Truncate(time.Millisecond)
	var survey *fault.Survey
	var stalls []kernel.Choice
	var stacks []uint64 // of the stalls
	var ready time.Duration
	x := r.observe(variation{isRecorded: true, surveys: true}, func(c *client) {
		if c.sendAll(a.before) != nil {
			return
		}
		if a.kind.approach != nil {
			a.kind.approach(c, a)
		}
		inSimulator(func() {
			survey, ready = c.system.Machines.Injector.Survey(nil, nil, nil), c.system.Plan.Ready
			c.system.Programs.Runtime.BeginVisits()
		})
		leaderIsDone := make(chan struct{})
		go send(c, func() {
			inSimulator(func() {
				stacks = c.system.Programs.Runtime.VisitedStacks()
				stalls = c.system.Programs.Runtime.StallsAtVisits(length)
				survey.End()
			})
			close(leaderIsDone)
		})
		<-leaderIsDone
	})
	a.work[a.id()] += x.Work()
	if survey == nil || describeFailure(x) != "" {
		return []plannedRun{a.plan(true)}
	}
	survey.SetRival(other.data)
	holds := survey.Holds(length)
	for _, hold := range holds {
		p := a.plan(hold.IsLikely)
		p.suspect, p.Rank = hold.Site, hold.Rank
		p.schedule.Ready, p.schedule.Faults = ready, []fault.Fault{hold.Fault}
		runs = append(runs, p)
	}
	// A program guards its memory and its own files with locks. Nothing can overtake a call that is held up inside a lock.
	reliesOnLocks := !slices.ContainsFunc(holds, isAtDatabase)
	for i, stall := range stalls {
		p := a.plan(reliesOnLocks || hasRaceDetector, stall)
		p.Rank, p.stack = rankOfStalls, stacks[i]
		// All handlers end at the same lines, so the lines before the stall count too.
		p.suspect = fmt.Sprint(kernel.KeyOf(fmt.Sprint(stacks[:i+1])))
		if len(stacks) == 1 { // no line tells the handlers apart
			p.suspect += fmt.Sprint(" in step ", a.steps[a.leader])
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
