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
		check string
	}{
		{"InMemory", bugs{inMemory: true}, delivered},
		{"NoID", bugs{noID: true}, "subscribers get each change in order"},
		{"NoConfirm", bugs{noConfirm: true}, done},
		{"OneSubject", bugs{oneSubject: true}, delivered},
		{"NewCluster", bugs{newCluster: true}, "the servers recover"},
		{"NoStore", bugs{noStore: true}, "panic"},
	} {
		t.Run(p.name, func(t *testing.T) {
			opt := options()
			opt.Seeds = 1000 // the search ends at the first seed that finds the bug
			faultline.ExpectFailure(t, opt, p.check, func(w *faultline.World) {
				setup(w, p.bugs)
				w.Faults(Faults())
			})
		})
	}
}
