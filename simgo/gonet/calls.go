//go:build linux && (amd64 || arm64)

package gonet

import (
	"maps"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

//go:linkname lookupHook net.simLookupHook
var lookupHook func(recordType, name string) answer //faultline:allow package-var the standard library has no other way to the run

//go:linkname reasonHook net.simReasonHook
var reasonHook func(errno uintptr) string //faultline:allow package-var the standard library has no other way to the run

func init() {
	linux.Register(
		linux.Row("socket", linux.Partial, newSocket, "TCP, UDP and Unix sockets. No raw sockets, netlink or multicast."),
		linux.Row("socketpair", linux.Full, socketPair),
		linux.Row("bind", linux.Full, onSocket(call.bind)),
		linux.Row("listen", linux.Full, onSocket(call.listen)),
		linux.Row("accept accept4", linux.Full, onSocket(call.accept)),
		linux.Row("connect", linux.Full, onSocket(call.connect)),
		linux.Row("shutdown", linux.Full, onSocket(call.shutdown)),
		linux.Row("getsockname", linux.Full, onSocket(call.localName)),
		linux.Row("getpeername", linux.Full, onSocket(call.peerName)),
		linux.Row("sendto", linux.Partial, onSocket(call.sendTo), messageLimits),
		linux.Row("recvfrom", linux.Partial, onSocket(call.receiveFrom), messageLimits),
		linux.Row("sendmsg recvmsg", linux.Partial, onSocket(call.message), messageLimits),
		linux.Row("sendmmsg recvmmsg", linux.Partial, onSocket(call.messages), messageLimits),
		linux.Row("getsockopt", linux.Partial, onSocket(call.getOption), optionLimits()),
		linux.Row("setsockopt", linux.Partial, onSocket(call.setOption), optionLimits()),
	)
}

// call is a system call about the socket in its first argument.
type call struct {
	*linux.Call
	socket *socket
}

func onSocket(f func(call) (int, syscall.Errno)) linux.Handler {
	return func(c *linux.Call) (int, syscall.Errno) {
		s, errno := linux.FileArg[*socket](c, 0, syscall.ENOTSOCK)
		if errno != 0 {
			return 0, errno
		}
		return f(call{c, s})
	}
}

func isUnixKind(kind int) bool {
	return kind == syscall.SOCK_STREAM || kind == syscall.SOCK_DGRAM || kind == syscall.SOCK_SEQPACKET
}

func newSocket(c *linux.Call) (int, syscall.Errno) {
	p := processOf(c.Process)
	domain, kind, number := c.Int(0), c.Int(1)&^socketFlags, c.Int(2)
	var proto protocol
	switch {
	case domain == syscall.AF_UNIX && isUnixKind(kind):
		proto = &unixSocket{kind: kind}
	case domain == syscall.AF_NETLINK: // programs that look for routes go on without them
		return 0, c.Refuse(syscall.EAFNOSUPPORT, "netlink sockets", "use net.Interfaces")
	case domain != syscall.AF_INET && domain != syscall.AF_INET6:
		return 0, p.refuse(syscall.EAFNOSUPPORT, "sockets of address family %d; use TCP, UDP or Unix sockets", domain)
	case p.host == nil:
		return 0, p.refuse(syscall.ENETDOWN, "%s has no network; call gonet.Install for this run, with streams that the node is attached to", p.node.Name())
	case kind == syscall.SOCK_STREAM && (number == 0 || number == syscall.IPPROTO_TCP):
		proto, number = new(tcp), syscall.IPPROTO_TCP
	case kind == syscall.SOCK_DGRAM && (number == 0 || number == syscall.IPPROTO_UDP):
		proto, number = new(udp), syscall.IPPROTO_UDP
	default:
		return 0, p.refuse(syscall.EPROTONOSUPPORT, "sockets of type %d and protocol %d; use TCP or UDP", kind, number)
	}
	if errno := c.Room(1); errno != 0 {
		return 0, errno
	}
	return c.Install(&p.newSocket(proto, domain, c.Int(1), number, nil).Description, c.Int(1)), 0
}

func socketPair(c *linux.Call) (int, syscall.Errno) {
	p, kind := processOf(c.Process), c.Int(1)&^socketFlags
	switch {
	case c.Int(0) != syscall.AF_UNIX || !isUnixKind(kind):
		return 0, syscall.EOPNOTSUPP
	case c.Args[3] == 0:
		return 0, syscall.EFAULT
	}
	if errno := c.Room(2); errno != 0 {
		return 0, errno
	}
	a, b := &unixSocket{kind: kind}, &unixSocket{kind: kind}
	a.peer, b.peer = b, a
	var fds [2]int32
	for i, end := range []*unixSocket{a, b} {
		fds[i] = int32(c.Install(&p.newSocket(end, syscall.AF_UNIX, c.Int(1), 0, nil).Description, c.Int(1)))
	}
	return 0, linux.Store(c, 3, fds)
}

func (c call) bind() (int, syscall.Errno) {
	to, errno := c.socket.get(c.Bytes(1))
	if errno != 0 {
		return 0, errno
	}
	return 0, c.socket.bind(c.Call, to)
}

func (c call) listen() (int, syscall.Errno) {
	const somaxconn = 4096
	return 0, c.socket.listen(int(min(uint32(c.Args[1]), somaxconn)) + 1) // Linux queues one more
}

func (c call) connect() (int, syscall.Errno) {
	s := c.socket
	to, errno := s.get(c.Bytes(1))
	if errno != 0 {
		return 0, errno
	}
	errno = c.Block(&s.Description, linux.Out, func() syscall.Errno { return s.connect(c.Call, to) })
	if errno != syscall.EINPROGRESS {
		return 0, errno
	}
	errno = c.Block(&s.Description, linux.Out, func() syscall.Errno {
		if s.Ready()&linux.Out == 0 {
			return syscall.EAGAIN
		}
		return s.failure()
	})
	if errno == syscall.EAGAIN {
		errno = syscall.EINPROGRESS
	}
	return 0, errno
}

// accept answers accept and accept4.
func (c call) accept() (int, syscall.Errno) {
	s, flags := c.socket, 0
	if c.Name == "accept4" {
		flags = c.Int(3)
	}
	if flags&^socketFlags != 0 {
		return 0, syscall.EINVAL
	}
	var proto protocol
	errno := c.Block(&s.Description, linux.In, func() (errno syscall.Errno) {
		if errno = c.Room(1); errno == 0 {
			proto, errno = s.accept()
		}
		return errno
	})
	if errno != 0 {
		return 0, errno
	}
	accepted := s.process.newSocket(proto, s.domain, s.kind|flags, s.number, maps.Clone(s.options))
	accepted.ReadTimeout, accepted.WriteTimeout = s.ReadTimeout, s.WriteTimeout
	accepted.isAccepted = true
	from, _ := proto.remote()
	accepted.put(from, c.Pointer(1), linux.Arg[uint32](c.Call, 2))
	return c.Install(&accepted.Description, flags), 0
}

func (c call) shutdown() (int, syscall.Errno) {
	if c.Args[1] > syscall.SHUT_RDWR {
		return 0, syscall.EINVAL
	}
	return 0, c.socket.shutdown(c.Int(1))
}

func (c call) localName() (int, syscall.Errno) {
	c.socket.put(c.socket.local(), c.Pointer(1), linux.Arg[uint32](c.Call, 2))
	return 0, 0
}

func (c call) peerName() (int, syscall.Errno) {
	to, connected := c.socket.remote()
	if !connected {
		return 0, syscall.ENOTCONN
	}
	c.socket.put(to, c.Pointer(1), linux.Arg[uint32](c.Call, 2))
	return 0, 0
}
