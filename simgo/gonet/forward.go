//go:build linux && (amd64 || arm64)

package gonet

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// forward leads the TCP connections for an address to a node.
type forward struct {
	host string
	from netip.AddrPort
	node *kernel.Node
	port uint16
}

// Forward leads the TCP connections that programs make to a host and a port to a port of a node, as a container's
// published port does. The host is a name or an IP address. A node that has never run starts with its first connection.
// A program that listens at that address itself keeps its connections.
func (n *Net) Forward(host string, port uint16, to *kernel.Node, toPort uint16) {
	ip, err := netip.ParseAddr(host)
	switch known, ok := n.forwardedHost(host); {
	case ok:
		ip = known
	case host == "localhost":
		ip = loopback4
	case err != nil:
		ip = netip.AddrFrom4([4]byte{127, 0, 1, byte(1 + len(n.forwards))})
	}
	n.forwards = append(n.forwards, forward{host, netip.AddrPortFrom(ip, port), to, toPort})
}

// forwardedHost returns the address of a host name that was given to Forward.
func (n *Net) forwardedHost(name string) (ip netip.Addr, ok bool) {
	for _, f := range n.forwards {
		if strings.EqualFold(f.host, name) {
			return f.from.Addr(), true
		}
	}
	return ip, false
}

// forwarded returns where a connection to an address leads.
func (p *process) forwarded(to netip.AddrPort) netip.AddrPort {
	ip := to.Addr().Unmap()
	if ip.IsUnspecified() || ip == netip.IPv6Loopback() {
		ip = loopback4
	}
	isOwn := func(listener netip.AddrPort) bool { return ip == loopback4 && listener.Port() == to.Port() }
	for _, f := range p.net.forwards {
		if f.from != netip.AddrPortFrom(ip, to.Port()) || slices.ContainsFunc(p.net.Listening(p.node), isOwn) {
			continue
		}
		if f.node.Boot() == 0 {
			f.node.Start()
		}
		return netip.AddrPortFrom(p.net.addressOf(f.node), f.port)
	}
	return to
}
