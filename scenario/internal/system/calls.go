package system

import (
	"slices"

	"github.com/hmdsefi/faultline/fault"
)

// HoldsRemoteCall reports whether a race has held up a call to another node.
func (s *System) HoldsRemoteCall() (holds bool) {
	InSimulator(func() {
		holds = slices.ContainsFunc(s.Machines.Injector.Faults(), func(f fault.Fault) bool {
			place, _ := s.Machines.Injector.Place(f.ID)
			return f.Kind == fault.HoldCall && place.Peer != "" && place.Peer != CustomerNode
		})
	})
	return holds
}

// WhileCallFails calls do while the call that a fault has broken fails again. It reports whether that call was made.
// always is as for [fault.Injector.FailCallAgain].
func (s *System) WhileCallFails(always bool, do func()) (hasFailed bool) {
	var disarm func() bool
	InSimulator(func() { disarm = s.Machines.Injector.FailCallAgain(always) })
	do()
	InSimulator(func() { hasFailed = disarm() })
	return hasFailed
}
