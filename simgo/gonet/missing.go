//go:build linux && (amd64 || arm64)

package gonet

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

const maxMissing = 100

// Missing returns the first 100 servers that the programs of a node have not reached: names that no node has,
// and addresses such as "localhost:5432" or "db:3306" that have refused a TCP connection.
func (n *Net) Missing(node *kernel.Node) []string { return slices.Clone(n.missing[node]) }

func (n *Net) noteMissing(node *kernel.Node, server string) {
	if list := n.missing[node]; len(list) < maxMissing && !slices.Contains(list, server) {
		n.missing[node] = append(list, strings.Clone(server)) // a name may be in the memory of the program
	}
}

// noteRefused notes that an address has refused a connection.
func (p *process) noteRefused(to netip.AddrPort) {
	switch ip, node := to.Addr().Unmap(), p.net.nodeAt(p.node, to.Addr()); {
	case ip.IsLoopback() || ip.IsUnspecified():
		p.net.noteMissing(p.node, fmt.Sprint("localhost:", to.Port()))
	case node != nil:
		p.net.noteMissing(p.node, fmt.Sprint(node.Name(), ":", to.Port()))
	}
}
