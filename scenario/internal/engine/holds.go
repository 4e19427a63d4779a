package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// firstSideHeld returns a run for each place at which the second side of a race can overtake the first side.
func firstSideHeld(r *runner, t *trial) []plannedRun {
	if !r.isReachable(t) {
		return nil
	}
	if t.has(judge.RoleJob) { // Each run needs this reference, and no guess knows its slow jobs.
		r.referenceFor(t, t.sequence().Then(t.wait, t.moveOf(0), t.moveOf(1)))
	}
	runs := r.holdsOf(attempt{trial: t})
	if t.isDouble() || len(runs) == 0 {
		runs = append(runs, unheld(t))
	}
	return likelyFirst(runs)
}

// secondSideHeld returns the other runs of a race. Two steps also come in the reverse order.
func secondSideHeld(r *runner, t *trial) []plannedRun {
	reversed := attempt{trial: t, leader: 1}
	runs := append(r.holdsOf(reversed), unheld(t))
	if t.isPair() {
		serial := reversed.plan(true)
		serial.Rank = rankOfStalls
		runs = append(runs, serial)
	}
	return append(likelyFirst(runs), r.runsOfContest(t)...)
}

// unheld returns the run without a hold. It follows the likely holds, because its failure does not
// show which side is to blame.
func unheld(t *trial) plannedRun {
	return attempt{trial: t, atOnce: !t.has(judge.RoleJob)}.plan(t.sides[0].Role == t.sides[1].Role)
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
	places := r.placesOf(a)
	if places == nil {
		return []plannedRun{a.plan(true)}
	}
	runs := places.plan(a, other.data, r.model.holdLength(a))
	if a.sides[0].Role == judge.RoleRead {
		r.preferFirstUse(a, runs)
	}
	if a.isLong = a.isPair() && other.hasWork; a.isLong {
		runs = append(runs, places.plan(a, other.data, r.model.holdLength(a))...)
	}
	return runs
}

func (m *model) holdLength(a attempt) time.Duration {
	if a.has(judge.RoleSignal) {
		return holdBesideSignal
	}
	other := actorOf(a.sides[1-a.leader]).profile(m)
	if a.sides[1-a.leader].Role == judge.RoleJob {
		other.takes = a.wait.Lead
	}
	length := (2*other.takes + moment).Truncate(time.Millisecond)
	if a.isLong {
		length += other.pause
	}
	return length
}

// holdPlaces is where the leader of a race can be held up: its calls to files and sockets, and the
// lines at which its goroutines synchronize.
type holdPlaces struct {
	holds  map[string][]fault.Trial // are ranked for each footprint that a rival can have
	stalls []kernel.Choice
	stacks []uint64 // has an element for each stall
	ready  time.Duration
}

// leadKey is the same for all races that are alike until their second side begins.
func (m *model) leadKey(a attempt) string {
	move := a.moveOf(a.leader)
	if move.Side > 0 && !m.spec.Steps[move.Index].HasReplicas {
		move.Side = 0
	}
	return fmt.Sprint(move.Actor, move.Side, " after ", a.before, a.wait, a.isCold, a.restarts)
}

// placesOf surveys a leader once for all its rivals. It returns nil if that run fails.
func (r *runner) placesOf(a attempt) *holdPlaces {
	return observeOnce(r, "holds of "+r.model.leadKey(a), a.work, func() *holdPlaces { return r.surveyLeader(a) })
}

func (r *runner) surveyLeader(a attempt) *holdPlaces {
	var survey *fault.Survey
	places := &holdPlaces{holds: map[string][]fault.Trial{}}
	x := r.observe(variation{isRecorded: true, surveys: true, isCold: a.isCold}, func(c *client) {
		if c.sendAll(a.before) != nil {
			return
		}
		c.leadIn(a.trial)
		s, leaderIsDone := c.system, make(chan struct{})
		inSimulator(func() {
			survey, places.ready = s.Machines.Injector.Survey(nil, nil, nil), s.Plan.Ready
			s.Programs.Runtime.BeginVisits()
		})
		go c.overlap(a, func() {
			inSimulator(func() {
				places.stacks = s.Programs.Runtime.VisitedStacks()
				places.stalls = s.Programs.Runtime.StallsAtVisits(moment)
				survey.End()
			})
			close(leaderIsDone)
			select {} // The rival must not show in this run.
		})
		<-leaderIsDone
	})
	if survey == nil || describeFailure(x) != "" {
		return nil
	}
	for _, data := range r.model.footprints() {
		if key := fmt.Sprint(data); places.holds[key] == nil {
			survey.SetRival(data)
			places.holds[key] = survey.Holds(moment)
		}
	}
	return places
}

// footprints returns what each actor touches. A job has an empty footprint.
func (m *model) footprints() []fault.Footprint {
	all := []fault.Footprint{nil}
	for _, step := range m.steps {
		all = append(all, step.data)
	}
	for _, read := range m.reads {
		all = append(all, read.data)
	}
	return all
}

// plan returns a run for each place.
func (h *holdPlaces) plan(a attempt, rival fault.Footprint, length time.Duration) (runs []plannedRun) {
	holds := h.holds[fmt.Sprint(rival)]
	for _, hold := range holds {
		hold.Fault.For = length
		p := a.plan(hold.IsLikely)
		p.suspect, p.Rank = hold.Site, hold.Rank
		p.schedule.Ready, p.schedule.Faults = h.ready, []fault.Fault{hold.Fault}
		runs = append(runs, p)
	}
	// A program guards its memory and its own files with locks. Nothing can overtake a call that is held up inside a lock.
	reliesOnLocks := !slices.ContainsFunc(holds, isAtDatabase)
	for i, stall := range h.stalls {
		stall.Value = length.Milliseconds()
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
