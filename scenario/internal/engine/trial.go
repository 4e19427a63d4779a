package engine

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// trial is one thing that the search tries, such as a pair of steps at once. It can take many runs.
type trial struct {
	kind   *kind
	name   string
	key    uint64        // stays the same when other steps are added
	sides  []judge.Actor // the two sides of a race, or the one actor of another trial; a step comes first
	before []int         // the steps that run first

	// Each kind sets some of these fields.
	isCold     bool // the steps meet the process of the first start
	restarts   bool // the servers restart before the race
	load       loaded
	publishers []int         // the steps that make events for a subscriber
	replica    int           // to which a subscriber comes back
	replicas   []string      // start at the same time
	wait       judge.Move    // leads up to the job
	extraTime  time.Duration // that it needs besides its steps

	isUnlikely bool // its sides were not seen to touch the same data
	isCovered  bool // a reference run has covered it, or it has nothing to try, so only a pin makes its run

	// contest is the same pair without the steps in between, where perhaps only one side can win. It may be nil.
	contest *trial

	isPlaced bool         // before is final
	runs     []plannedRun // those that have been planned
	lists    []runList    // has an element for kind.runs, and then for kind.moreRuns
	work     sharedWork   // of planning
}

// trialOfStep returns a trial that follows the steps before a step. what tells it from the step's other trials.
func trialOfStep(m *model, step int, what string) *trial {
	return &trial{
		name:   m.scenario.steps[step].name,
		key:    kernel.KeyOf(what + "\n" + m.scenario.steps[step].id),
		sides:  []judge.Actor{aStep(step)},
		before: judge.FirstSteps(step).Steps(),
	}
}

// listTrials returns the trials of all kinds.
func listTrials(m *model) (all []*trial) {
	for _, k := range kinds {
		if k.trials == nil {
			continue
		}
		for _, t := range k.trials(m) {
			t.kind, t.work = k, sharedWork{}
			if k.isPair {
				t.contest = new(*t)
				t.contest.key, t.contest.isPlaced = kernel.KeyOf(fmt.Sprint(t.key, " contest")), true
			}
			all = append(all, t)
		}
	}
	return all
}

func (t *trial) isDouble() bool { return len(t.sides) == 2 && t.sides[0] == t.sides[1] }

// isPair reports whether two steps race.
func (t *trial) isPair() bool { return len(t.sides) == 2 && t.sides[1].Role == judge.RoleStep }

func (t *trial) has(role judge.Role) bool {
	return slices.ContainsFunc(t.sides, func(a judge.Actor) bool { return a.Role == role })
}

// moveOf returns the move that stands for a side in a serial run.
func (t *trial) moveOf(side int) judge.Move {
	if t.isPair() {
		return judge.Move{Actor: t.sides[side], IsRacing: true, Side: side}
	}
	return judge.Move{Actor: t.sides[side]}
}

// leadIn follows the steps before a trial, and returns what it has done.
func (c *client) leadIn(t *trial) []judge.Move {
	switch {
	case t.has(judge.RoleJob):
		c.approach(t.wait)
		return []judge.Move{t.wait}
	case t.restarts && c.restartWithoutRead():
		c.system.hasInterruptedJob = c.model.restTime(t.sequence()) > 0
		return []judge.Move{moveOf(judge.RoleRestart)}
	}
	return nil
}

// id is the trial's part in the names of runs.
func (t *trial) id() string { return fmt.Sprintf("%08x", uint32(t.key)) }

// sequence returns the sequence that sends some sides of a pair, one after the other.
func (t *trial) sequence(sides ...int) judge.Sequence {
	s := judge.InOrder(t.before...)
	for _, side := range sides {
		s = s.Then(t.moveOf(side))
	}
	return s
}

// attempt is a way to send the requests of a trial.
type attempt struct {
	*trial
	leader int  // the side that is sent first, 0 or 1
	atOnce bool // the other side does not wait until the leader is held up

	isLarge  bool // it sends many more requests
	isPrompt bool // the other side follows the response, without a pause
	isLong   bool // the hold outlasts the background work of the other side
}

func (t *trial) attempts() []attempt {
	all := []attempt{{trial: t, atOnce: true}, {trial: t}, {trial: t, leader: 1}, {trial: t, isLarge: true}}
	if t.has(judge.RoleSignal) {
		all = append(all, attempt{trial: t, isPrompt: true}, attempt{trial: t, leader: 1, atOnce: true})
	}
	if t.contest != nil {
		all = append(all, t.contest.attempts()...)
	}
	all = append(all, attempt{trial: t, isLong: true}, attempt{trial: t, leader: 1, isLong: true})
	if t.publishers != nil {
		all = append(all, attempt{trial: t, leader: 1, isLarge: true})
	}
	return all
}

