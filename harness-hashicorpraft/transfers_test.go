package hashicorpraft

import (
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// TestTransfers moves the leadership while clients write. It has no faults, so each transfer must reach its target.
func TestTransfers(t *testing.T) {
	simulate(t)
	faultline.Run(t, options(), func(w *faultline.World) { setupTransfers(w, bugs{}) })
}

func setupTransfers(w *faultline.World, planted bugs) {
	drawn := draw(w)
	drawn.Transfers, drawn.Demoted, drawn.ChecksTransfers = true, 0, true
	setup(w, drawn, planted)
}
