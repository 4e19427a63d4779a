// Package machines holds the machines of a run: their ports and disks, the network between them, and the names by
// which faults aim at them.
package machines

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/runner/choice"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Kind says what runs on a machine.
type Kind int

// The kinds of machines.
const (
	Callback Kind = iota // callbacks or procs
	GoServer             // a function in ordinary Go; also of a spare
	Service              // a ready-made service in ordinary Go
	GoClient             // a client in ordinary Go
	Command              // a main package
	Probe                // the readiness probes
)

// Machine is a node of the kernel with its network port and its disk.
type Machine struct {
	*kernel.Node
	Kind   Kind
	Port   *simnet.Port
	Disk   *simdisk.Volume
	Public any // the faultline.Node that users know it as

	// Pool is the same for the replicas that one call of the setup has added. It may be empty for a single machine.
	Pool string

	IsKeptUp bool        // see Set.NeverRestart
	IsVacant bool        // the current release has no program for it
	Deployed kernel.Time // when it has got that release

	versions       []string // names of other versions of its ordinary Go program
	changesInSetup uint64   // of its disk
}

// HasWritten reports whether anything but the setup has changed the machine's disk. A reused first start counts.
func (m *Machine) HasWritten() bool { return m.Disk != nil && m.Disk.Changes() != m.changesInSetup }

// Set holds the machines of a run, and what connects and disturbs them.
type Set struct {
	Sim      *kernel.Sim
	Net      *simnet.Network
	Disks    *simdisk.Disks
	Streams  *stream.Streams // nil without connections
	Injector *fault.Injector

	all      []*Machine // by index; nil for a node that was added directly to the kernel
	groups   []artifact.Group
	roles    map[string]bool // and sides, by name
	tracer   *roleTracer     // nil until a role is traced
	spares   []*Machine
	noJitter bool // the network has no jitter
	started  bool // the setup is over
}

// New returns a set without machines. A replayed schedule may turn off the jitter of the network.
func New(sim *kernel.Sim, network simnet.Config, disk simdisk.Config, isReplay bool) *Set {
	s := &Set{Sim: sim, roles: map[string]bool{}}
	s.noJitter = isReplay && sim.ChoicePoint(choice.Jitter).SettleWithin(0, 0, 1) != 0
	if s.noJitter {
		network.Link = withoutJitter(network.Link)
	}
	var err error
	if s.Net, err = simnet.New(sim, network); err != nil {
		sim.Misuse(err)
	}
	if s.Disks, err = simdisk.New(sim, disk); err != nil {
		sim.Misuse(err)
	}
	s.Injector = fault.NewInjector(fault.System{Sim: sim, Net: s.Net, Disks: s.Disks})
	return s
}

// InSetup reports whether the run has not begun yet. After that the call of the World is a misuse, and from a
// deferred call of a dead client it has no effect.
func (s *Set) InSetup(call string) bool {
	if s.started {
		s.Sim.Misuse(fmt.Errorf("faultline: World.%s was called after the run had begun; call it in the setup", call))
	}
	return !s.started
}

// EndSetup notes that the run has begun.
func (s *Set) EndSetup() {
	s.started = true
	for _, m := range s.all {
		if m != nil && m.Disk != nil {
			m.changesInSetup = m.Disk.Changes()
		}
	}
}

// Add adds a machine that starts with the run. A nil program is a setup error.
func (s *Set) Add(name string, kind Kind, program kernel.Factory) *Machine {
	return s.attach(s.Sim.AddNode(name, program), kind)
}

// AddStopped adds a machine that does not start by itself.
func (s *Set) AddStopped(name string, kind Kind, program kernel.Factory) *Machine {
	return s.attach(s.Sim.AddMachine(name, program), kind)
}

// AddSpare adds a machine that a fault of kind [fault.Join] is to start.
func (s *Set) AddSpare(name string, kind Kind, program kernel.Factory) *Machine {
	m := s.AddStopped(name, kind, program)
	s.spares = append(s.spares, m)
	return m
}

// MakeSpare turns a server into a spare.
func (s *Set) MakeSpare(m *Machine) {
	if slices.Contains(s.spares, m) {
		return
	}
	m.CancelStart()
	s.spares = append(s.spares, m)
	s.leave(Servers, m)
	s.Join(Spares, m)
}

// attach gives a node its network port and its disk.
func (s *Set) attach(node *kernel.Node, kind Kind) *Machine {
	m := &Machine{Node: node, Kind: kind}
	for len(s.all) <= node.Index() {
		s.all = append(s.all, nil)
	}
	s.all[node.Index()] = m
	if s.Sim.Node(node.Name()) != node {
		return m // a setup error, reported already
	}
	var err error
	if m.Port, err = s.Net.Attach(node); err != nil {
		s.Sim.Misuse(err)
	}
	if m.Disk, err = s.Disks.Attach(node); err != nil {
		s.Sim.Misuse(err)
	}
	s.connect(m)
	return m
}

// Of returns the machine of a node. It returns nil for nil, and for a node that was added directly to the kernel.
func (s *Set) Of(k *kernel.Node) *Machine {
	if k == nil || k.Index() >= len(s.all) {
		return nil
	}
	return s.all[k.Index()]
}

// All returns the result of [Set.Of] for each node, in the order in which they were added.
func (s *Set) All() []*Machine { return s.all }

// Spares returns the machines of [Set.AddSpare].
func (s *Set) Spares() []*Machine { return s.spares }

// Nodes returns the kernel's nodes of some machines.
func Nodes(list []*Machine) []*kernel.Node {
	nodes := make([]*kernel.Node, len(list))
	for i, m := range list {
		nodes[i] = m.Node
	}
	return nodes
}

// Idle is the program of a machine whose own program cannot run, after a setup error.
func Idle(*kernel.Node) kernel.Handler { return kernel.Idle{} }
