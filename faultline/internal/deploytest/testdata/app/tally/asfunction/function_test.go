package asfunction

import (
	"testing"
	"time"

	"app/tally"
	"app/tally/workload"

	"github.com/hmdsefi/faultline/faultline"
)

func TestFunction(t *testing.T) {
	workload.Run(t, func(w *faultline.World, role string) *faultline.Node {
		return w.GoServer(role, func(*faultline.Node) { tally.Main(role, time.Hour) })
	})
}
