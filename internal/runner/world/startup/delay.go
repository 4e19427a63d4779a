package startup

import (
	"slices"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/world/machines"
)

// Delay starts a machine after a time, in place of its usual turn. The machine must be down.
func (s *Phase) Delay(m *machines.Machine, by time.Duration) {
	m.CancelStart()
	delete(s.waiting, m)
	s.Machines.Sim.After(by, m.Start)
}

// Extend makes an existing phase last at least for a time. That time does not count against the
// limit of the phase. Call Extend in the setup.
func (s *Phase) Extend(length time.Duration) {
	if !s.exists {
		return
	}
	s.Within += length
	s.AddProbe(nil, func(string) error {
		time.Sleep(length - s.Machines.Sim.Now().Sub(0)) //faultline:allow wall-clock ordinary Go sleeps in virtual time
		return nil
	})
}

// Needs returns all machines that a machine waits for, directly or through others.
func (s *Phase) Needs(m *machines.Machine) []*machines.Machine {
	all := slices.Clone(s.needs[m])
	for i := 0; i < len(all); i++ {
		for _, other := range s.needs[all[i]] {
			if !slices.Contains(all, other) {
				all = append(all, other)
			}
		}
	}
	return all
}
