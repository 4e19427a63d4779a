package scenario

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// learnSerials finds the IDs that come from a counter, if no service can start its sequences elsewhere. It lets each step
// that adds numbers meet a list of another length: it repeats that step, or leaves out an earlier step that adds numbers.
func (r *runner) learnSerials(plain *walk) {
	m := r.model
	if m.hasSequences {
		return
	}
	earlier := none
	for i := range m.steps {
		usual := state.Change{Before: plain.states[i], After: plain.states[i+1]}
		if !m.mask.AddsNumbers(usual) {
			continue
		}
		other := r.changeAfter(inOrder(i+1).steps, i)
		if earlier != none && (other == nil || !m.mask.AddsNumbers(*other)) {
			other = r.changeAfter(slices.Delete(inOrder(i).steps, earlier, earlier+1), i)
		}
		if other != nil {
			m.mask.LearnSerials(usual, *other)
		}
		earlier = i
	}
}

// changeAfter returns what a step does after some other steps, or nil if it fails.
func (r *runner) changeAfter(others []int, step int) (change *state.Change) {
	r.observe(variation{}, func(c *customer) {
		for _, i := range others {
			c.send(i)
			time.Sleep(c.model.settle)
		}
		before := c.look()
		if c.send(step).ok() {
			time.Sleep(c.model.settle)
			change = &state.Change{Before: before, After: c.look()}
		}
	})
	return change
}