// held returns the step that is held up, or else the steps of the race.
func (a attempt) held() (steps []int) {
	for side, actor := range a.sides {
		if actor.Role == judge.RoleStep && (side == a.leader || a.atOnce || !a.isPair()) {
			steps = append(steps, actor.Index)
		}
	}
	return slices.Compact(steps)
}

// choice returns the entry of a schedule that selects the attempt. Its value is 1, so shrinking keeps it as it is.
func (a attempt) choice() kernel.Choice {
	c := kernel.Choice{Point: choice.Trial, Of: kernel.KeyOf(fmt.Sprint(a.key, a.leader, a.atOnce)), Value: 1}
	if a.isLarge {
		c.Of = kernel.KeyOf(fmt.Sprint(a.key, " large")) + uint64(a.leader)
	}
	if a.isLong {
		c.Of = kernel.KeyOf(fmt.Sprint(a.key, a.leader, " long"))
	}
	if a.isPrompt {
		c.Of = kernel.KeyOf(fmt.Sprint(a.key, " prompt"))
	}
	if a.kind.overlaps {
		c.Point = choice.Race
	}
	return c
}

// isTrial reports whether a schedule selects a trial. s may be nil.
func isTrial(s *fault.Schedule) bool {
	return s != nil && slices.ContainsFunc(s.Choices, choice.IsTrial)
}

// attemptIn returns the attempt that a schedule selects. s may be nil.
func (m *model) attemptIn(s *fault.Schedule) (_ attempt, ok bool) {
	if !isTrial(s) {
		return attempt{}, false
	}
	a, ok := m.attempts[s.Choices[slices.IndexFunc(s.Choices, choice.IsTrial)].Of]
	return a, ok
}

// attemptsByKey returns the attempts of some trials by the keys of their choices.
func attemptsByKey(trials []*trial) map[uint64]attempt {
	all := map[uint64]attempt{}
	for _, t := range slices.Backward(trials) { // Of equal keys, the first counts.
		for _, a := range slices.Backward(t.attempts()) {
			all[a.choice().Of] = a
		}
	}
	return all
}

// plannedRun is a run of a trial.
type plannedRun struct {
	run.Overtaking
	schedule *fault.Schedule
	suspect  string // stands for the code that is held up; may be empty
	step     string // the name of the step that a fault strikes; empty if the trial has that name
	stack    uint64 // stands for the line of a stall, with its callers; 0 without a stall
}

func (a attempt) plan(isLikely bool, stalls ...kernel.Choice) plannedRun {
	if a.isCold {
		stalls = append(stalls, coldStart)
	}
	return plannedRun{
		Overtaking: run.Overtaking{Leader: a.leader, AtOnce: a.atOnce, IsLikely: isLikely},
		schedule:   &fault.Schedule{Seed: variation{}.seed(), Choices: append(stalls, a.choice())},
	}
}

func oneRun(_ *runner, t *trial) []plannedRun { return []plannedRun{attempt{trial: t}.plan(true)} }

// runList tells the search of some runs that were planned together.
type runList struct {
	first       int // the index of the run that opens the list
	overtakings []run.Overtaking
	work        sharedWork
}

// runsOf returns all runs of a trial. There are none if the steps before it fail.
func (r *runner) runsOf(t *trial) []plannedRun {
	runs, _ := r.runsUpTo(t, math.MaxInt)
	return runs
}

// runsUpTo plans the runs of a trial as far as an index. opened is nil unless that run opens a list.
func (r *runner) runsUpTo(t *trial, index int) (_ []plannedRun, opened *runList) {
	hasMore := func() bool { return len(t.lists) == 1 && len(t.runs) > 0 && t.kind.moreRuns != nil && !t.isDouble() }
	if t.lists == nil {
		if t.kind.place != nil {
			t.kind.place(r, t)
		}
		if t.addList(t.kind.runs(r, t)); hasMore() {
			next := run.Overtaking{Leader: 1, IsLikely: true, OpensList: true}
			t.lists[0].overtakings = append(t.lists[0].overtakings, next)
		}
	}
	if index >= len(t.runs) && hasMore() {
		t.addList(t.kind.moreRuns(r, t))
	}
	if i := slices.IndexFunc(t.lists, func(l runList) bool { return l.first == index }); i >= 0 {
		opened = &t.lists[i]
	}
	return t.runs, opened
}

func (t *trial) addList(runs []plannedRun) {
	list := runList{first: len(t.runs), work: maps.Clone(t.work)}
	for _, planned := range runs {
		list.overtakings = append(list.overtakings, planned.Overtaking)
	}
	t.runs, t.lists = append(t.runs, runs...), append(t.lists, list)
}
