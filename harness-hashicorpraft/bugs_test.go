package hashicorpraft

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
		{"NoSync", bugs{noSync: true}, 1, agree}, // one seed in twenty; more often bbolt panics on its damaged file
		{"LocalReads", bugs{localReads: true}, 1, linearizable},
		{"IgnoreOld", bugs{ignoreOld: true}, 1, agree},
		{"NewPort", bugs{newPort: true}, 2, catchUp},
		{"NoCluster", bugs{noCluster: true}, 1, catchUp},
		{"AnyTarget", bugs{anyTarget: true}, 1, transferred},
	} {
		t.Run(p.name, func(t *testing.T) {
			opt := options()
			opt.Seeds, opt.BaseSeed = 200, p.base
			faultline.ExpectFailure(t, opt, p.check, func(w *faultline.World) {
				setup(w, draw(w), p.bugs)
				w.Faults(Faults())
			})
		})
	}
}
