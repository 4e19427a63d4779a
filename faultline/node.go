package faultline

import (
	"errors"
	"fmt"
	"net/netip"

	"github.com/hmdsefi/faultline/internal/runner/world/draws"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Node is a program's view of its machine: the kernel node's clocks, timers, randomness and log,
// plus a network port and a disk. The same Node is handed to every incarnation of the program.
type Node struct {
	*kernel.Node
	world     *World
	machine   *machines.Machine
	rarePaths draws.RarePaths
}

// public returns the Node of a machine, which is the same each time. It returns nil for nil.
func (w *World) public(m *machines.Machine) *Node {
	if m == nil {
		return nil
	}
	if m.Public == nil {
		m.Public = &Node{Node: m.Node, world: w, machine: m}
	}
	return m.Public.(*Node)
}

// node finds the Node of a kernel node: nil for the world, and for a node that
// was added behind the World's back.
func (w *World) node(k *kernel.Node) *Node { return w.public(w.parts.Machines.Of(k)) }

// made reports whether the world has made a node that a call was given.
func (w *World) made(call, name string, n *Node) bool {
	if n == nil || n.Node == nil || n.world != w {
		w.Sim().Misuse(fmt.Errorf("faultline: %s(%q) is given a node that this World has not made", call, name))
		return false
	}
	return true
}

// machinesFor returns the machines of the nodes that a call of the setup was given, as far as the call is valid.
func (w *World) machinesFor(call, name string, nodes []*Node) (list []*machines.Machine) {
	if !w.before(call) {
		return nil
	}
	for _, n := range nodes {
		if w.made(call, name, n) {
			list = append(list, n.machine)
		}
	}
	return list
}

// factory adapts a user's program to the kernel. It returns nil for nil.
func (w *World) factory(newHandler func(n *Node) kernel.Handler) kernel.Factory {
	if newHandler == nil {
		return nil
	}
	return func(k *kernel.Node) kernel.Handler { return newHandler(w.node(k)) }
}

// Send sends a message to another node by name. The message is handed over by reference: neither
// side may change it afterwards, and doing so fails the run. An unknown name fails the run too. A
// lost message is not an error.
func (n *Node) Send(to string, msg any) {
	if err := n.machine.Port.Send(to, msg); err != nil {
		n.world.Sim().Misuse(err)
	}
}

// Disk returns the machine's disk.
func (n *Node) Disk() *simdisk.Volume { return n.machine.Disk }

// Point marks a named place in the node's code, see [kernel.Node.Point]. An ordinary Go program
// that a fault crashes there does not return from Point.
func (n *Node) Point(name string) {
	defer programs.Leave(n.world.enter())
	n.Node.Point(name)
}

// Log adds a record of the user's own kind to the trace, see [kernel.Node.Log].
func (n *Node) Log(kind string, attrs ...kernel.Attr) {
	defer programs.Leave(n.world.enter())
	n.Node.Log(kind, attrs...)
}

// Program returns the node's running program as type H, so that checks can inspect it. It returns
// false if the node is down, runs another type, or is nil, as it is in an invariant for events of
// the world.
func Program[H kernel.Handler](n *Node) (H, bool) {
	if n == nil || n.Node == nil {
		var none H
		return none, false
	}
	h, ok := n.Handler().(H)
	return h, ok
}

// Main returns a program that is one function, for [World.Server] and similar calls: f runs
// from each start of the node and waits for messages with [kernel.Proc.Recv]. A node whose f
// has returned stays up and does nothing.
func Main(f func(n *Node, p *kernel.Proc)) func(n *Node) kernel.Handler {
	if f == nil {
		return nil
	}
	return func(n *Node) kernel.Handler {
		return kernel.Main(func(p *kernel.Proc) { f(n, p) })(n.Node)
	}
}

// Streams returns the machine's byte streams. Without [World.Streams] that is a
// misuse, which fails the run, and it returns nil.
func (n *Node) Streams() *stream.Host {
	if n.world.parts.Machines.Streams == nil {
		n.world.Sim().Misuse(errors.New("faultline: Node.Streams was called in a world without streams; call World.Streams in the setup"))
		return nil
	}
	return n.world.parts.Machines.Streams.Host(n.Name())
}

// Buggify reports whether the code under test should take a legal but rare path now, such as an
// early flush, a smaller batch or an expected error. name identifies the path. Each name is active
// in a quarter of the runs, on all nodes alike. Buggify then returns true for ppm of a million
// calls. It returns false before the start, in the quiet phase, and on a node that is down. Its
// answers are part of the schedule, so they replay and shrink.
//
// Give the code under test a function, which is nil or returns false outside of
// the simulation. It is the BUGGIFY of FoundationDB (Zhou et al., SIGMOD 2021).
func (n *Node) Buggify(name string, ppm uint32) bool {
	defer programs.Leave(n.world.enter())
	return n.rarePaths.Take(n.Node, name, ppm, n.world.parts.Plan.FaultsAreOn(n.Sim().Now()))
}

// Listening returns the addresses at which the node's ordinary Go program listens for TCP connections.
func (n *Node) Listening() []netip.AddrPort {
	defer programs.Leave(n.world.enter())
	if n.world.parts.Programs.Net == nil {
		return nil
	}
	return n.world.parts.Programs.Net.Listening(n.Node)
}

// ExitCodes returns the codes with which the node's ordinary Go program has ended by itself, each code once.
func (n *Node) ExitCodes() (codes []int) { return n.world.parts.Programs.ExitCodes(n.Name()) }

// MissingFiles returns the first 100 paths that the node's ordinary Go program has looked for and not found.
// They often say why it does not start.
func (n *Node) MissingFiles() []string {
	defer programs.Leave(n.world.enter())
	if n.world.parts.Programs.Files == nil {
		return nil
	}
	return n.world.parts.Programs.Files.Missing(n.Node)
}

// MissingServers returns the first 100 servers that the node's ordinary Go program has not reached: names that no
// node has, and addresses such as "localhost:5432" that have refused a connection.
func (n *Node) MissingServers() []string {
	defer programs.Leave(n.world.enter())
	if n.world.parts.Programs.Net == nil {
		return nil
	}
	return n.world.parts.Programs.Net.Missing(n.Node)
}
