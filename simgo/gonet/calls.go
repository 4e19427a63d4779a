//go:build linux && (amd64 || arm64)

package gonet

import (
	"syscall"
	"unsafe"

	"github.com/hmdsefi/faultline/simgo"
)

// firstSocket is the first descriptor of a simulated socket, as in the file that the
// overlay adds to package syscall.
const firstSocket = 1 << 30

//go:linkname socketHook syscall.simSocketHook
var socketHook func(trap, a1, a2, a3, a4, a5, a6 uintptr, p, q, r unsafe.Pointer) (result, errno uintptr) //faultline:allow package-var the standard library has no other way to the run

//go:linkname pollHook internal/poll.simPollHook
var pollHook func(fd int) poll //faultline:allow package-var the standard library has no other way to the run

// poll has the methods that package internal/poll asks for.
type poll = interface {
	Prepare(mode int) int
	Wait(mode int) int
	SetDeadline(d int64, mode int)
	Evict()
	Close()
}

//go:linkname lookupHook net.simLookupHook
var lookupHook func(recordType, name string) answer //faultline:allow package-var the standard library has no other way to the run

//go:linkname reasonHook net.simReasonHook
var reasonHook func(errno uintptr) string //faultline:allow package-var the standard library has no other way to the run

// hook makes the standard library ask this network.
func (n *Net) hook() {
	socketHook, lookupHook, reasonHook = n.call, n.lookup, n.reason
	pollHook = func(fd int) poll {
		if fd < firstSocket {
			return nil
		}
		caller := simgo.Enter()
		defer caller.Leave()
		if s := n.process(caller).socketAt(fd); s != nil {
			return s.newPoller()
		}
		return nil
	}
}

// Numbers of system calls that package syscall does not name on every architecture.
const ioUringSetup = 425

// call answers a system call of a simulated program. Pointers among its arguments come once
// more as p, q and r; they are not kept.
func (n *Net) call(trap, a1, a2, a3, a4, a5, a6 uintptr, p, q, r unsafe.Pointer) (result, failed uintptr) {
	caller := simgo.Enter()
	defer caller.Leave()
	x := n.process(caller)
	c := call{x, x.socketAt(int(a1)), int(a1), int(a2), int(a3), int(a4), int(a5), int(a6), p, q, r}
	var errno syscall.Errno
	v := 0
	switch {
	case trap == syscall.SYS_SOCKET:
		v, errno = x.socket(int(a1), int(a2), int(a3))
	case trap == syscall.SYS_SOCKETPAIR:
		errno = x.socketPair(int(a1), int(a2), (*[2]int32)(p))
	case trap == syscall.SYS_EPOLL_CREATE1:
		errno = x.refuse(syscall.ENOSYS, "epoll of a program's own; use the connections of package net")
	case trap == ioUringSetup:
		errno = x.refuse(syscall.ENOSYS, "io_uring; use packages net and os")
	case c.socket == nil:
		errno = syscall.EBADF
	default:
		v, errno = c.answer(trap)
	}
	if errno != 0 {
		v = -1
	}
	return uintptr(v), uintptr(errno)
}

// call is a system call about a socket.
type call struct {
	process                *process
	socket                 *socket
	fd, a2, a3, a4, a5, a6 int
	p, q, r                unsafe.Pointer
}

func (c *call) answer(trap uintptr) (int, syscall.Errno) {
	s := c.socket
	switch trap {
	case syscall.SYS_READ:
		n, _, _, errno := c.receive(unsafe.Slice((*byte)(c.p), c.a3), 0)
		return n, errno
	case syscall.SYS_WRITE:
		return c.send(unsafe.Slice((*byte)(c.p), c.a3), nil, 0)
	case syscall.SYS_RECVFROM:
		n, _, from, errno := c.receive(unsafe.Slice((*byte)(c.p), c.a3), c.a4)
		if errno == 0 && c.q != nil {
			s.put(from, c.q, (*uint32)(c.r))
		}
		return n, errno
	case syscall.SYS_SENDTO:
		return c.sendTo(unsafe.Slice((*byte)(c.p), c.a3), c.q, uint32(c.a6), c.a4)
	case syscall.SYS_READV, syscall.SYS_WRITEV:
		m := syscall.Msghdr{Iov: (*syscall.Iovec)(c.p), Iovlen: uint64(c.a3)}
		if trap == syscall.SYS_WRITEV {
			return c.sendMessage(&m, 0)
		}
		return c.receiveMessage(&m, 0)
	case syscall.SYS_SENDMSG:
		return c.sendMessage((*syscall.Msghdr)(c.p), c.a3)
	case syscall.SYS_RECVMSG:
		return c.receiveMessage((*syscall.Msghdr)(c.p), c.a3)
	case sysSendmmsg, syscall.SYS_RECVMMSG:
		return c.several(trap == sysSendmmsg, unsafe.Slice((*messageOfSeveral)(c.p), c.a3), c.a4)
	case syscall.SYS_BIND, syscall.SYS_CONNECT:
		to, errno := s.get(c.p, uint32(c.a3))
		switch {
		case errno != 0:
			return 0, errno
		case trap == syscall.SYS_BIND:
			return 0, s.protocol.bind(to)
		}
		return 0, c.connect(to)
	case syscall.SYS_LISTEN:
		return 0, s.protocol.listen(c.a2)
	case syscall.SYS_ACCEPT, syscall.SYS_ACCEPT4:
		return c.accept(trap == syscall.SYS_ACCEPT4)
	case syscall.SYS_GETSOCKNAME:
		s.put(s.protocol.local(), c.p, (*uint32)(c.q))
		return 0, 0
	case syscall.SYS_GETPEERNAME:
		to, connected := s.protocol.remote()
		if !connected {
			return 0, syscall.ENOTCONN
		}
		s.put(to, c.p, (*uint32)(c.q))
		return 0, 0
	case syscall.SYS_SHUTDOWN:
		return 0, s.protocol.shutdown(c.a2)
	case syscall.SYS_CLOSE:
		c.process.sockets[c.fd-firstSocket] = nil
		s.release()
		return 0, 0
	}
	return c.control(trap)
}

