package startup

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
)

// StartAgain lets machines that are down start in the order of their first start. [Phase.Advance] starts them.
func (s *Phase) StartAgain(down []*machines.Machine) {
	for _, m := range down {
		s.waiting[m] = s.needs[m]
	}
	s.crash = nil
	for _, p := range s.probes {
		if p.ofSystem {
			p.boot = 0
		}
	}
}

// Advance runs the probes once, and starts all machines whose turn has come. It reports whether the system is ready.
// An ordinary Go program calls it.
func (s *Phase) Advance() bool {
	s.probeNodes()
	return s.startAllWaiting() && s.probeSystem()
}

// startAllWaiting is like startWaiting, but replicas start at the same instant.
func (s *Phase) startAllWaiting() bool {
	defer programs.Leave(s.Programs.Enter())
	waiting := len(s.waiting)
	for range waiting {
		s.startWaiting()
	}
	return waiting == 0 && s.startWaiting()
}

// Straggler returns the first of some machines that has had its turn to start and is not ready, or nil.
// why is the error of its probe, or of the system's probe. It may be nil.
func (s *Phase) Straggler(among []*machines.Machine) (m *machines.Machine, why error) {
	i := slices.IndexFunc(among, func(m *machines.Machine) bool {
		_, waits := s.waiting[m]
		return !waits && s.notReady(m)
	})
	if i >= 0 {
		m = among[i]
	}
	for _, p := range s.probes {
		if p.node == m && p.err != nil {
			return m, p.err
		}
	}
	return m, nil
}
