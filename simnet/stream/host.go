package stream

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet"
)

// Host is the network stack of one machine. It lasts for the whole run, but
// its listeners and connections end with the incarnation that created them.
type Host struct {
	streams   *Streams
	port      *simnet.Port
	node      *kernel.Node
	name      string
	off       bool // it has no power
	dials     uint64
	tokens    uint64 // drawn so far
	listeners []*Listener
	conns     map[identity]*Conn
	recent    [16]*Conn // that received a segment, found faster than in the map
	made      uint64    // how many connections the host has had
	effects   []*Effect

	packetPorts []*PacketPort

	linux    bool    // see UseSockets
	sockets  Sockets // of the running process, or nil
	loopback loopback
	aborted  []aborted
}

// identity names one end of a connection on its host.
type identity struct {
	peer     string
	number   uint64
	accepted bool
}

func newHost(s *Streams, port *simnet.Port) *Host {
	return &Host{streams: s, port: port, node: port.Node(), name: port.Name(), conns: map[identity]*Conn{}}
}

// Name returns the name of the machine.
func (h *Host) Name() string { return h.name }

// Conns returns the connections of the machine that have not ended, in the order
// in which they were made.
func (h *Host) Conns() []*Conn {
	var out []*Conn
	for _, c := range h.inOrder() {
		if c.state != gone && c.state != lingering {
			out = append(out, c)
		}
	}
	return out
}

// Powered reports whether the machine is on.
func (h *Host) Powered() bool { return !h.off }

// NodeChanged updates the host when its node starts, is killed or loses power.
func (h *Host) NodeChanged(_ *kernel.Node, c kernel.Change) {
	switch c {
	case kernel.Started:
		h.off = false
	case kernel.Killed:
		h.listeners, h.packetPorts, h.sockets = nil, nil, nil
		for _, c := range h.inOrder() {
			c.orphan()
		}
	case kernel.PowerLost:
		h.off = true
		h.listeners, h.packetPorts, h.sockets = nil, nil, nil
		for _, c := range h.inOrder() {
			c.vanish(Reset, byPower)
		}
	}
}

// alive reports whether the machine has a process, and not only deferred calls of a dead one ask.
func (h *Host) alive() bool { return h.node.Alive() && !h.node.Sim().Unwinding() }

func (h *Host) listener(service string) *Listener {
	for _, l := range h.listeners {
		if l.service == service {
			return l
		}
	}
	return nil
}

// listenerFor returns the listener that takes a dial, or nil.
func (h *Host) listenerFor(service, from, origin string) *Listener {
	if h.sockets != nil {
		return h.sockets.Listener(service, from, origin)
	}
	return h.listener(service)
}

func (l *Listener) wake() {
	for _, g := range l.waiters {
		g.Set()
	}
	l.waiters = nil
}

func (h *Host) dial(to, service, origin string, o Options, done func(c *Conn, err error)) (*Conn, error) {
	switch {
	case !h.alive():
		return nil, Closed
	case h.streams.of[to] == nil:
		return nil, fmt.Errorf("stream: node %q dials %q, which has no streams; attach it first", h.name, to)
	}
	h.dials++
	c := h.add(identity{to, h.dials, false}, service)
	c.origin, c.options, c.dialed = origin, o, done
	c.send(&segment{What: kindSyn, Service: service, Origin: origin})
	c.watch()
	return c, nil
}

// add makes one end of a connection.
func (h *Host) add(id identity, service string) *Conn {
	dialer, other := h.name, id.peer
	if id.accepted {
		dialer, other = other, dialer
	}
	c := &Conn{host: h, identity: id, service: service, boot: h.node.Boot()}
	name := "stream/" + dialer + ">" + other + "/" + strconv.FormatUint(id.number, 10) + "/" + strconv.FormatBool(id.accepted)
	c.draws = h.node.Sim().Stream(name)
	c.began = h.node.Sim().Now()
	c.since, c.stuck = c.began, c.began
	if h.node.Sim().Level() == kernel.LevelFull {
		c.reader = &reader{}
	}
	h.conns[id], *h.slot(id) = c, c
	h.made++
	c.rank = h.made
	return c
}

