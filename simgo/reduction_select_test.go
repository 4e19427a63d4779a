package simgo_test

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/testprogram"
)

// The runtime keeps the cases of a select in the order of their addresses, and the garbage collector decides that order.
func TestReducedSearchIgnoresAddresses(t *testing.T) {
	runsWith := func(orders int) (runs int) {
		var search simgo.Reduction
		for ; !search.Complete() && !search.GaveUp(); runs++ {
			simulate(t, kernel.Config{Replay: []kernel.Choice{}}, func(w *world) {
				w.rt.ListAlternatives(&simgo.Alternatives{Reduction: &search})
				w.AddNode("n1", w.rt.Fork(func() { testprogram.RaceAfterSelect(runs % orders) }))
			}, runFor(time.Minute)).mustPass(t)
		}
		return runs
	}
	if same, swapped := runsWith(1), runsWith(2); same < 2 || swapped != same {
		t.Errorf("the search takes %d runs, and %d if every other run swaps the addresses", same, swapped)
	}
}
