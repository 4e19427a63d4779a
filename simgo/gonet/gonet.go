//go:build linux && (amd64 || arm64)

package gonet

import (
	"errors"
	"net/netip"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/internal/linux"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Net is the network of one run as package net shows it.
type Net struct {
	sim     *kernel.Sim
	streams *stream.Streams
	ports   map[string]int            // ports that were chosen for programs so far, by node
	latest  map[*kernel.Node]*process // the last process of each node that has used the network
	refused []Refusal
	names   nameServer
	outside map[uint16]bool // whether somebody listens at a port of the real machine, once that was asked
	missing map[*kernel.Node][]string

	forwards     []forward
	published    []publishedSocket
	relays       map[relayPort]string        // the hosts behind them
	dialers      map[fact.Connection]*dialog // see dialog.joinEnds
	outsideTries int                         // see Outside

	sentInSmallWrites, sentInLargeWrites int64
}

// Sent returns how many bytes programs have written to the network, in writes of less than 8 KiB and in larger writes.
func (n *Net) Sent() (small, large int64) { return n.sentInSmallWrites, n.sentInLargeWrites }

func (n *Net) countSent(bytes int) {
	const largeWrite = 8 << 10
	if bytes < largeWrite {
		n.sentInSmallWrites += int64(bytes)
	} else {
		n.sentInLargeWrites += int64(bytes)
	}
}

// Refused returns the network features that programs used and the simulation lacks, in order of
// first use.
func (n *Net) Refused() []Refusal { return n.refused }

// Outside returns how often programs have asked for a host, a server or a feature that the simulation does not have.
func (n *Net) Outside() int { return n.outsideTries }

// Listening returns the addresses at which the program of a node listens for TCP connections, in order.
func (n *Net) Listening(node *kernel.Node) (addresses []netip.AddrPort) {
	p := n.latest[node]
	if p == nil || !node.Alive() {
		return nil
	}
	for _, endpoints := range p.bound {
		for _, e := range endpoints {
			if e.socket.listening() {
				addresses = append(addresses, e.here)
			}
		}
	}
	slices.SortFunc(addresses, netip.AddrPort.Compare)
	return addresses
}

// Install makes package net use the streams of a run, for the goroutines of simulated programs. It
// replaces an earlier run's installation.
func Install(sim *kernel.Sim, streams *stream.Streams) (*Net, error) {
	if sim == nil || streams == nil {
		return nil, errors.New("gonet: Install needs a simulator and its streams, not nil; make them with kernel.New and stream.New")
	}
	n := newNet(sim, streams)
	lookupHook, reasonHook = n.lookup, reason // the standard library asks this network now
	roundTripHook, serveHook, encryptHook = announceRoundTrip, newTask, n.noteEncrypted
	return n, nil
}

// newNet gives a run its network. streams is nil for a run that has installed none.
func newNet(sim *kernel.Sim, streams *stream.Streams) *Net {
	n := &Net{
		sim:     sim,
		streams: streams,
		ports:   map[string]int{},
		latest:  map[*kernel.Node]*process{},
		outside: map[uint16]bool{},
		missing: map[*kernel.Node][]string{},
	}
	system := linux.For(sim)
	system.Network, system.Address = n, n.addressOf
	return n
}

// isFor reports whether the process belongs to the run of this network. A later run that has
// installed none is told so.
func (n *Net) isFor(p *simgo.Process) bool { return p.Node().Sim() == n.sim }

// machine is what the processes of a node share, from one of its starts to its next crash.
type machine struct {
	boot      int
	bound     map[port][]*endpoint
	unix      map[unixName]*unixSocket
	listeners int // that were made so far
}

// process has the sockets of a simulated process.
type process struct {
	*machine
	net     *Net
	kernel  *linux.Process
	node    *kernel.Node
	host    *stream.Host // nil without a network
	refusal refusal      // the last one

	handed  map[innerCall]handedWork           // until the other end takes it over
	clients map[netip.AddrPort]fact.Connection // that it has accepted, in a run with a full trace
	authors authors
}

// processOf returns the sockets of a process.
func processOf(of *linux.Process) *process {
	if p, ok := of.Network.(*process); ok {
		return p
	}
	n, ok := of.System.Network.(*Net)
	if !ok {
		n = newNet(of.Node.Sim(), nil)
	}
	p := &process{net: n, kernel: of, node: of.Node}
	if other := n.latest[p.node]; other != nil && other.boot == p.node.Boot() {
		p.machine = other.machine
	} else {
		p.machine = &machine{boot: p.node.Boot(), bound: map[port][]*endpoint{}, unix: map[unixName]*unixSocket{}}
	}
	if n.streams != nil {
		p.host = n.streams.Host(p.node.Name())
	}
	if p.host != nil {
		p.host.UseSockets(p)
	}
	of.Network = p
	n.latest[p.node] = p
	return p
}
