package faultline

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simnet"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Node is a program's view of its machine: the kernel node's clocks, timers, randomness and log,
// plus a network port and a disk. The same Node is handed to every incarnation of the program.
type Node struct {
	*kernel.Node
	world *World
	net   *simnet.Port
	disk  *simdisk.Volume

	kind     nodeKind
	versions []string // names of other versions of such a program

	buggifyPoints map[string]*buggifyPoint // at which it may misbehave
}

// nodeKind says what runs on a node.
type nodeKind int

const (
	callbackNode nodeKind = iota
	goServerNode          // a function in ordinary Go; also of a spare or a service
	goClientNode          // a client in ordinary Go
	commandNode           // a main package
	probeNode             // the readiness probes
)

// Send sends a message to another node by name. The message is handed over by reference: neither
// side may change it afterwards, and doing so fails the run. An unknown name fails the run too. A
// lost message is not an error.
func (n *Node) Send(to string, msg any) {
	if err := n.net.Send(to, msg); err != nil {
		n.world.sim.Misuse(err)
	}
}

// Disk returns the machine's disk.
func (n *Node) Disk() *simdisk.Volume { return n.disk }

// Point marks a named place in the node's code, see [kernel.Node.Point]. An ordinary Go program
// that a fault crashes there does not return from Point.
func (n *Node) Point(name string) {
	defer leave(n.world.enter())
	n.Node.Point(name)
}

// Log adds a record of the user's own kind to the trace, see [kernel.Node.Log].
func (n *Node) Log(kind string, attrs ...kernel.Attr) {
	defer leave(n.world.enter())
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

// factory makes a factory of the kernel from a user's one; nil of nil.
func (n *Node) factory(newHandler func(n *Node) kernel.Handler) kernel.Factory {
	if newHandler == nil {
		return nil
	}
	return func(*kernel.Node) kernel.Handler { return newHandler(n) }
}

// Streams gives byte streams to all nodes, including nodes added earlier; see [Node.Streams].
// Random faults hit streams only with rules such as [fault.Streams]. The guide docs/callbacks.md
// shows a service and its test.
func (w *World) Streams(cfg stream.Config) {
	if !w.before("Streams") {
		return
	}
	if w.streams != nil {
		w.sim.Misuse(errors.New("faultline: World.Streams was called twice; call it once"))
		return
	}
	s, err := stream.New(w.net, cfg)
	if err != nil {
		w.sim.Misuse(err)
		return
	}
	w.streams = s
	w.injector.SetStreams(s)
	for _, machine := range w.sim.Nodes() {
		if n := w.node(machine); n != nil {
			w.connect(n)
		}
	}
}

// connect gives a node streams, if the world has them.
func (w *World) connect(n *Node) {
	if w.streams == nil || n.net == nil {
		return
	}
	if _, err := w.streams.Attach(n.net); err != nil {
		w.sim.Misuse(err)
	}
}

// Streams returns the machine's byte streams. Without [World.Streams] that is a
// misuse, which fails the run, and it returns nil.
func (n *Node) Streams() *stream.Host {
	if n.world.streams == nil {
		n.world.sim.Misuse(errors.New("faultline: Node.Streams was called in a world without streams; call World.Streams in the setup"))
		return nil
	}
	return n.world.streams.Host(n.Name())
}

// Streams returns the byte streams of the client's machine, see [Node.Streams].
func (c *Client) Streams() *stream.Host { return c.node.Streams() }

// buggifyActive is the share of runs in which a place is active, in parts per
// million, as in FoundationDB.
const buggifyActive = 250_000

// buggifyPoint is one place of one node at which the code may misbehave.
type buggifyPoint struct {
	point  *kernel.ChoicePoint
	active bool
	asked  uint64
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
	w := n.world
	defer leave(w.enter())
	if name == "" || ppm > 1_000_000 {
		w.sim.Misuse(fmt.Errorf("faultline: Buggify(%q, %d): it needs a name, and parts per million from 0 to 1000000", name, ppm))
		return false
	}
	if w.sim.Unwinding() || !n.Alive() {
		return false
	}
	p := n.buggifyPoint(name)
	p.asked++
	drawn := int64(0)
	if p.active && !w.startingUp() && (w.quiet == 0 || w.sim.Now() < kernel.Time(w.quiet)) && p.point.Stream().PPM(p.asked, ppm) {
		drawn = 1
	}
	if p.point.SettleWithin(p.asked, drawn, 1) == 0 {
		return false
	}
	n.Log("buggify", kernel.Str("name", name))
	return true
}

func (n *Node) buggifyPoint(name string) *buggifyPoint {
	p := n.buggifyPoints[name]
	if p == nil {
		p = &buggifyPoint{
			point:  n.world.sim.ChoicePoint("code/" + n.Name() + "/" + name),
			active: n.world.sim.Stream("code/"+name).PPM(0, buggifyActive),
		}
		if n.buggifyPoints == nil {
			n.buggifyPoints = map[string]*buggifyPoint{}
		}
		n.buggifyPoints[name] = p
	}
	return p
}
