package judge

import (
	"fmt"
	"slices"
	"strings"
)

// Sequence is some steps, sent one at a time. It names each step by its index.
type Sequence struct {
	Steps []int
	// Pair follows those steps. Neither side of the pair gets the values that the other side saves.
	Pair [2]int
	// Sides has the sides of the pair that are sent, in their order. It is empty if there is no pair.
	Sides []int
	// Firing says when a periodic job runs. It is nil if that does not matter.
	Firing *Firing
}

// FirstSteps returns the sequence of the first n steps.
func FirstSteps(n int) (s Sequence) {
	for i := range n {
		s.Steps = append(s.Steps, i)
	}
	return s
}

// Repeating returns the sequence that ends by sending a step twice.
func Repeating(step int) Sequence { return Sequence{Steps: append(FirstSteps(step+1).Steps, step)} }

// WithSides returns the sequence that sends other sides of the pair.
func (s Sequence) WithSides(sides ...int) Sequence {
	s.Sides = sides
	return s
}

// All returns the steps, including the steps of the pair.
func (s Sequence) All() []int {
	all := slices.Clone(s.Steps)
	for _, side := range s.Sides {
		all = append(all, s.Pair[side])
	}
	return all
}

// Extent returns the index after the highest step.
func (s Sequence) Extent() int { return slices.Max(append(s.All(), -1)) + 1 }

func (s *Spec) describe(sequence Sequence) string {
	var names []string
	for _, i := range sequence.All() {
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
}

// Key returns the key in [Spec.References].
func (n Need) Key() string { return fmt.Sprint(n.All(), n.Sides, n.Firing, n.Depth) }
