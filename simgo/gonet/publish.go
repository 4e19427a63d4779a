//go:build linux && (amd64 || arm64)

package gonet

import (
	"net/netip"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// publishedSocket is a Unix socket that other nodes reach at a TCP port.
type publishedSocket struct {
	node *kernel.Node
	port uint16
	path string
}

// PublishSocket lets the Unix socket at a path of a node accept the TCP connections to a port of that node. No proxy lies
// between them, so the port is closed unless the program listens at the path. A path that begins with @ is an abstract name.
func (n *Net) PublishSocket(node *kernel.Node, port uint16, path string) {
	if name, isAbstract := strings.CutPrefix(path, "@"); isAbstract {
		path = "\x00" + name
	}
	n.published = append(n.published, publishedSocket{node, port, path})
}

// findPorts gives a socket that has just been bound the ports at which it is published.
func (u *unixSocket) findPorts(c *linux.Call) syscall.Errno {
	p := u.socket.process
	for _, s := range p.net.published {
		if s.node != p.node || u.kind != syscall.SOCK_STREAM {
			continue
		}
		if found, _ := u.find(c, address{path: s.path}); found == u {
			t := new(tcp)
			p.newSocket(t, syscall.AF_INET, syscall.SOCK_STREAM, syscall.IPPROTO_TCP, nil)
			if errno := t.bindTo(netip.AddrPortFrom(netip.IPv4Unspecified(), s.port)); errno != 0 {
				return errno
			}
			u.ports = append(u.ports, t)
		}
	}
	return 0
}

// openPorts is called when the program listens.
func (u *unixSocket) openPorts() syscall.Errno {
	for _, t := range u.ports {
		if errno := t.listen(u.backlog); errno != 0 {
			return errno
		}
		t.listener.OnReady(func() { u.notify(linux.In) })
	}
	return 0
}

// waitingPort returns a port at which a connection waits, or nil.
func (u *unixSocket) waitingPort() *tcp {
	for _, t := range u.ports {
		if t.listening() && t.listener.Waiting() > 0 {
			return t
		}
	}
	return nil
}

// publishedConn is a TCP connection that its program has accepted from a Unix socket.
type publishedConn struct {
	*tcp
	path string
}

func (c publishedConn) local() address { return address{path: c.path} }