// control answers the calls that are about a descriptor.
func (c *call) control(trap uintptr) (int, syscall.Errno) {
	s := c.socket
	switch trap {
	case syscall.SYS_SETSOCKOPT:
		return 0, s.setOption(c.a2, c.a3, unsafe.Slice((*byte)(c.p), c.a5))
	case syscall.SYS_GETSOCKOPT:
		size := (*uint32)(c.q)
		n, errno := s.getOption(c.a2, c.a3, unsafe.Slice((*byte)(c.p), *size))
		if errno == 0 {
			*size = uint32(n)
		}
		return 0, errno
	case syscall.SYS_DUP:
		return c.process.open(s), 0
	case syscall.SYS_FCNTL:
		switch c.a2 {
		case syscall.F_DUPFD, syscall.F_DUPFD_CLOEXEC:
			return c.process.open(s), 0
		case syscall.F_GETFL:
			if s.waits {
				return syscall.O_RDWR, 0
			}
			return syscall.O_RDWR | syscall.O_NONBLOCK, 0
		case syscall.F_SETFL:
			s.waits = c.a3&syscall.O_NONBLOCK == 0
			return 0, 0
		case syscall.F_GETFD, syscall.F_SETFD:
			return 0, 0
		}
	case syscall.SYS_FSTAT:
		*(*syscall.Stat_t)(c.p) = syscall.Stat_t{Mode: syscall.S_IFSOCK | 0o777, Ino: uint64(c.fd), Nlink: 1, Blksize: 4096}
		return 0, 0
	case syscall.SYS_LSEEK:
		return 0, syscall.ESPIPE
	case syscall.SYS_IOCTL:
		return 0, syscall.ENOTTY
	case syscall.SYS_SENDFILE: // package net copies then
		return 0, syscall.ENOSYS
	}
	return 0, c.process.refuse(syscall.ENOSYS, "system call %d on a socket; use package net", trap)
}

// socket makes a socket.
func (p *process) socket(domain, kind, number int) (int, syscall.Errno) {
	base := kind &^ (syscall.SOCK_NONBLOCK | syscall.SOCK_CLOEXEC)
	var proto protocol
	switch {
	case domain == syscall.AF_UNIX && (base == syscall.SOCK_STREAM || base == syscall.SOCK_DGRAM || base == syscall.SOCK_SEQPACKET):
		proto = p.newUnixSocket(base)
	case domain == syscall.AF_NETLINK: // programs that look for routes go on without them
		return 0, syscall.EAFNOSUPPORT
	case domain != syscall.AF_INET && domain != syscall.AF_INET6:
		return 0, p.refuse(syscall.EAFNOSUPPORT, "sockets of address family %d; use TCP, UDP or Unix sockets", domain)
	case p.host == nil:
		return 0, p.refuse(syscall.ENETDOWN, "%s has no network; call gonet.Install for this run, with streams that the node is attached to", p.node.Name())
	case base == syscall.SOCK_STREAM && (number == 0 || number == syscall.IPPROTO_TCP):
		proto, number = &tcp{process: p}, syscall.IPPROTO_TCP
	case base == syscall.SOCK_DGRAM && (number == 0 || number == syscall.IPPROTO_UDP):
		proto, number = &udp{process: p}, syscall.IPPROTO_UDP
	default:
		return 0, p.refuse(syscall.EPROTONOSUPPORT, "sockets of type %d and protocol %d; use TCP or UDP", base, number)
	}
	return p.open(p.newSocket(proto, domain, kind, number)), 0
}

func (p *process) socketPair(domain, kind int, fds *[2]int32) syscall.Errno {
	if domain != syscall.AF_UNIX {
		return syscall.EOPNOTSUPP
	}
	a, b := p.newUnixSocket(kind), p.newUnixSocket(kind)
	pair(a, b)
	fds[0] = int32(p.open(p.newSocket(a, domain, kind, 0)))
	fds[1] = int32(p.open(p.newSocket(b, domain, kind, 0)))
	return 0
}

// connect waits for the answer if the socket is to wait.
func (c *call) connect(to address) syscall.Errno {
	s := c.socket
	errno := s.protocol.connect(to)
	if errno != syscall.EINPROGRESS || !s.waits {
		return errno
	}
	return s.retry('w', func() syscall.Errno {
		if _, connected := s.protocol.remote(); connected {
			return 0
		}
		if errno := s.protocol.failure(); errno != 0 {
			return errno
		}
		return syscall.EAGAIN
	})
}

func (c *call) accept(flags bool) (int, syscall.Errno) {
	s, kind := c.socket, c.socket.kind
	if flags {
		kind |= c.a4
	}
	var proto protocol
	errno := s.retry('r', func() (errno syscall.Errno) {
		proto, errno = s.protocol.accept()
		return errno
	})
	if errno != 0 {
		return 0, errno
	}
	a := c.process.newSocket(proto, s.domain, kind, s.number)
	if c.p != nil {
		from, _ := proto.remote()
		a.put(from, c.p, (*uint32)(c.q))
	}
	return c.process.open(a), 0
}
