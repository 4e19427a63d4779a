//go:build linux && (amd64 || arm64)

package gonet

import (
	"net/netip"
	"slices"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// port is a TCP or UDP port of a machine.
type port struct {
	protocol int
	number   uint16
}

// endpoint is the addresses of a TCP or UDP socket.
type endpoint struct {
	socket      *socket
	here, there netip.AddrPort
	bound       netip.Addr // what it holds its port for, if it does
}

func (e *endpoint) port() port { return port{e.socket.number, e.here.Port()} }

func (e *endpoint) local() address { return address{AddrPort: e.here} }

// covers reports whether the socket is bound to an address, or to all of that kind.
func (e *endpoint) covers(ip netip.Addr) bool {
	switch e.bound {
	case netip.IPv4Unspecified():
		return ip.Is4()
	case netip.IPv6Unspecified():
		return ip.Is6() || e.socket.options[only6] == 0
	}
	return e.bound == ip
}

// conflicts reports whether another socket keeps this one from its port.
func (e *endpoint) conflicts(other *endpoint) bool {
	both := func(o option) bool { return e.socket.options[o] != 0 && other.socket.options[o] != 0 }
	overlap := e.covers(other.bound) || other.covers(e.bound)
	return other != e && overlap && !both(reusePort) && (!both(reuseAddress) || other.socket.listening())
}

func (e *endpoint) inUse() bool {
	return slices.ContainsFunc(e.socket.process.bound[e.port()], e.conflicts)
}

// bindTo binds the socket to an address. Port 0 is any that is free.
func (e *endpoint) bindTo(to netip.AddrPort) syscall.Errno {
	p := e.socket.process
	if e.here.IsValid() {
		return syscall.EINVAL
	}
	if errno := p.own(to.Addr()); errno != 0 {
		return errno
	}
	number := to.Port()
	for tries := 0; number == 0 && tries < portCount; tries++ {
		if next := uint16(p.net.choosePort(p.node.Name())); len(p.bound[port{e.socket.number, next}]) == 0 {
			number = next
		}
	}
	if e.here, e.bound = netip.AddrPortFrom(to.Addr(), number), to.Addr(); number == 0 || e.inUse() {
		e.here, e.bound = netip.AddrPort{}, netip.Addr{}
		return syscall.EADDRINUSE
	}
	p.bound[e.port()] = append(p.bound[e.port()], e)
	return 0
}

// autobind binds the socket to any port of an address, unless it is bound.
func (e *endpoint) autobind(ip netip.Addr) syscall.Errno {
	if e.here.IsValid() {
		return 0
	}
	return e.bindTo(netip.AddrPortFrom(ip, 0))
}

// unbind gives the port back.
func (e *endpoint) unbind() {
	p, key := e.socket.process, e.port()
	if p.bound[key] = slices.DeleteFunc(p.bound[key], func(other *endpoint) bool { return other == e }); len(p.bound[key]) == 0 {
		delete(p.bound, key)
	}
}

// aim returns the node at an address, and the two addresses of what the socket sends there. If the
// socket has no port yet, it is bound to one.
func (e *endpoint) aim(to address, connects bool) (node *kernel.Node, here, there netip.AddrPort, errno syscall.Errno) {
	p := e.socket.process
	if node, errno = p.reach(to); errno != 0 {
		return nil, here, there, errno
	}
	there, from := p.route(to.AddrPort)
	if there.Addr().Is4() && e.socket.options[only6] != 0 {
		return nil, here, there, syscall.ENETUNREACH
	}
	bind := e.socket.unspecified()
	if connects {
		bind = from
	}
	if errno = e.autobind(bind); errno != 0 {
		return nil, here, there, errno
	}
	switch {
	case to.via.IsValid() && !to.via.IsUnspecified():
		from, errno = to.via, p.own(to.via)
	case !e.here.Addr().IsUnspecified():
		from = e.here.Addr()
	}
	if from.IsLoopback() && node != p.node {
		errno = syscall.EINVAL
	}
	return node, netip.AddrPortFrom(from, e.here.Port()), there, errno
}

// receiver returns the socket that gets what is sent to an address, or nil. It prefers a connected
// socket, then one that is bound to that very address. Among sockets that share a port, the seed
// and the sender's address choose.
func (p *process) receiver(protocol int, to, from netip.AddrPort) *endpoint {
	var buffer [4]*endpoint
	best, most := buffer[:0], 0
	for _, e := range p.bound[port{protocol, to.Port()}] {
		if !e.covers(to.Addr()) || e.there.IsValid() && e.there != from || protocol == syscall.IPPROTO_TCP && !e.socket.listening() {
			continue
		}
		score := 1
		if e.there.IsValid() {
			score += 2
		}
		if !e.bound.IsUnspecified() {
			score++
		}
		if score > most {
			best, most = best[:0], score
		}
		if score == most {
			best = append(best, e)
		}
	}
	switch len(best) {
	case 0:
		return nil
	case 1:
		return best[0]
	}
	return best[p.node.Stream("reuseport").Below(kernel.KeyOf(from.String()), uint64(len(best)))]
}

// Listener implements [stream.Sockets].
func (p *process) Listener(service, from, origin string) *stream.Listener {
	if e := p.receiver(syscall.IPPROTO_TCP, p.net.source(p.node.Name(), service), p.net.source(from, origin)); e != nil {
		return e.socket.protocol.(*tcp).listener
	}
	return nil
}

// Receive implements [stream.Sockets].
func (p *process) Receive(port string, d stream.Datagram) bool {
	to, from := p.net.source(p.node.Name(), port), p.net.source(d.Node, d.Port)
	e := p.receiver(syscall.IPPROTO_UDP, to, from)
	if e != nil {
		e.socket.protocol.(*udp).arrive(datagram{address{AddrPort: from, via: to.Addr()}, d.Data})
	}
	return e != nil
}

// Unreachable implements [stream.Sockets]. Only a connected socket is told.
func (p *process) Unreachable(local, node, port string) {
	if e := p.receiver(syscall.IPPROTO_UDP, p.net.source(p.node.Name(), local), p.net.source(node, port)); e != nil && e.there.IsValid() {
		e.socket.protocol.(*udp).refuse()
	}
}
