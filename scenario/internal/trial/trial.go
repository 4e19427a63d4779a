package trial

import (
	"fmt"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// Kind has the properties that the trials of one kind share.
type Kind struct {
	// Singular and Plural are what a pass calls the trials when it counts them. They are empty for trials that a pass
	// does not count.
	Singular, Plural string

	// FirstTurn is the turn of the search at which its first trials begin.
	FirstTurn int
	// MostWork is set if one run can take far more work than usual.
	MostWork time.Duration
	// Overlaps says that two or more things run at once.
	Overlaps bool
	// EndsInAnyState says that no reference knows the state after the disturbance.
	EndsInAnyState bool
	// WatchesCalls says that the disturbance watches the calls of the servers.
	WatchesCalls bool
	// IsPair says that two steps run at once.
	IsPair bool
}

// TurnOfPairs lets the pairs come last in the opening, with all that needs a long wait or a cold start.
const TurnOfPairs = 1

// Trial is one thing that the search tries, such as a pair of steps at once. It can take many runs.
type Trial struct {
	Kind   *Kind
	Name   string
	Key    uint64        // stays the same when other steps are added
	Sides  []judge.Actor // the two sides of a race, or the one actor of another trial; a step comes first
	Before []int         // the steps that run first

	// Each kind sets some of these fields.
	IsCold     bool           // the steps meet the process of the first start
	Restarts   bool           // the servers restart before the race, or as in a failed run without faults
	Failure    *judge.Failure // of that run
	Load       Load
	Publishers []int         // the steps that make events for a subscriber
	Replica    int           // to which a subscriber comes back
	Replicas   []string      // start at the same time
	Wait       judge.Move    // leads up to the job
	ExtraTime  time.Duration // that it needs besides its steps

	IsUnlikely bool // its sides were not seen to touch the same data
	IsCovered  bool // a reference run has covered it, or it has nothing to try, so only a pin makes its run

	// Contest is the same pair without the steps in between, where perhaps only one side can win. It may be nil.
	Contest *Trial

	IsPlaced bool             // Before is final
	Work     model.SharedWork // of planning
}

// OfStep returns a trial that follows the steps before a step. what tells it from the step's other trials.
func OfStep(m *model.Model, step int, what string) *Trial {
	return &Trial{
		Name:   m.Scenario.Steps[step].Name,
		Key:    kernel.KeyOf(what + "\n" + m.Scenario.Steps[step].ID),
		Sides:  []judge.Actor{judge.StepActor(step)},
		Before: judge.FirstSteps(step).Steps(),
	}
}

// IsDouble reports whether an actor races with itself.
func (t *Trial) IsDouble() bool { return len(t.Sides) == 2 && t.Sides[0] == t.Sides[1] }

// IsPair reports whether two steps race.
func (t *Trial) IsPair() bool { return len(t.Sides) == 2 && t.Sides[1].Role == judge.RoleStep }

// Has reports whether a side has a role.
func (t *Trial) Has(role judge.Role) bool {
	return slices.ContainsFunc(t.Sides, func(a judge.Actor) bool { return a.Role == role })
}

// MoveOf returns the move that stands for a side in a serial run.
func (t *Trial) MoveOf(side int) judge.Move {
	if t.IsPair() {
		return judge.Move{Actor: t.Sides[side], IsRacing: true, Side: side}
	}
	return judge.Move{Actor: t.Sides[side]}
}

// LeadIn follows the steps before a trial, and returns what it has done.
func LeadIn(c *client.Client, t *Trial) []judge.Move {
	switch {
	case t.Has(judge.RoleJob):
		c.Approach(t.Wait)
		return []judge.Move{t.Wait}
	case t.Restarts && t.Failure == nil && c.RestartWithoutRead():
		c.System.HasInterruptedJob = c.Model.RestTime(t.Sequence()) > 0
		return []judge.Move{judge.MoveOf(judge.RoleRestart)}
	}
	return nil
}

// ID is the trial's part in the names of runs.
func (t *Trial) ID() string { return fmt.Sprintf("%08x", uint32(t.Key)) }

// Sequence returns the sequence that sends some sides of a pair, one after the other.
func (t *Trial) Sequence(sides ...int) judge.Sequence {
	s := judge.InOrder(t.Before...)
	for _, side := range sides {
		s = s.Then(t.MoveOf(side))
	}
	return s
}

// Load is the request that a trial sends many times.
type Load struct {
	model.Usage
	Name   string
	IsRead bool
	Steps  []int // has its index, if it is a step
	Pause  time.Duration
	Took   time.Duration
	Send   func(*client.Client) *script.Answer
}

// OfReads returns a trial in the state in which two reads show the most. They may be the same read.
func OfReads(m *model.Model, i, j int, name string) *Trial {
	return &Trial{
		Name:      name,
		Key:       kernel.KeyOf("reads\n" + name),
		Sides:     []judge.Actor{judge.ReadActor(i), judge.ReadActor(j)},
		Before:    judge.FirstSteps(m.RichestState(i, j)).Steps(),
		ExtraTime: m.Reads[i].Took + m.Reads[j].Took,
	}
}

// PhasesOf returns the lengths of the phases in a run of a trial. Only written checks need a quiet phase.
func PhasesOf(m *model.Model, t *Trial) (faults, quiet time.Duration) {
	var steps [2]int // Each trial gets the time of two steps.
	if t.Has(judge.RoleStep) {
		steps = [2]int{t.Sides[0].Index, t.Sides[0].Index}
	}
	if t.IsPair() {
		steps[1] = t.Sides[1].Index
	}
	faults = m.Election.Wait + m.LengthOf(t.Sequence().Then(judge.InOrder(steps[:]...)...)) + t.ExtraTime.Round(time.Second) + 2*time.Second
	if m.HasChecks {
		return faults, m.Settle
	}
	return faults, system.Moment
}
