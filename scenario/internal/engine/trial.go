package engine

import (
	"fmt"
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
	key    uint64 // stays the same when other steps are added
	steps  [2]int // of a pair; a trial of one step has it twice
	before []int  // the steps that run first

	// Each kind sets some of these fields.
	reads     [2]int // that race; a trial of one read has it twice
	restarts  bool   // the servers restart before those reads
	load      loaded
	firing    judge.Firing
	extraTime time.Duration // that it needs besides its steps

	isUnlikely bool // its sides were not seen to touch the same data
	isCovered  bool // a reference run has covered it, or it has nothing to try, so only a pin makes its run

	// contest is the same pair without the steps in between, where perhaps only one side can win. It may be nil.
	contest *trial

	isPlaced bool         // before is final
	runs     []plannedRun // nil until they are needed
	work     sharedWork   // of finding those runs
}

// trialOfStep returns a trial that follows the steps before a step. what tells it from the step's other trials.
func trialOfStep(m *model, step int, what string) *trial {
	return &trial{
		name:   m.scenario.steps[step].name,
		key:    kernel.KeyOf(what + "\n" + m.scenario.steps[step].id),
		steps:  [2]int{step, step},
		before: judge.FirstSteps(step).Steps,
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

func (t *trial) isDouble() bool { return t.steps[0] == t.steps[1] }

// id is the trial's part in the names of runs.
func (t *trial) id() string { return fmt.Sprintf("%08x", uint32(t.key)) }

// sequence returns the sequence that sends some sides of a pair, one after the other.
func (t *trial) sequence(sides ...int) judge.Sequence {
	return judge.Sequence{Steps: t.before, Pair: t.steps, Sides: sides}
}

// attempt is a way to send the requests of a trial.
type attempt struct {
	*trial
	leader int  // the side that is sent first, 0 or 1
	atOnce bool // the other side does not wait until the leader is held up

	isLarge bool // it sends many more requests
}

func (t *trial) attempts() []attempt {
	all := []attempt{{trial: t, atOnce: true}, {trial: t}, {trial: t, leader: 1}, {trial: t, isLarge: true}}
	if t.contest != nil {
		all = append(all, t.contest.attempts()...)
	}
	return all
}

// held returns the step that is held up, or both steps.
func (a attempt) held() []int {
	if a.atOnce && !a.isDouble() {
		return a.steps[:]
	}
	return []int{a.steps[a.leader]}
}

// choice returns the entry of a schedule that selects the attempt. Its value is 1, so shrinking keeps it as it is.
func (a attempt) choice() kernel.Choice {
	c := kernel.Choice{Point: choice.Trial, Of: kernel.KeyOf(fmt.Sprint(a.key, a.leader, a.atOnce)), Value: 1}
	if a.isLarge {
		c.Of = kernel.KeyOf(fmt.Sprint(a.key, " large"))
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
	key := s.Choices[slices.IndexFunc(s.Choices, choice.IsTrial)].Of
	for _, t := range m.trials {
		for _, a := range t.attempts() {
			if a.choice().Of == key {
				return a, true
			}
		}
	}
	return attempt{}, false
}

// plannedRun is a run of a trial.
type plannedRun struct {
	run.Overtaking
	schedule *fault.Schedule
	suspect  string // stands for the code that is held up; may be empty
	stack    uint64 // stands for the line of a stall, with its callers; 0 without a stall
}

func (a attempt) plan(isLikely bool, stalls ...kernel.Choice) plannedRun {
	return plannedRun{
		Overtaking: run.Overtaking{Leader: a.leader, AtOnce: a.atOnce, IsLikely: isLikely},
		schedule:   &fault.Schedule{Seed: variation{}.seed(), Choices: append(stalls, a.choice())},
	}
}

func oneRun(_ *runner, t *trial) []plannedRun { return []plannedRun{attempt{trial: t}.plan(true)} }

// runsOf returns the runs of a trial. There are none if the steps before it fail.
func (r *runner) runsOf(t *trial) []plannedRun {
	if t.runs == nil {
		t.runs = append([]plannedRun{}, t.kind.runs(r, t)...)
	}
	return t.runs
}
