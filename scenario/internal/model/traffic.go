package model

import (
	"cmp"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// Usage is what a request was seen to make the servers do.
type Usage struct {
	IsServed        bool     // it reaches a server under test, unlike a query of the database or the read of a fake
	Servers         []string // their names
	MakesCalls      bool     // to files or to other nodes
	CallsOtherNodes bool
	NeedsTwo        bool // connections of a pool at once
}

// Server returns the first server that the request reaches, or "".
func (u Usage) Server() string { return cmp.Or(u.Servers...) }

// Read is what is known of one read.
type Read struct {
	Usage
	Richest int // the number of steps after which it shows the most
	Took    time.Duration
	Data    fault.Footprint
	Marks   state.Marks // that it shares with the steps
}

// Restart is what a client meets after a clean restart.
type Restart struct {
	Stops     time.Duration    // until the servers have started again
	Exits     time.Duration    // the longest time from a SIGTERM to its exit
	Takes     time.Duration    // from then until they answer
	SignedOut []*script.Answer // to the reads whose session is gone
}

// TimeToExit returns how long the servers take from SIGTERM to their exit, without any request.
func (m *Model) TimeToExit() time.Duration {
	if m.AfterRestart == nil {
		return 0
	}
	return m.AfterRestart.Exits
}

// RichestState returns the number of steps after which some reads succeed, and show the most. The last steps often delete
// what the first steps have made.
func (m *Model) RichestState(reads ...int) (steps int) {
	var best []int
	for n, s := range m.States {
		succeeded, values := 0, 0
		for _, read := range reads {
			if got := s.Answers[read]; got.Problem == "" && !got.Skipped {
				succeeded, values = succeeded+1, values+m.Mask.ComparedValues(s, got.Read)
			}
		}
		isSignedIn := n == len(m.Steps) || !m.Scenario.Steps[n].Prepares
		if score := []int{succeeded, values}; isSignedIn && slices.Compare(score, best) >= 0 {
			steps, best = n, score
		}
	}
	return steps
}

// StepsBefore returns the steps that come before steps i and j run at once: those before i, and those whose values j
// needs. isPossible is false if j needs a value that only i can supply.
func (m *Model) StepsBefore(i, j int) (before []int, isPossible bool) {
	before = judge.FirstSteps(i).Steps()
	for needy := []int{j}; len(needy) > 0; needy = needy[1:] {
		for _, name := range m.Steps[needy[0]].Answer.Used {
			source := slices.IndexFunc(m.Steps, func(s Step) bool { return s.Answer.Supplies.Has(name) })
			switch {
			case source >= needy[0]: // a read has set this cookie
			case source == i && script.IsName(name): // a request can be sent without a cookie
				return nil, false
			case source > i && !slices.Contains(before, source):
				before, needy = append(before, source), append(needy, source)
			}
		}
	}
	slices.Sort(before)
	return before, true
}

// Conflict reports whether two steps were seen to touch the same data.
func (m *Model) Conflict(i, j int) bool {
	isInSameRead := func(f state.Field) bool { return m.Spec.Steps[j].Changes(state.Field{Read: f.Read}) }
	return slices.ContainsFunc(m.Spec.Steps[i].Effects, isInSameRead) || m.Steps[i].Data.Conflicts(m.Steps[j].Data)
}
