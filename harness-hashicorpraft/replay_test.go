package hashicorpraft

import (
	"testing"
	"testing/cryptotest"

	"github.com/hmdsefi/faultline/faultline"
)

// TestSchedulesReplay checks that the schedule of a run, with thousands of stalls, repeats that run.
func TestSchedulesReplay(t *testing.T) {
	simulate(t)
	setup := func(w *faultline.World) {
		Setup(w)
		w.Faults(Faults())
	}
	for seed := uint64(1); seed <= 8; seed++ {
		cryptotest.SetGlobalRandom(t, seed)
		first, err := faultline.Record(options(), seed, setup)
		if err != nil {
			t.Fatal(err)
		}
		cryptotest.SetGlobalRandom(t, seed)
		if again, err := faultline.Replay(options(), first.Schedule, setup); err != nil || again.Result != first.Result {
			t.Errorf("seed %d ends with %v, and its schedule with %v, %v", seed, first.Result, again.Result, err)
		}
	}
}
