package timeline

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// readConnection follows connections that are refused or cut short, or that a fault ends.
func (s *story) readConnection(r *kernel.Record) {
	l := route{get(r, "from"), get(r, "to")}
	from, _ := r.Get("from")
	id := fact.Connection{Dialer: from.Text, Number: uint64(count(r, "id"))}
	ends := slices.Contains([]string{"stream/close", "stream/reset", "stream/timeout", "stream/lost"}, r.Kind)
	if ends && r.Node == id.Dialer {
		s.closed.set(id, true)
	}
	if r.Kind == "stream/close" && get(r, "by") != "fault" {
		return
	}
	fault := s.blame(r)
	if f := s.atCall.get(id); f != nil {
		fault = cmp.Or(fault, f.entry)
	}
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
		carries := func(e *entry) bool {
			return e.connection == id || e.connection == fact.Connection{} && l == route{e.Node, e.To}
		}
		for _, e := range s.pending {
			if carries(e) && !e.hit {
				e.struck(fault)
				e.note("its connection breaks")
			}
		}
		s.breakSessions(r, fault, carries)
	}
}

// serviceName names what a node has dialed: a port, an address on its loopback interface, or a service of callbacks.
func serviceName(service string) string {
	if _, err := strconv.Atoi(service); err == nil {
		return "port " + service
	}
	return service
}

// strikeCall applies to a new message the fault that has struck a call on its connection, if there is such a fault.
// The packets of a spoiled message arrive, but the program does not get all their bytes.
func (s *story) strikeCall(e *entry) {
	f := s.atCall.get(e.connection)
	if f == nil {
		return
	}
	e.struck(f.entry)
	switch kind, isResponse := f.kind.Kind, e.Kind == artifact.StepResponse; {
	case kind == fault.HoldCall:
		e.note(heldNote(e, f.entry))
		s.atCall.set(e.connection, nil)
	case kind == fault.CutRequest && !isResponse, kind == fault.CutAnswer && isResponse:
		e.spoiled, e.Note = true, "cut short"
	case isResponse:
		e.spoiled, e.Lost, e.Note = true, true, "never reaches the caller"
	}
}

func heldNote(e, hold *entry) string {
	return "held up for " + rounded(time.Duration(e.Time-hold.Time)).String()
}
