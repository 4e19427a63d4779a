package system

import (
	"cmp"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// StopServers stops all servers cleanly, apart from those that never restart. The result starts them again.
func (s *System) StopServers() (start func()) {
	return s.stop(func(n *kernel.Node) bool { return !s.Machines.Of(n).IsKeptUp })
}

// StopServer stops a server cleanly and for good. It does nothing if no server has that name.
func (s *System) StopServer(name string) {
	s.stop(func(n *kernel.Node) bool { return n.Name() == name })
}

func (s *System) stop(isChosen func(*kernel.Node) bool) (start func()) {
	var starts []func()
	for _, n := range s.Sim.Nodes() {
		s.InEvent(func(done func()) {
			if !s.IsServer(n) || !n.Alive() || !isChosen(n) {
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
