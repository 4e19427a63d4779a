package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/system"
	"github.com/hmdsefi/faultline/scenario/internal/trial"
)

// FirstSideHeld returns a run for each place at which the second side of a race can overtake the first side.
func (p *Planner) FirstSideHeld(t *trial.Trial) []trial.Run {
	if !p.isReachable(t) {
		return nil
	}
	if t.Has(judge.RoleJob) { // Each run needs this reference, and no guess knows its slow jobs.
		p.referenceFor(t, t.Sequence().Then(t.Wait, t.MoveOf(0), t.MoveOf(1)))
	}
	runs := p.holdsOf(trial.Attempt{Trial: t})
	if t.IsDouble() || len(runs) == 0 {
		runs = append(runs, unheld(t))
	}
	return likelyFirst(runs)
}

// SecondSideHeld returns the other runs of a race. Two steps also come in the reverse order.
func (p *Planner) SecondSideHeld(t *trial.Trial) []trial.Run {
	reversed := trial.Attempt{Trial: t, Leader: 1}
	runs := append(p.holdsOf(reversed), unheld(t))
	if t.IsPair() {
		serial := reversed.Plan(true)
		serial.Rank = rankOfStalls
		runs = append(runs, serial)
	}
	return append(likelyFirst(runs), p.runsOfContest(t)...)
}

// unheld returns the run without a hold. It follows the likely holds, because its failure does not
// show which side is to blame.
func unheld(t *trial.Trial) trial.Run {
	return trial.Attempt{Trial: t, AtOnce: !t.Has(judge.RoleJob)}.Plan(t.Sides[0].Role == t.Sides[1].Role)
}

// The ranks of holds lie between these ranks of stalls.
const (
	rankOfFirstUse = -1 // see [Planner.preferFirstUse]
	rankOfStalls   = 100
)

// holdsOf returns a run for each place at which the leader of a race can be held up. Each hold
// outlasts the other side. If that side is a step with background work, a second hold outlasts that
// work too, such as a relay that polls an outbox.
func (p *Planner) holdsOf(a trial.Attempt) []trial.Run {
	other := client.ProfileOf(p.model, a.Sides[1-a.Leader])
	places := p.placesOf(a)
	if places == nil {
		return []trial.Run{a.Plan(true)}
	}
	runs := places.plan(a, other.Data, trial.HoldLength(p.model, a))
	if a.Sides[0].Role == judge.RoleRead {
		p.preferFirstUse(a, runs)
	}
	if a.IsLong = a.IsPair() && other.HasWork; a.IsLong {
		runs = append(runs, places.plan(a, other.Data, trial.HoldLength(p.model, a))...)
	}
	return runs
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
func leadKey(m *model.Model, a trial.Attempt) string {
	move := a.MoveOf(a.Leader)
	if move.Side > 0 && !m.Spec.Steps[move.Index].HasReplicas {
		move.Side = 0
	}
	return fmt.Sprint(move.Actor, move.Side, " after ", a.Before, a.Wait, a.IsCold, a.Restarts)
}

// placesOf surveys a leader once for all its rivals. It returns nil if that run fails.
func (p *Planner) placesOf(a trial.Attempt) *holdPlaces {
	return reference.ObserveOnce(p.references, "holds of "+leadKey(p.model, a), a.Work, func() *holdPlaces { return p.surveyLeader(a) })
}

func (p *Planner) surveyLeader(a trial.Attempt) *holdPlaces {
	var survey *fault.Survey
	places := &holdPlaces{holds: map[string][]fault.Trial{}}
	x := p.references.Observe(reference.Variation{IsRecorded: true, Surveys: true, IsCold: a.IsCold}, func(c *client.Client) {
		if c.SendAll(a.Before) != nil {
			return
		}
		trial.LeadIn(c, a.Trial)
		s, leaderIsDone := c.System, make(chan struct{})
		system.InSimulator(func() {
			survey, places.ready = s.Machines.Injector.Survey(nil, nil, nil), s.Plan.Ready
			s.Programs.Runtime.BeginVisits()
		})
		go trial.Overlap(c, a, func() {
			system.InSimulator(func() {
				places.stacks = s.Programs.Runtime.VisitedStacks()
				places.stalls = s.Programs.Runtime.StallsAtVisits(system.Moment)
				survey.End()
			})
			close(leaderIsDone)
			select {} // The rival must not show in this run.
		})
		<-leaderIsDone
	})
	if survey == nil || reference.DescribeFailure(x) != "" {
		return nil
	}
	for _, data := range footprints(p.model) {
		if key := fmt.Sprint(data); places.holds[key] == nil {
			survey.SetRival(data)
			places.holds[key] = survey.Holds(system.Moment)
		}
	}
	return places
}

// footprints returns what each actor touches. A job has an empty footprint.
func footprints(m *model.Model) []fault.Footprint {
	all := []fault.Footprint{nil}
	for _, step := range m.Steps {
		all = append(all, step.Data)
	}
	for _, read := range m.Reads {
		all = append(all, read.Data)
	}
	return all
}

// plan returns a run for each place.
func (h *holdPlaces) plan(a trial.Attempt, rival fault.Footprint, length time.Duration) (runs []trial.Run) {
	holds := h.holds[fmt.Sprint(rival)]
	for _, hold := range holds {
		hold.Fault.For = length
		planned := a.Plan(hold.IsLikely)
		planned.Suspect, planned.Rank = hold.Site, hold.Rank
		planned.Schedule.Ready, planned.Schedule.Faults = h.ready, []fault.Fault{hold.Fault}
		runs = append(runs, planned)
	}
	// A program guards its memory and its own files with locks. Nothing can overtake a call that is held up inside a lock.
	reliesOnLocks := !slices.ContainsFunc(holds, isAtDatabase)
	for i, stall := range h.stalls {
		stall.Value = length.Milliseconds()
		planned := a.Plan(reliesOnLocks || system.HasRaceDetector, stall)
		planned.Rank, planned.Stack = rankOfStalls, h.stacks[i]
		// All handlers end at the same lines, so the lines before the stall count too.
		planned.Suspect = fmt.Sprint(kernel.KeyOf(fmt.Sprint(h.stacks[:i+1])))
		if len(h.stacks) == 1 { // No line tells the handlers apart.
			planned.Suspect += fmt.Sprint(" in step ", a.Held())
		}
		runs = append(runs, planned)
	}
	return runs
}

// isAtDatabase reports whether a hold is at a change or a conflict in a database, or on another node.
func isAtDatabase(hold fault.Trial) bool {
	op := hold.Place.Op
	return (!hold.Reads || hold.IsLikely) && (op == kernel.OpRequest || op == kernel.OpStatement)
}

// RunsOfReconnect lets the new connection come first, and then at each place of the server's cleanup.
func (p *Planner) RunsOfReconnect(t *trial.Trial) []trial.Run {
	return append([]trial.Run{trial.Attempt{Trial: t, Leader: 1}.Plan(true)}, p.holdsOf(trial.Attempt{Trial: t})...)
}
