package nats

import (
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// TestFindsPlantedBugs demands that each check finds the bug that it is for.
func TestFindsPlantedBugs(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	faultline.ContinueSimulated(t)
	for _, p := range []struct {
		name  string
		bugs  bugs
		base  uint64 // seed from which the others are derived, so that the first ones find the bug
		check string
	}{
		{"InMemory", bugs{inMemory: true}, 11, stay},
		{"NoID", bugs{noID: true}, 1, once},
		{"NoConfirm", bugs{noConfirm: true}, 1, done},
		{"OnlyNew", bugs{onlyNew: true}, 1, delivered},
		{"NewCluster", bugs{newCluster: true}, 43, progress},
		{"NoStore", bugs{noStore: true}, 1, "panic"},
	} {
		t.Run(p.name, func(t *testing.T) {
			opt := options()
			opt.Seeds, opt.BaseSeed = 40, p.base
			faultline.ExpectFailure(t, opt, p.check, func(w *faultline.World) {
				setup(w, p.bugs)
				w.Faults(Faults())
			})
		})
	}
}
