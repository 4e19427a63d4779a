//go:build linux && (amd64 || arm64)

package gonet

import (
	"syscall"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// protocol is what a socket speaks. Calls never wait for the network: they return EAGAIN, and
// notify the socket when it is worth trying again.
type protocol interface {
	bind(c *linux.Call, to address) syscall.Errno
	connect(c *linux.Call, to address) syscall.Errno // EINPROGRESS when the answer comes later
	listen(backlog int) syscall.Errno
	accept() (protocol, syscall.Errno)
	// receive returns how many bytes it has put into b, and how long the message was.
	receive(c *linux.Call, b []byte, peek bool) (n, whole int, from address, errno syscall.Errno)
	// send sends to the address, or to the other end if that is not set.
	send(c *linux.Call, b []byte, to address) (int, syscall.Errno)
	shutdown(how int) syscall.Errno
	close()
	local() address
	remote() (address, bool)
	listening() bool
	// failure returns the error that nobody has been told of, and forgets it.
	failure() syscall.Errno
	// attach makes the protocol tell a socket about changes.
	attach(s *socket)

	linux.Pollable
	linux.Queued
}

// socket is an open socket.
type socket struct {
	linux.Description
	protocol
	process *process
	domain  int
	kind    int
	number  int // of the protocol
	stat    syscall.Stat_t
	options map[option]int

	isAccepted bool // it comes from a listener
}

const socketFlags = syscall.SOCK_NONBLOCK | syscall.SOCK_CLOEXEC

// newSocket returns a socket without a descriptor. kind can have flags.
func (p *process) newSocket(proto protocol, domain, kind, number int, options map[option]int) *socket {
	s := &socket{protocol: proto, process: p, domain: domain, kind: kind &^ socketFlags, number: number,
		stat: p.kernel.NewStat(syscall.S_IFSOCK | 0o777), options: options}
	s.File, s.Flags = s, syscall.O_RDWR|kind&syscall.SOCK_NONBLOCK
	proto.attach(s)
	return s
}

func (s *socket) Read(c *linux.Call, b []byte) (int, syscall.Errno) {
	if len(b) == 0 {
		return 0, 0
	}
	n, _, _, errno := s.receive(c, b, false)
	return n, errno
}

func (s *socket) Write(c *linux.Call, b []byte) (int, syscall.Errno) { return s.send(c, b, address{}) }
func (s *socket) Stat() syscall.Stat_t                               { return s.stat }
func (s *socket) LocalAddress() string                               { return s.local().String() }

func (s *socket) Close(*linux.Call) syscall.Errno {
	s.close()
	return 0
}
