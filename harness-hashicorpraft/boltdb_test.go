package hashicorpraft

import (
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// TestBoltDB is TestCluster with the log in BoltDB in every seed. BoltDB maps its file into
// memory, so .ci/run -full traces compares these runs.
func TestBoltDB(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	opt := options()
	opt.Seeds = 1
	faultline.Run(t, opt, func(w *faultline.World) {
		drawn := draw(w)
		drawn.WAL = false
		setup(w, drawn, bugs{})
		w.Faults(Faults())
	})
}
