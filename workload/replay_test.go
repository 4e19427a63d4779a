package workload_test

import (
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

func TestSchedulesReplay(t *testing.T) {
	checkReplays(t, 10, system{workloads: "keys queue lock remove"}.setup)
}

// checkReplays demands that the schedules of some seeds repeat their runs, although the clients react to the faults.
func checkReplays(t *testing.T, seeds uint64, setup func(*faultline.World)) {
	t.Helper()
	opt := faultline.Options{NoCryptoSeed: true}
	for seed := range seeds {
		first, err := faultline.Record(opt, seed+1, setup)
		if err != nil || first.Failure != nil {
			t.Fatal(err, first.Failure)
		}
		if again, err := faultline.Replay(opt, first.Schedule, setup); err != nil || again.Result != first.Result {
			t.Errorf("seed %d ends with %v, and its schedule with %v, %v", seed+1, first.Result, again.Result, err)
		}
	}
}

// TestShrinkingRemovesTheFaultsThatProvokeClients shrinks a stale read, which needs no fault.
func TestShrinkingRemovesTheFaultsThatProvokeClients(t *testing.T) {
	setup := system{design: design{cachesReads: true}, workloads: "keys"}.setup
	out, err := faultline.Record(faultline.Options{}, 1, setup)
	if err != nil || out.Failure == nil || len(out.Schedule.Faults) == 0 {
		t.Fatalf("the run has the failure %v and the error %v, or no faults", out.Failure, err)
	}
	small, err := faultline.Shrink(t, faultline.Options{}, out.Schedule, setup)
	if err != nil || small.Schedule == nil {
		t.Fatal(err, small.Note)
	}
	again, err := faultline.Replay(faultline.Options{}, small.Schedule, setup)
	if err != nil || again.Failure == nil {
		t.Fatalf("the shrunk run passes, or has the error %v", err)
	}
	const most = 50 // most of them are the final reads
	if faults, ops := len(small.Schedule.Faults), again.World.History().Len(); faults > 1 || ops > most {
		t.Errorf("the shrunk run has %d faults and %d operations; want at most 1 and %d", faults, ops, most)
	}
}
