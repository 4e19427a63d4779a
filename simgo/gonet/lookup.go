//go:build linux && (amd64 || arm64)

package gonet

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

const noNetwork = "not simulated: this run has no network; call gonet.Install"

// answer and record are copies of types in the overlay of package net.
type answer struct {
	records []record
	why     string          // why there are no records
	failed  bool            // the server has failed; the name may exist
	wait    <-chan struct{} // the server does not answer; ask again when this channel is closed
}

type record struct {
	name string
	ip   []byte
	port uint16
}

// nameServer is what the name server of a run knows beside the names of the nodes.
type nameServer struct {
	entries []entry
	moves   []move // in the order in which they happened
	faults  []*lookupFault
	turns   map[question]int // how often a question with several answers was asked
}

// entry is a further name of a node. It is an SRV record if it has a port.
type entry struct {
	name string
	node *kernel.Node
	port uint16
}

type question struct {
	from *kernel.Node
	name string
}

// move is a node's change of address.
type move struct {
	node     *kernel.Node
	from, to netip.Addr
}

// lookupFault disturbs the lookups of one node.
type lookupFault struct {
	node *kernel.Node
	how  string // see Net.DisturbLookups
	hits uint64
	over chan struct{}
}

// AddName gives a node a further name. A name of several nodes resolves to all of them that have
// ever started, and each lookup rotates their order. With a port other than 0, the name is that of
// an SRV record, such as "_http._tcp.api".
func (n *Net) AddName(name string, node *kernel.Node, port uint16) error {
	name = strings.ToLower(strings.TrimSuffix(name, "."))
	_, notIP := netip.ParseAddr(name)
	switch {
	case name == "" || notIP == nil || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-_.") != "":
		return errors.New("that is no host name; use letters, digits, hyphens and dots, without a port")
	case name == "localhost" || port == 0 && n.sim.Node(name) != nil:
		return errors.New("a machine has that name already; choose another one")
	}
	if e := (entry{name, node, port}); !slices.Contains(n.names.entries, e) {
		n.names.entries = append(n.names.entries, e)
	}
	return nil
}

// Move gives a node that is down a new address. Nothing answers at the old address any more.
func (n *Net) Move(node *kernel.Node) {
	i := len(n.names.moves) + 1
	to := netip.AddrFrom4([4]byte{10, 128 | byte(i>>16), byte(i >> 8), byte(i)})
	n.names.moves = append(n.names.moves, move{node, n.addressOf(node), to})
	n.sim.Emit(n.sim.Sym("dns/move")).On(node).Str(n.sim.Sym("address"), to.String()).Done()
}

// lastMove returns the last change of a node's address, or nil.
func (s *nameServer) lastMove(node *kernel.Node) *move {
	for i, m := range slices.Backward(s.moves) {
		if m.node == node {
			return &s.moves[i]
		}
	}
	return nil
}

// abandoned reports whether a node has moved away from an address.
func (s *nameServer) abandoned(ip netip.Addr) bool {
	return slices.ContainsFunc(s.moves, func(m move) bool { return m.from == ip })
}

// DisturbLookups makes the lookups of a node go wrong until end is called. how is "fail" for a
// temporary error, "hang" for no answer, or "stale" for the previous address of each node that has
// moved. The node's own name and localhost still resolve. hits counts the disturbed lookups.
func (n *Net) DisturbLookups(node *kernel.Node, how string) (hits func() uint64, end func()) {
	f := &lookupFault{node: node, how: how, over: make(chan struct{})}
	n.names.faults = append(n.names.faults, f)
	return func() uint64 { return f.hits }, func() {
		n.names.faults = slices.DeleteFunc(n.names.faults, func(other *lookupFault) bool { return other == f })
		// The goroutines that wait must wake up in an event of their node.
		n.sim.Schedule(n.sim.Now(), node, kernel.ThisBoot, kernel.Func(func() { close(f.over) }))
	}
}

// fault returns a fault of a node's lookups that goes on, or nil.
func (s *nameServer) fault(node *kernel.Node, how string) *lookupFault {
	for _, f := range s.faults {
		if f.node == node && f.how == how {
			return f
		}
	}
	return nil
}

