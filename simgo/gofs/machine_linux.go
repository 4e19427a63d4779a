//go:build amd64 || arm64

package gofs

import (
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// machine is what the processes of a node share, from one of its starts to its next crash.
type machine struct {
	boot      int
	processes []*process
	ranges    ranges
	freed     chan struct{} // closed when a lock is given up
	fifos     map[uint64]*linux.Pipe
}

func (s *system) machineOf(n *kernel.Node, v *simdisk.Volume) *machine {
	for len(s.machines) <= n.Index() {
		s.machines = append(s.machines, nil)
	}
	m := s.machines[n.Index()]
	if m == nil || m.boot != n.Boot() {
		m = &machine{boot: n.Boot()}
		s.machines[n.Index()] = m
		v.Observe(m)
	}
	return m
}

// Changed shows a change of the page cache in mapped memory, and tells those who watch the file.
func (m *machine) Changed(c simdisk.Change) {
	for _, p := range m.processes {
		if c.Kind == simdisk.Modified {
			p.memory.changed(c)
		}
		for _, w := range p.watchers {
			w.changed(c)
		}
	}
}

// WriteBack is called before a crash. Mapped pages belong to the page cache, so they outlive a
// kill. A power loss keeps or loses each one, like a write that was not synced.
func (m *machine) WriteBack() {
	for _, p := range m.processes {
		p.memory.save()
	}
}
