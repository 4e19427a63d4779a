//go:build linux && (amd64 || arm64)

package gonet

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/kernel"
)

var (
	loopback4 = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	loopback6 = netip.IPv6Loopback()
)

// address is where a socket is: an address and a port, or a path of a Unix socket.
type address struct {
	netip.AddrPort
	path string
}

func (a address) String() string {
	if a.path != "" {
		return a.path
	}
	return a.AddrPort.String()
}

// addressOf returns the address of a node.
func (n *Net) addressOf(node *kernel.Node) netip.Addr {
	if m := n.names.lastMove(node); m != nil {
		return m.to
	}
	i := node.Index() + 1
	return netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
}

// nodeAt returns the node that has an address, seen from another one, or nil.
func (n *Net) nodeAt(from *kernel.Node, ip netip.Addr) *kernel.Node {
	ip = ip.Unmap()
	if ip.IsLoopback() || ip.IsUnspecified() {
		return from
	}
	if !ip.Is4() || n.names.abandoned(ip) {
		return nil
	}
	for _, m := range n.names.moves {
		if m.to == ip {
			return m.node
		}
	}
	b, nodes := ip.As4(), n.sim.Nodes()
	if i := int(b[1])<<16 | int(b[2])<<8 | int(b[3]); b[0] == 10 && i >= 1 && i <= len(nodes) {
		return nodes[i-1]
	}
	return nil
}

// service returns what package stream knows a port by. That of the loopback interface is
// another one, so that other machines do not reach it.
func service(ip netip.Addr, port uint16) string {
	switch ip = ip.Unmap(); {
	case ip == loopback6 || ip == netip.IPv6Unspecified():
		return netip.AddrPortFrom(loopback6, port).String()
	case ip.IsLoopback() || ip.IsUnspecified():
		return netip.AddrPortFrom(loopback4, port).String()
	}
	return strconv.Itoa(int(port))
}

// services returns all that a socket listens for that is bound to an address.
func services(ip netip.Addr, port uint16, only6 bool) []string {
	own, loop4, loop6 := strconv.Itoa(int(port)), service(loopback4, port), service(loopback6, port)
	switch {
	case ip == netip.IPv6Unspecified() && only6:
		return []string{loop6}
	case ip == netip.IPv6Unspecified():
		return []string{own, loop4, loop6}
	case ip.IsUnspecified():
		return []string{own, loop4}
	}
	return []string{service(ip, port)}
}

// source returns the address behind a service of a node.
func (n *Net) source(node, service string) netip.AddrPort {
	if a, err := netip.ParseAddrPort(service); err == nil {
		return a
	}
	port, err := strconv.ParseUint(service, 10, 16)
	if err != nil {
		port = 0 // a name: no program of package net can have it
	}
	return netip.AddrPortFrom(n.addressOf(n.sim.Node(node)), uint16(port))
}

// Ports that are chosen for programs are those that Linux chooses.
const firstPort, portCount = 32768, 28232

// choosePort returns a port for a socket of a node that does not ask for a certain one. It
// goes on after a restart, so that connections of two incarnations are told apart.
func (n *Net) choosePort(node string) int {
	n.ports[node]++
	return firstPort + (n.ports[node]-1)%portCount
}

// take reserves a port for a protocol; 0 chooses a free one. It returns the port and the
// services.
func (p *process) take(protocol string, ip netip.Addr, port uint16, only6 bool) (uint16, []string, syscall.Errno) {
	for range portCount {
		at := port
		if port == 0 {
			at = uint16(p.net.choosePort(p.node.Name()))
		}
		list := services(ip, at, only6)
		free := true
		for _, s := range list {
			free = free && !p.taken[protocol+s]
		}
		if free {
			for _, s := range list {
				p.taken[protocol+s] = true
			}
			return at, list, 0
		}
		if port != 0 {
			break
		}
	}
	return 0, nil, syscall.EADDRINUSE
}

// free gives services back.
func (p *process) free(protocol string, list []string) {
	for _, s := range list {
		delete(p.taken, protocol+s)
	}
}

// own checks that an address is one of this machine, which a socket can be bound to.
func (p *process) own(ip netip.Addr) syscall.Errno {
	if p.net.nodeAt(p.node, ip) == p.node {
		return 0
	}
	return p.refuse(syscall.EADDRNOTAVAIL, "%s is no address of %s, which has %s; listen on that one, or on all with \":port\"", ip, p.node.Name(), p.net.addressOf(p.node))
}

// reach returns the node at an address that a program sends to.
func (p *process) reach(a address) (*kernel.Node, syscall.Errno) {
	if p.net.names.abandoned(a.Addr().Unmap()) {
		return nil, syscall.EHOSTUNREACH
	}
	to := p.net.nodeAt(p.node, a.Addr())
	if to == nil || p.net.streams.Host(to.Name()) == nil {
		return nil, p.refuse(syscall.ENETUNREACH, "no node has the address %s; nodes are %s", a, p.net.roster())
	}
	return to, 0
}

// route returns where an address leads to, and the address that a socket has on the way
// there. No address is that of the machine itself.
func (p *process) route(to netip.AddrPort) (there netip.AddrPort, from netip.Addr) {
	ip := to.Addr().Unmap()
	switch {
	case ip == netip.IPv6Unspecified():
		ip = loopback6
	case ip.IsUnspecified():
		ip = loopback4
	}
	from = p.net.addressOf(p.node)
	if ip.IsLoopback() {
		from = ip
	}
	return netip.AddrPortFrom(ip, to.Port()), from
}

// roster lists the nodes of the run for errors.
func (n *Net) roster() string {
	const most = 5
	var names []string
	for i, node := range n.sim.Nodes() {
		if i == most {
			names = append(names, fmt.Sprintf("%d more", len(n.sim.Nodes())-most))
			break
		}
		names = append(names, fmt.Sprintf("%s (%s)", node.Name(), n.addressOf(node)))
	}
	return strings.Join(names, ", ") + "; add a node that stands for what the program needs"
}
