package simnet

import (
	"fmt"

	"github.com/hmdsefi/faultline/kernel"
)

// Port connects a node to the network; see [Network.Attach].
type Port struct {
	net       *Network
	node      *kernel.Node
	name      string
	sym       kernel.Sym
	index     int32
	recent    [16]peer              // receivers used last, found faster than in a map
	out       map[string]*linkState // all receivers; made at the first message
	transport Transport             // of the machine, or nil
	awake     bool                  // the transport receives while the node is paused
}

type peer struct {
	name string
	link *linkState
}

// Name returns the name of the port's node.
func (p *Port) Name() string { return p.name }

// Node returns the node that the port belongs to.
func (p *Port) Node() *kernel.Node { return p.node }

// Send sends a message to the node called to, and returns at once. A message that is
// lost is not an error. The message is shared with the receiver: after Send neither
// side may change it (see the package documentation).
//
// Send fails if no such node is attached or the run is closed. On a node that is down
// it only records the attempt.
func (p *Port) Send(to string, msg any) error {
	l := p.linkTo(to)
	if l == nil {
		return p.unknown(to)
	}
	s := p.net.sim
	if s.Closed() {
		return fmt.Errorf("simnet: node %q sends to %q, but the run is closed", p.name, to)
	}
	if s.Unwinding() || !p.node.Alive() {
		if s.Event() == 0 {
			return fmt.Errorf("simnet: node %q sends to %q before the run, when it has not started; send in the program's Start or in an event", p.name, to)
		}
		y := &p.net.syms
		s.Emit(y.inert).On(p.node).Sym(y.what, y.sending).Sym(y.to, l.to.sym).Done()
		return nil
	}
	if len(p.net.watchers) > 0 {
		l.sendWatched(msg)
		return nil
	}
	l.send(msg)
	return nil
}

// linkTo returns the link to a node, or nil if it is not attached. The first message
// makes the link. A hash of the name finds the links that were used last.
func (p *Port) linkTo(to string) *linkState {
	if to == "" {
		return nil
	}
	e := &p.recent[(int(to[len(to)-1])+5*len(to))%len(p.recent)]
	if e.name != to || e.link == nil {
		*e = peer{to, p.findLink(to)}
	}
	return e.link
}

func (p *Port) findLink(to string) *linkState {
	if l := p.out[to]; l != nil {
		return l
	}
	if t := p.net.ports[to]; t != nil {
		return p.net.connect(p, t)
	}
	return nil
}

func (p *Port) unknown(to string) error {
	return fmt.Errorf("simnet: node %q sends to %q, which is not attached to the network; attached are %s", p.name, to, p.net.roster())
}

// SetTransport gives the port's machine its transport. It fails if there is one
// already.
func (p *Port) SetTransport(t Transport) error {
	if p.transport != nil {
		return fmt.Errorf("simnet: node %q has a transport already; give each node one", p.name)
	}
	p.transport = t
	return nil
}

// ReceiveWhilePaused lets segments reach the transport while the node is paused or slow, as they
// reach the kernel of a stopped process.
func (p *Port) ReceiveWhilePaused() { p.awake = true }

// Transmit sends a segment from the machine, whether or not its process runs. Like
// [Port.Send] it fails if to is not attached.
func (p *Port) Transmit(to string, s Segment) error {
	l := p.linkTo(to)
	if l == nil {
		return p.unknown(to)
	}
	switch {
	case p.net.sim.Closed(), p.net.sim.Unwinding():
	case len(p.net.watchers) > 0:
		l.sendWatched(s)
	default:
		l.send(s)
	}
	return nil
}
