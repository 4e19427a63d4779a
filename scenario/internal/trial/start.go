package trial

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/system"
)

// StartOrder is the order of the starts in a control run.
type StartOrder struct {
	Key   string // identifies the control run
	Later []string
	Gap   time.Duration
}

// DelayOf returns how much later than usual a node starts. o may be nil.
func (o *StartOrder) DelayOf(node string) time.Duration {
	if o == nil {
		return 0
	}
	return time.Duration(slices.Index(o.Later, node)+1) * o.Gap
}

// DelayReplicas plans the starts of some replicas, and returns when the last has had its time.
// order is nil unless the run is a control run.
func DelayReplicas(m *model.Model, s *system.System, replicas []string, order *StartOrder) (ends time.Duration) {
	s.Upgrade.WatchFirstStart()
	s.Upgrade.ExitOnPanics()
	for _, name := range replicas {
		at := m.ReplicasBegin() + order.DelayOf(name)
		s.Startup.Delay(s.Machine(name), at)
		ends = max(ends, at+m.ReplicasBegin())
	}
	s.Startup.Extend(ends)
	return ends
}

// StartHold is how long a replica is held up during its start. With a longer hold, a correct
// replica could give up waiting for the lock of a migration.
const StartHold = time.Second

// IsLongHold reports whether a fault holds up a call for longer than [StartHold].
func IsLongHold(f fault.Fault, _ fault.Area) bool {
	return f.Kind == fault.HoldCall && f.For > StartHold
}
