package judge

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Move is what a reference run does in place of one operation.
type Move struct {
	Actor

	// IsRacing says that the step is a side of a race with another step. It is sent to the replica
	// with the index Side, and does not get the values that the other side saves.
	IsRacing bool
	Side     int

	// IsLost says that the client keeps no value and no cookie of the response.
	IsLost bool
	// IsRenewal says that the client repeats a preparation, because its session is gone.
	IsRenewal bool

	// A wait lasts at least for After. It ends the time Lead before its job is due.
	// A restart that a fault has delayed comes at the age After.
	After, Lead time.Duration
	// StaysDown says that a restart stops the servers at once, so that no job runs until the age After.
	StaysDown bool
}

// StepMove returns the move that sends a step in the usual way.
func StepMove(step int) Move { return Move{Actor: Actor{RoleStep, step}} }

// Sequence is a serial run: some moves, made one at a time and without faults.
type Sequence []Move

// InOrder returns the sequence that sends some steps.
func InOrder(steps ...int) (s Sequence) {
	for _, step := range steps {
		s = append(s, StepMove(step))
	}
	return s
}

// FirstSteps returns the sequence of the first n steps.
func FirstSteps(n int) (s Sequence) {
	for step := range n {
		s = append(s, StepMove(step))
	}
	return s
}

// Repeating returns the sequence that ends by sending a step twice.
func Repeating(step int) Sequence { return FirstSteps(step + 1).Then(StepMove(step)) }

// Then returns a longer sequence.
func (s Sequence) Then(moves ...Move) Sequence { return slices.Concat(s, moves) }

// Steps returns the indexes of the steps that the sequence sends.
func (s Sequence) Steps() (steps []int) {
	for _, m := range s {
		if m.Role == RoleStep {
			steps = append(steps, m.Index)
		}
	}
	return steps
}

// Extent returns the index after the highest step.
func (s Sequence) Extent() int { return slices.Max(append(s.Steps(), none)) + 1 }

// IsListed reports whether the sequence has the first steps as they are listed, apart from moves
// that change nothing.
func (s Sequence) IsListed() bool {
	listed := slices.DeleteFunc(slices.Clone(s), func(m Move) bool { return m.IsRenewal || m.Role == RoleResume })
	return slices.Equal(listed, FirstSteps(len(listed)))
}

// Simplest returns an equivalent sequence, so that more histories share a reference. The sides of a
// race are plain steps if they go to one server and save nothing.
func (s *Spec) Simplest(sequence Sequence) Sequence {
	simple := slices.Clone(sequence)
	for i, m := range sequence {
		if !m.IsRacing {
			continue
		}
		if step := &s.Steps[m.Index]; step.Supplies || step.HasReplicas {
			return sequence
		}
		simple[i].IsRacing, simple[i].Side = false, 0
	}
	return simple
}

func (s *Spec) describe(sequence Sequence) string {
	var names []string
	for _, i := range sequence.Steps() {
		names = append(names, s.Steps[i].Name)
	}
	return strings.Join(names, ", ")
}

// Depth says how many runs a reference has.
type Depth uint8

const (
	// Quick references have one or two runs, which is enough to pass most states.
	Quick Depth = iota
	// Thorough references also have runs with other seeds and at other paces. They confirm each difference.
	Thorough
)

// Need names a reference.
type Need struct {
	Sequence
	Depth Depth
	// Lateness is how long an outage has delayed a step, if the usual late run does not reach that far. Otherwise it is 0.
	Lateness time.Duration
}

// Key returns the key in [Spec.References].
func (n Need) Key() string {
	key := strconv.AppendInt(nil, int64(n.Depth), 10)
	if n.Lateness > 0 {
		key = fmt.Append(key, " late by ", n.Lateness)
	}
	for _, m := range n.Sequence {
		if key = append(key, ' '); m == StepMove(m.Index) {
			key = strconv.AppendInt(key, int64(m.Index), 10)
		} else {
			key = fmt.Append(key, m)
		}
	}
	return string(key)
}
