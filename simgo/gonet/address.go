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
	// via is the address of this machine that a datagram was sent to, or is to be sent from.
	via netip.Addr
}

// isSet reports whether there is an address.
func (a address) isSet() bool { return a.IsValid() || a.path != "" }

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
	if ip = ip.Unmap(); ip.IsLoopback() {
		return netip.AddrPortFrom(ip, port).String()
	}
	return strconv.Itoa(int(port))
}

// source returns the address behind a service of a node.
func (n *Net) source(node, service string) netip.AddrPort {
	if strings.Contains(service, ":") {
		if a, err := netip.ParseAddrPort(service); err == nil {
			return a
		}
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
	switch {
	case ip == loopback6:
		from = loopback6
	case ip.IsLoopback():
		from = loopback4
	default:
		from = p.net.addressOf(p.node)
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