// hit notes that a fault has disturbed a lookup.
func (n *Net) hit(f *lookupFault, name string) {
	f.hits++
	n.sim.Emit(n.sim.Sym("dns/"+f.how)).On(f.node).Str(n.sim.Sym("name"), name).Done()
}

// lookup answers a question of package net.
func (n *Net) lookup(recordType, name string) answer {
	caller := simgo.Enter()
	defer caller.Leave()
	from, name := caller.Node(), strings.TrimSuffix(name, ".")
	if local, ok := n.hostsFile(from, recordType, name); ok {
		return answer{records: []record{local}}
	}
	if !n.isFor(caller) {
		return answer{why: noNetwork}
	}
	if ip, ok := n.forwardedHost(name); ok && recordType == "A" {
		return answer{records: []record{{ip: ip.AsSlice()}}}
	}
	if f := n.names.fault(from, "hang"); f != nil {
		n.hit(f, name)
		return answer{wait: f.over}
	}
	if f := n.names.fault(from, "fail"); f != nil {
		n.hit(f, name)
		return answer{failed: true}
	}
	if recordType == "PTR" {
		return n.nameAt(from, name)
	}
	return n.resolve(from, recordType, name)
}

// hostsFile answers what a machine knows without a name server.
func (n *Net) hostsFile(from *kernel.Node, recordType, name string) (local record, ok bool) {
	switch {
	case recordType == "PTR":
		ip, _ := netip.ParseAddr(name)
		return record{name: "localhost"}, ip.Unmap().IsLoopback()
	case recordType != "A":
		return record{}, false
	case strings.EqualFold(name, "localhost"):
		return record{ip: loopback4.AsSlice()}, true
	}
	return record{name: from.Name(), ip: n.addressOf(from).AsSlice()}, name == "" || strings.EqualFold(name, from.Name())
}

// nameAt returns the name of the node at an address.
func (n *Net) nameAt(from *kernel.Node, address string) answer {
	ip, _ := netip.ParseAddr(address)
	ip = ip.Unmap()
	if node := n.nodeAt(from, ip); node != nil && !ip.IsUnspecified() {
		return answer{records: []record{{name: node.Name()}}}
	}
	return answer{why: fmt.Sprintf("not simulated: no node has the address %s; nodes are %s", ip, n.roster())}
}

// resolve returns the A or SRV records of a name.
func (n *Net) resolve(from *kernel.Node, recordType, name string) answer {
	var records []record
	for _, node := range n.sim.Nodes() {
		if recordType == "A" && strings.EqualFold(node.Name(), name) {
			return answer{records: []record{{ip: n.addressSeen(from, node, name)}}}
		}
	}
	for _, e := range n.names.entries {
		switch {
		case !strings.EqualFold(e.name, name) || e.node.Boot() == 0 && n.sim.Now() > 0: // a spare
		case recordType == "SRV" && e.port != 0:
			records = append(records, record{name: e.node.Name(), port: e.port})
		case recordType == "A" && e.port == 0:
			records = append(records, record{ip: n.addressSeen(from, e.node, name)})
		}
	}
	switch {
	case len(records) > 0:
		return answer{records: n.names.rotate(question{from, name}, records)}
	case recordType == "SRV":
		return answer{why: fmt.Sprintf("not simulated: no SRV records are called %q; add them with World.SRV", name)}
	}
	n.noteMissing(from, name)
	n.outsideTries++
	return answer{why: fmt.Sprintf("not simulated: no node is called %q; nodes are %s", name, n.roster())}
}

// addressSeen returns the address that a node is given for another node.
func (n *Net) addressSeen(from, node *kernel.Node, name string) []byte {
	if f, m := n.names.fault(from, "stale"), n.names.lastMove(node); f != nil && m != nil {
		n.hit(f, name)
		return m.from.AsSlice()
	}
	return n.addressOf(node).AsSlice()
}

// rotate changes the order of records from one lookup to the next, as round-robin DNS does.
func (s *nameServer) rotate(q question, records []record) []record {
	if len(records) == 1 {
		return records
	}
	if s.turns == nil {
		s.turns = map[question]int{}
	}
	first := (q.from.Index() + s.turns[q]) % len(records)
	s.turns[q]++
	return slices.Concat(records[first:], records[:first])
}
