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
		check string
	}{
		{"NoSync", bugs{noSync: true}, "panic"}, // bbolt meets its damaged file; a longer search would also meet an endless loop there
		{"LocalReads", bugs{localReads: true}, "operations are linearizable"},
		{"IgnoreOld", bugs{ignoreOld: true}, agree},
		{"NewPort", bugs{newPort: true}, "the servers recover"},
		{"AnyTarget", bugs{anyTarget: true}, transferred},
	} {
		t.Run(p.name, func(t *testing.T) {
			opt := options()
			opt.Seeds = 1000 // the search ends at the first seed that finds the bug
			faultline.ExpectFailure(t, opt, p.check, func(w *faultline.World) {
				if p.check == transferred {
					setupTransfers(w, p.bugs)
					return
				}
				setup(w, draw(w), p.bugs)
				w.Faults(Faults())
			})
		})
	}
}
