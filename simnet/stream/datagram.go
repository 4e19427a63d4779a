package stream

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// Datagram is a message between ports of two machines, as UDP carries it: the links may lose,
// delay, duplicate or reorder it.
type Datagram struct {
	Node string // the machine at the other end
	Port string // the port there
	Data []byte // what was sent, for the receiver alone
}

// PacketPort is a port of a machine that sends and receives datagrams. It ends with the
// incarnation that opened it.
type PacketPort struct {
	host    *Host
	name    string
	boot    int
	queue   []Datagram
	size    int        // of what is in the queue, in bytes
	refused []Datagram // without data: ports that nobody has
	ready   func()
	noticed bool // an event that calls ready is queued
	closed  bool
}

// maxRefused is how many refusals a port keeps for its program.
const maxRefused = 16

// packet is a datagram on its way.
type packet struct {
	From, To string // ports
	Data     []byte
	Refused  bool // it is an answer: nobody has the port From
}

// Segment marks it as the transport's.
func (*packet) Segment() {}

// Kind returns what the trace calls it.
func (p *packet) Kind() string {
	if p.Refused {
		return "unreachable"
	}
	return "datagram"
}

// Size returns its size on the line, with headers.
func (p *packet) Size() int { return 28 + len(p.Data) }

var _ simnet.Segment = (*packet)(nil)

// ListenPacket opens a port for datagrams. The error is [InUse], or [Closed] when no process runs.
// A port name that fails [kernel.CheckName] is a misuse.
func (h *Host) ListenPacket(port string) (*PacketPort, error) {
	switch {
	case !h.alive():
		return nil, Closed
	case h.packetPort(port) != nil:
		return nil, InUse
	}
	if err := kernel.CheckName(port); err != nil {
		h.node.Sim().Misuse(fmt.Errorf("stream: a port cannot be called %q: %w", port, err))
		return nil, Closed
	}
	p := &PacketPort{host: h, name: port, boot: h.node.Boot()}
	h.packetPorts = append(h.packetPorts, p)
	return p, nil
}

func (h *Host) packetPort(name string) *PacketPort {
	for _, p := range h.packetPorts {
		if p.name == name {
			return p
		}
	}
	return nil
}

// Send sends data to a port of a machine, without waiting. A lost datagram is not an error, but see
// [PacketPort.Refusal]. The error says that there is no such machine, or [Closed].
func (p *PacketPort) Send(to, port string, data []byte) error {
	if !p.alive() {
		return Closed
	}
	return p.host.SendDatagram(p.name, to, port, data)
}

// Receive returns the next datagram, without waiting. The error is [WouldBlock] or
// [Closed].
func (p *PacketPort) Receive() (Datagram, error) {
	switch {
	case !p.alive():
		return Datagram{}, Closed
	case len(p.queue) == 0:
		return Datagram{}, WouldBlock
	}
	d := p.queue[0]
	p.queue = p.queue[1:]
	p.size -= len(d.Data)
	return d, nil
}

// Refusal returns a machine and port that refused a datagram because the port was closed. Each
// refusal is returned once.
func (p *PacketPort) Refusal() (node, port string, ok bool) {
	if len(p.refused) == 0 {
		return "", "", false
	}
	d := p.refused[0]
	p.refused = p.refused[1:]
	return d.Node, d.Port, true
}

// OnReady sets the function that is called, in an event of its own, when there is more for
// [PacketPort.Receive] or [PacketPort.Refusal] than before.
func (p *PacketPort) OnReady(f func()) {
	p.ready = f
	if len(p.queue) > 0 || len(p.refused) > 0 {
		p.notify()
	}
}

// Close closes the port. Closing it again does nothing.
func (p *PacketPort) Close() {
	if p.host.node.Sim().Unwinding() {
		return
	}
	p.closed = true
	p.host.packetPorts = slices.DeleteFunc(p.host.packetPorts, func(o *PacketPort) bool { return o == p })
}

func (p *PacketPort) alive() bool {
	return !p.closed && p.host.alive() && p.host.node.Boot() == p.boot
}

// arrived takes a datagram from the network. A machine with power answers also for a
// process that has been killed.
func (h *Host) arrived(from string, m *packet) {
	p := h.packetPort(m.To)
	switch {
	case h.sockets != nil && m.Refused:
		h.sockets.Unreachable(m.To, from, m.From)
		return
	case h.sockets != nil && h.sockets.Receive(m.To, Datagram{from, m.From, m.Data}), p == nil && m.Refused:
		return
	case p == nil:
		h.transmit(from, &packet{From: m.To, To: m.From, Refused: true})
		return
	case m.Refused:
		if len(p.refused) < maxRefused {
			p.refused = append(p.refused, Datagram{Node: from, Port: m.From})
			p.notify()
		}
		return
	case p.size+len(m.Data) > h.streams.cfg.Buffer:
		s := h.node.Sim()
		s.Emit(s.Sym("stream/overflow")).On(h.node).Str(s.Sym("port"), p.name).Int(s.Sym("size"), int64(len(m.Data))).Done()
		return
	}
	p.queue = append(p.queue, Datagram{from, m.From, slices.Clone(m.Data)})
	p.size += len(m.Data)
	p.notify()
}

func (p *PacketPort) notify() {
	if p.noticed || p.ready == nil {
		return
	}
	p.noticed = true
	n := p.host.node
	n.Sim().Schedule(n.Sim().Now(), n, kernel.ThisBoot, kernel.Func(func() {
		p.noticed = false
		if p.alive() {
			p.ready()
		}
	}))
}