// forget takes a connection off the host.
func (h *Host) forget(c *Conn) {
	delete(h.conns, c.identity)
	*h.slot(c.identity) = nil
}

// inOrder returns the connections in the order in which they were made. A host can have tens of thousands, so it keeps no list.
func (h *Host) inOrder() []*Conn {
	return slices.SortedFunc(maps.Values(h.conns), func(a, b *Conn) int { return cmp.Compare(a.rank, b.rank) })
}

// find returns a connection, or nil.
func (h *Host) find(id identity) *Conn {
	slot := h.slot(id)
	if *slot == nil || (*slot).identity != id {
		*slot = h.conns[id]
	}
	return *slot
}

// slot returns the place of a connection among the recent ones.
func (h *Host) slot(id identity) **Conn {
	return &h.recent[(id.number+5*uint64(id.peer[len(id.peer)-1]))%uint64(len(h.recent))]
}

// Arrive takes a segment from the network.
func (h *Host) Arrive(from string, m simnet.Segment) {
	if p, ok := m.(*packet); ok {
		h.arrived(from, p)
		return
	}
	s, ok := m.(*segment)
	if !ok {
		return
	}
	c := h.find(identity{from, s.Number, !s.Accepted})
	switch {
	case c != nil:
		c.arrive(s)
	case s.What == kindSyn:
		h.syn(from, s)
	case s.What != kindReset:
		h.refuse(from, s)
	}
}

// refuse answers a segment of a connection that is not there.
func (h *Host) refuse(to string, s *segment) {
	sent := h.sentBy(identity{to, s.Number, !s.Accepted})
	h.transmit(to, &segment{Number: s.Number, Accepted: !s.Accepted, Token: s.Token, What: kindReset, Sent: sent})
}

func (h *Host) transmit(to string, s simnet.Segment) {
	if h.linux && to == h.name {
		h.loop(func() { h.Arrive(to, s) })
		return
	}
	if err := h.port.Transmit(to, s); err != nil {
		h.node.Sim().Misuse(err) // the other end is attached
	}
}

// syn takes the wish for a connection.
func (h *Host) syn(from string, s *segment) {
	l := h.listenerFor(s.Service, from, s.Origin)
	switch {
	case h.hit(Hanging):
		return
	case l == nil || h.hit(Refusing) || h.node.State() == kernel.Down:
		h.refuse(from, s)
		return
	case l.accept == nil && len(l.queue) >= l.backlog:
		return // it asks again
	}
	c := h.add(identity{from, s.Number, true}, s.Service)
	c.origin, c.options = s.Origin, l.options
	h.tokens++
	c.token = c.draws.Derive("token").At(h.tokens) | 1
	c.state = granting
	c.room = s.Window
	c.send(&segment{What: kindSynAck})
	c.watch()
}

// granted hands a connection over to its listener, now that the other end is
// known to want it.
func (h *Host) granted(c *Conn) {
	l := h.listenerFor(c.service, c.peer, c.origin)
	if l == nil {
		c.abort(Closed, byListener)
		return
	}
	c.state = open
	if l.accept == nil {
		l.queue = append(l.queue, c)
		l.wake()
		if l.ready != nil {
			c.later(l.ready)
		}
		return
	}
	c.later(func() {
		c.record(h.streams.records.accept)
		l.accept(c)
	})
	c.pump()
}

// later runs f in an event of the connection's incarnation, if that still runs.
func (c *Conn) later(f func()) {
	n := c.host.node
	if n.Alive() && n.Boot() == c.boot {
		n.Sim().ScheduleKeyed(n.Sim().Now(), n, kernel.ThisBoot, c.tie(), kernel.Func(f))
	}
}

// after runs f on the machine when d has passed.
func (c *Conn) after(d time.Duration, f func()) {
	n := c.host.node
	n.Sim().ScheduleKeyed(n.Sim().Now().Add(d), n, kernel.Device, c.tie(), kernel.Func(f))
}

func (c *Conn) tie() uint32 {
	c.ties++
	return uint32(c.draws.At(c.ties) >> 32)
}
