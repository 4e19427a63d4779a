package timeline

import (
	"strconv"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// dialer is what the story follows of the connections from one node to another.
type dialer struct {
	open   map[string]int // by the number of a connection, the order of the last entry before it was opened
	closed int            // the order of the last entry before the latest close
}

// readConnection follows connections that are refused or cut short, or that a fault ends.
func (s *story) readConnection(r *kernel.Record) {
	l := route{get(r, "from"), get(r, "to")}
	if shown(r.Node) == l.from {
		s.followDialer(r, l)
	}
	if r.Kind == "stream/close" && get(r, "by") != "fault" {
		return
	}
	fault := s.blame(r)
	switch {
	case r.Kind == "stream/short":
		s.add(r, artifact.StepAction, primary, fill("a {what} is cut short: {moved} of {@of bytes}", r, get)).struck(fault)
	case r.Kind == "stream/refuse":
		e := s.addMessage(r, l, primary, "connect to "+serviceName(get(r, "service")))
		e.Lost, e.Note, e.by = true, "refused", fault
		for _, c := range s.node(l.from).calls {
			c.refused = e
		}
	case get(r, "by") == "fault":
		for _, e := range s.pending {
			if e.Node == l.from && e.To == l.to && !e.hit {
				e.struck(fault)
				e.note("its connection breaks")
			}
		}
		s.breakSessions(r, fault, func(e *entry) bool { return e.Node == l.from && e.To == l.to })
	}
}

// serviceName names what a node has dialed: a port, an address on its loopback interface, or a service of callbacks.
func serviceName(service string) string {
	if _, err := strconv.Atoi(service); err == nil {
		return "port " + service
	}
	return service
}

// followDialer notes which connections are open at the end that has dialed.
func (s *story) followDialer(r *kernel.Record, l route) {
	d := s.dialers[l]
	if d == nil {
		d = &dialer{open: map[string]int{}}
		s.dialers[l] = d
	}
	switch r.Kind {
	case "stream/open":
		d.open[get(r, "id")] = s.added
	case "stream/close", "stream/reset", "stream/timeout", "stream/lost":
		delete(d.open, get(r, "id"))
		d.closed = s.added
	}
}

// hasHungUp reports whether the sender of a request no longer has any connection that can have carried it.
// The trace does not say which connection that was.
func (s *story) hasHungUp(request *entry) bool {
	d := s.dialers[route{request.Node, request.To}]
	if d == nil || d.closed < request.order {
		return false
	}
	for _, opened := range d.open {
		if opened < request.order {
			return false
		}
	}
	return true
}
