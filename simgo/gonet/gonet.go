//go:build linux && (amd64 || arm64)

package gonet

import (
	"errors"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Net is the network of one run as package net shows it.
type Net struct {
	sim       *kernel.Sim
	streams   *stream.Streams
	processes map[*simgo.Process]*process
	last      *process       // that made a call
	ports     map[string]int // ports that were chosen for programs so far, by node
	refused   []Refusal
	names     nameServer
	outside   map[uint16]bool // whether somebody listens at a port of the real machine, once that was asked
}

// Refused returns what programs have asked of the network that the simulation does not have,
// in the order in which it was first asked for.
func (n *Net) Refused() []Refusal { return n.refused }

// Install makes package net use the streams of a run, for the goroutines of simulated
// programs. It takes the place of what an earlier run has installed.
func Install(sim *kernel.Sim, streams *stream.Streams) (*Net, error) {
	if sim == nil || streams == nil {
		return nil, errors.New("gonet: Install needs a simulator and its streams, not nil; make them with kernel.New and stream.New")
	}
	n := &Net{sim: sim, streams: streams, processes: map[*simgo.Process]*process{}, ports: map[string]int{}, outside: map[uint16]bool{}}
	n.hook()
	return n, nil
}

// isFor reports whether the process belongs to the run of this network. A later run that has
// installed none is told so.
func (n *Net) isFor(p *simgo.Process) bool { return p.Node().Sim() == n.sim }

// process is what a simulated process has open.
type process struct {
	net     *Net
	of      *simgo.Process
	node    *kernel.Node
	host    *stream.Host
	sockets []*socket       // by descriptor, from firstSocket on; nil for those that are closed
	taken   map[string]bool // ports, by protocol and service
	unix    map[string]*unixSocket
	refusal refusal // the last one
}

// process returns what the process of the caller has open.
func (n *Net) process(p *simgo.Process) *process {
	if n.last != nil && n.last.of == p {
		return n.last
	}
	x := n.processes[p]
	if x == nil {
		x = &process{net: n, of: p, node: p.Node(), taken: map[string]bool{}, unix: map[string]*unixSocket{}}
		if n.isFor(p) {
			x.host = n.streams.Host(p.Node().Name())
		}
		n.processes[p] = x
		p.OnEnd(x.end)
	}
	n.last = x
	return x
}

// end closes what a process has left open, as a system does. That is an event of its node:
// of a process that was killed package stream has closed everything already, and when the
// run is over nothing needs to be closed.
func (p *process) end() {
	s := p.node.Sim()
	s.Schedule(s.Now(), p.node, kernel.ThisBoot, kernel.Func(func() {
		for _, s := range p.sockets {
			if s != nil {
				s.release()
			}
		}
	}))
	delete(p.net.processes, p.of)
	if p.net.last == p {
		p.net.last = nil
	}
}
