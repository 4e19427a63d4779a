package pins

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
)

func TestSimilarFindsALineThatHasMoved(t *testing.T) {
	pin := &fault.Schedule{Faults: []fault.Fault{{Kind: fault.Kill, When: fault.Trigger{Site: "save+3 < upload+12"}}}}
	for s := range Similar(pin, time.Second, 0) {
		if s.Faults[0].When == (fault.Trigger{Site: "save < upload", Nth: 2}) && pin.Faults[0].When.Nth == 0 {
			return
		}
	}
	t.Error("no similar schedule strikes the second call of the same functions")
}
