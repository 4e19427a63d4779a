//go:build linux && (amd64 || arm64)

package gonet

import (
	"errors"
	"net/netip"
	"syscall"

	"github.com/hmdsefi/faultline/simnet/stream"
)

// maxDatagram is how much one datagram carries at most.
const maxDatagram = 65507

// udp is a UDP socket.
type udp struct {
	process *process
	socket  *socket
	here    netip.AddrPort
	there   netip.AddrPort // of one that is connected
	taken   []string
	ports   []*stream.PacketPort // one for each service
	noReads bool
	peeked  *datagram // taken ahead by a call that only looked
}

type datagram struct {
	from netip.AddrPort
	data []byte
}

func (u *udp) attach(s *socket) { u.socket = s }

func (u *udp) bind(to address) syscall.Errno {
	if u.here.IsValid() {
		return syscall.EINVAL
	}
	return u.take(to.AddrPort)
}

func (u *udp) take(a netip.AddrPort) syscall.Errno {
	if errno := u.process.own(a.Addr()); errno != 0 {
		return errno
	}
	port, taken, errno := u.process.take("udp ", a.Addr(), a.Port(), u.socket.only6())
	if errno != 0 {
		return errno
	}
	u.here, u.taken = netip.AddrPortFrom(a.Addr(), port), taken
	for _, s := range taken {
		p, err := u.process.host.ListenPacket(s)
		if err != nil {
			return errnoOf(err)
		}
		p.OnReady(u.socket.readable)
		u.ports = append(u.ports, p)
	}
	return 0
}

func (u *udp) connect(to address) syscall.Errno {
	if _, errno := u.process.reach(to); errno != 0 {
		return errno
	}
	there, from := u.process.route(to.AddrPort)
	if !u.here.IsValid() {
		if errno := u.take(netip.AddrPortFrom(from, 0)); errno != 0 {
			return errno
		}
	}
	if u.here.Addr().IsUnspecified() {
		u.here = netip.AddrPortFrom(from, u.here.Port())
	}
	u.there = there
	return 0
}

func (u *udp) send(b []byte, to *address) (int, syscall.Errno) {
	if errno := u.failure(); errno != 0 {
		return 0, errno
	}
	there := u.there
	if to != nil {
		there = to.AddrPort
	}
	switch {
	case !there.IsValid():
		return 0, syscall.EDESTADDRREQ
	case len(b) > maxDatagram:
		return 0, syscall.EMSGSIZE
	}
	node, errno := u.process.reach(address{AddrPort: there})
	if errno != 0 {
		return 0, errno
	}
	if !u.here.IsValid() {
		if errno := u.take(netip.AddrPortFrom(u.socket.unspecified(), 0)); errno != 0 {
			return 0, errno
		}
	}
	at := service(there.Addr(), there.Port())
	return len(b), errnoOf(u.from(there.Addr()).Send(node.Name(), at, b))
}

// from returns the port that the socket sends to an address from: that of the same
// interface if it has one.
func (u *udp) from(to netip.Addr) *stream.PacketPort {
	same := service(to, u.here.Port())
	for i, s := range u.taken {
		if s == same || !to.Unmap().IsLoopback() && !to.IsUnspecified() && s == service(u.process.net.addressOf(u.process.node), u.here.Port()) {
			return u.ports[i]
		}
	}
	return u.ports[0]
}

func (u *udp) receive(b []byte, peek bool) (n, whole int, from address, errno syscall.Errno) {
	if u.noReads {
		return 0, 0, from, 0
	}
	d := u.peeked
	if d == nil {
		if d, errno = u.next(); errno != 0 {
			return 0, 0, from, errno
		}
	}
	u.peeked = nil
	if peek {
		u.peeked = d
	}
	return copy(b, d.data), len(d.data), address{AddrPort: d.from}, 0
}

// next takes the next datagram that is for the socket.
func (u *udp) next() (*datagram, syscall.Errno) {
	if errno := u.failure(); errno != 0 {
		return nil, errno
	}
	for _, p := range u.ports {
		for {
			d, err := p.Receive()
			if errors.Is(err, stream.WouldBlock) {
				break
			}
			if err != nil {
				return nil, errnoOf(err)
			}
			from := u.process.net.source(d.Node, d.Port)
			if !u.there.IsValid() || from == u.there { // others are not heard
				return &datagram{from, d.Data}, 0
			}
		}
	}
	return nil, syscall.EAGAIN
}

// failure reports once that nobody has the port that the socket is connected to. A socket
// that is not connected is not told.
func (u *udp) failure() syscall.Errno {
	for _, p := range u.ports {
		for node, port, ok := p.Refusal(); ok; node, port, ok = p.Refusal() {
			if u.there.IsValid() && u.process.net.source(node, port) == u.there {
				return syscall.ECONNREFUSED
			}
		}
	}
	return 0
}

func (u *udp) shutdown(how int) syscall.Errno {
	if !u.there.IsValid() {
		return syscall.ENOTCONN
	}
	if how != syscall.SHUT_WR {
		u.noReads = true
		u.socket.readable()
	}
	return 0
}

func (u *udp) close() {
	for _, p := range u.ports {
		p.Close()
	}
	u.process.free("udp ", u.taken)
}

func (u *udp) local() address { return address{AddrPort: u.here} }

func (u *udp) remote() (address, bool) { return address{AddrPort: u.there}, u.there.IsValid() }

func (u *udp) listen(int) syscall.Errno          { return syscall.EOPNOTSUPP }
func (u *udp) accept() (protocol, syscall.Errno) { return nil, syscall.EOPNOTSUPP }
