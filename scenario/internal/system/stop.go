package system

import (
	"cmp"

	"github.com/hmdsefi/faultline/fault"
)

// StopServers stops all servers cleanly, apart from those that never restart. The result starts them again.
func (s *System) StopServers() (start func()) {
	var starts []func()
	for _, n := range s.Sim.Nodes() {
		s.InEvent(func(done func()) {
			if !s.IsServer(n) || !n.Alive() || s.Machines.Of(n).IsKeptUp {
				done()
				return
			}
			grace := cmp.Or(s.Machines.Injector.GraceOf(s.Plan.Rules(), n), fault.DefaultGrace)
			starts = append(starts, s.Machines.Injector.ShutDown(n, grace, done))
		})
	}
	return func() {
		s.InEvent(func(done func()) {
			for _, start := range starts {
				start()
			}
			done()
		})
	}
}
