package ascommand

import (
	"testing"

	"app/tally/workload"

	"github.com/hmdsefi/faultline/faultline"
)

func TestCommand(t *testing.T) {
	workload.Run(t, func(w *faultline.World, role string) *faultline.Node {
		return w.Command(role, "../cmd", role, "1h").Nodes()[0]
	})
}
