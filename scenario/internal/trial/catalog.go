package trial

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Catalog lists the trials of a scenario. The zero value is empty.
type Catalog struct {
	Kinds  []*Kind  // in the order of the search
	Trials []*Trial // nil until the model is known

	attempts map[uint64]Attempt // by the keys of their choices
}

// Add adds a kind with its trials.
func (c *Catalog) Add(k *Kind, trials []*Trial) {
	c.Kinds = append(c.Kinds, k)
	if c.attempts == nil {
		c.attempts = map[uint64]Attempt{}
	}
	for _, t := range trials {
		t.Kind, t.Work = k, model.SharedWork{}
		if k.IsPair {
			t.Contest = new(*t)
			t.Contest.Key, t.Contest.IsPlaced = kernel.KeyOf(fmt.Sprint(t.Key, " contest")), true
		}
		c.Trials = append(c.Trials, t)
		for _, a := range t.attempts() {
			if _, isTaken := c.attempts[a.Choice().Of]; !isTaken { // Of equal keys, the first counts.
				c.attempts[a.Choice().Of] = a
			}
		}
	}
}

// IsIn reports whether a schedule selects a trial. s may be nil.
func IsIn(s *fault.Schedule) bool {
	return s != nil && slices.ContainsFunc(s.Choices, choice.IsTrial)
}

// AttemptIn returns the attempt that a schedule selects. s may be nil.
func (c *Catalog) AttemptIn(s *fault.Schedule) (_ Attempt, ok bool) {
	if !IsIn(s) {
		return Attempt{}, false
	}
	a, ok := c.attempts[s.Choices[slices.IndexFunc(s.Choices, choice.IsTrial)].Of]
	return a, ok
}

// namedAttempts yields all attempts, each with its name for [fault.Schedule.Trial].
func (c *Catalog) namedAttempts(yield func(string, Attempt) bool) {
	names := script.Numbering{}
	for _, t := range c.Trials {
		name := names.Next(strings.TrimPrefix(t.Kind.Singular+": "+t.Name, ": "))
		for i, a := range t.attempts() {
			if !yield(strings.ToValidUTF8(fmt.Sprint(name, ", variant ", i+1), ""), a) {
				return
			}
		}
	}
}

// NameTrial lets the schedule of a run name its steps.
func (c *Catalog) NameTrial(x *run.Result) {
	if x.System == nil {
		return
	}
	record := x.System.Schedule
	x.System.Schedule = func() *fault.Schedule {
		s := record()
		if own, ok := c.AttemptIn(s); ok {
			for name, a := range c.namedAttempts {
				if a == own {
					s.Trial = name
				}
			}
		}
		return s
	}
}

// WithTodaysSteps finds the steps of a schedule by their names, if their bodies have changed.
// Otherwise it returns the schedule itself, which may be nil.
func (c *Catalog) WithTodaysSteps(s *fault.Schedule) *fault.Schedule {
	if _, fits := c.AttemptIn(s); fits || !IsIn(s) || s.Trial == "" {
		return s
	}
	for name, a := range c.namedAttempts {
		if name == s.Trial {
			today := *s
			today.Choices = slices.Clone(s.Choices)
			today.Choices[slices.IndexFunc(s.Choices, choice.IsTrial)] = a.Choice()
			return &today
		}
	}
	return s
}

// ErrChangedStep is the error for a schedule whose steps the scenario no longer has.
var ErrChangedStep = errors.New("scenario: the schedule is for certain steps, and the request or the name of one has changed")
