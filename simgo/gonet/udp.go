//go:build linux && (amd64 || arm64)

package gonet

import (
	"syscall"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// maxDatagram is how much one datagram carries at most.
const maxDatagram = 65507

// udp is a UDP socket.
type udp struct {
	endpoint
	queue    []datagram
	size     int  // of what is in the queue, in bytes
	refused  bool // nobody has the port that it is connected to
	noticed  bool // an event that notifies the socket is queued
	noReads  bool
	noWrites bool
}

type datagram struct {
	from address
	data []byte
}

func (u *udp) attach(s *socket)                             { u.socket = s }
func (u *udp) bind(_ *linux.Call, to address) syscall.Errno { return u.bindTo(to.AddrPort) }

func (u *udp) connect(_ *linux.Call, to address) syscall.Errno {
	_, here, there, errno := u.aim(to, true)
	if errno == 0 {
		u.here, u.there = here, there
	}
	return errno
}

func (u *udp) send(_ *linux.Call, b []byte, to address) (int, syscall.Errno) {
	if errno := u.failure(); errno != 0 {
		return 0, errno
	}
	if !to.isSet() {
		to.AddrPort = u.there
	}
	switch {
	case !to.isSet():
		return 0, syscall.EDESTADDRREQ
	case u.noWrites:
		return 0, syscall.EPIPE
	case len(b) > maxDatagram:
		return 0, syscall.EMSGSIZE
	}
	node, here, there, errno := u.aim(to, false)
	if errno != 0 {
		return 0, errno
	}
	u.socket.process.net.countSent(len(b))
	return len(b), errnoOf(u.socket.process.host.SendDatagram(service(here.Addr(), here.Port()), node.Name(), service(there.Addr(), there.Port()), b))
}

// arrive queues a datagram, or drops it if the receive buffer is full.
func (u *udp) arrive(d datagram) {
	if u.size > 0 && u.size+len(d.data) > u.socket.buffer(receiveBuffer) {
		node := u.socket.process.node
		sim := node.Sim()
		sim.Emit(sim.Sym("stream/overflow")).On(node).Str(sim.Sym("port"), service(d.from.via, u.here.Port())).Int(sim.Sym("size"), int64(len(d.data))).Done()
		return
	}
	u.queue, u.size = append(u.queue, d), u.size+len(d.data)
	u.changed()
}

func (u *udp) refuse() {
	u.refused = true
	u.changed()
}

// changed wakes the program, once it runs.
func (u *udp) changed() {
	if u.noticed {
		return
	}
	u.noticed = true
	u.socket.process.kernel.Later(func() {
		u.noticed = false
		u.socket.Notify(linux.In | linux.When(u.refused, linux.Failed))
	})
}

func (u *udp) receive(_ *linux.Call, b []byte, peek bool) (n, whole int, from address, errno syscall.Errno) {
	if errno = u.failure(); errno != 0 || len(u.queue) == 0 && u.noReads {
		return 0, 0, from, errno
	}
	if len(u.queue) == 0 {
		return 0, 0, from, syscall.EAGAIN
	}
	d := u.queue[0]
	if !peek {
		u.queue, u.size = u.queue[1:], u.size-len(d.data)
	}
	return copy(b, d.data), len(d.data), d.from, 0
}

func (u *udp) failure() syscall.Errno {
	if !u.refused {
		return 0
	}
	u.refused = false
	return syscall.ECONNREFUSED
}

func (u *udp) shutdown(how int) syscall.Errno {
	if !u.there.IsValid() {
		return syscall.ENOTCONN
	}
	u.noReads, u.noWrites = u.noReads || how != syscall.SHUT_WR, u.noWrites || how != syscall.SHUT_RD
	u.socket.Notify(u.Ready())
	return 0
}

func (u *udp) Ready() linux.Events {
	return linux.Out | linux.When(len(u.queue) > 0 || u.noReads, linux.In) | linux.When(u.refused, linux.Failed)
}

func (u *udp) Queued() (unread, unsent int) {
	if len(u.queue) == 0 {
		return 0, 0
	}
	return len(u.queue[0].data), 0
}

func (u *udp) close()                          { u.unbind() }
func (u *udp) remote() (address, bool)         { return address{AddrPort: u.there}, u.there.IsValid() }
func (*udp) listening() bool                   { return false }
func (*udp) listen(int) syscall.Errno          { return syscall.EOPNOTSUPP }
func (*udp) accept() (protocol, syscall.Errno) { return nil, syscall.EOPNOTSUPP }
