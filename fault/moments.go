package fault

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// moment is an activity at one instant: an operation, or the start or the end of a call.
type moment struct {
	Activity
	node, peer *kernel.Node // peer may be nil
}

// momentLog has the moments of a run.
type momentLog struct {
	sim  *kernel.Sim
	list []moment

	unanswered   map[fact.Connection]*moment // the latest request on each connection
	lastFileCall map[*kernel.Node]moment
	endpoints    map[string]string // of the latest HTTP request, by the functions of the call
}

func newMomentLog(sim *kernel.Sim) *momentLog {
	return &momentLog{
		sim:          sim,
		unanswered:   map[fact.Connection]*moment{},
		lastFileCall: map[*kernel.Node]moment{},
		endpoints:    map[string]string{},
	}
}

// Moments returns all that a fault on some nodes could have hit, in the order of time. It includes reads, and has each
// call at its start and at its end. An empty list of nodes stands for all nodes.
func (in *Injector) Moments(nodes []string) (list []Activity) {
	if in.activities == nil {
		return nil
	}
	isHit := func(n *kernel.Node) bool { return n != nil && slices.Contains(nodes, n.Name()) }
	for _, m := range in.activities.moments.list {
		if len(nodes) == 0 || isHit(m.node) || isHit(m.peer) {
			list = append(list, m.Activity)
		}
	}
	return list
}

// add appends a moment at the current time.
func (l *momentLog) add(m moment) {
	m.Since = l.sim.Now().Sub(0)
	l.list = append(l.list, m)
}

// addCall adds the start of a call now, and its end later. An answer and the end of its request name the functions of
// both nodes, because either node may have one function for all requests.
func (l *momentLog) addCall(site *kernel.Site, call Activity) {
	if site.Op == kernel.OpHTTP {
		l.endpoints[call.Functions], _, _ = strings.Cut(site.Call.Endpoint, "?")
	}
	call.Operation = l.endpoints[call.Functions]
	m := &moment{Activity: call, node: site.Node, peer: site.Call.Peer}
	conn, _ := site.Call.Conn.(*stream.Conn)
	switch {
	case site.Op == kernel.OpHTTP:
	case site.Call.Peer == nil:
		l.lastFileCall[site.Node] = *m
	case conn == nil:
	case site.Op == kernel.OpRequest:
		l.unanswered[conn.ID()] = m
	case l.unanswered[conn.ID()] != nil:
		m = l.unanswered[conn.ID()]
		m.AnsweredBy = call.Functions
		delete(l.unanswered, conn.ID())
	}
	l.add(*m)
	site.Call.Then = append(site.Call.Then, func() { l.add(*m) })
}

// addDiskOperation adds an operation of a program. A read is no call, so it gets the place of the call before it.
func (l *momentLog) addDiskOperation(n *kernel.Node) {
	if m, ok := l.lastFileCall[n]; ok {
		l.add(m)
	}
}
