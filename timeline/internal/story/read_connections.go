package story

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// readConnection follows connections that are refused or cut short, or that a fault ends.
func (rd *reader) readConnection(r *kernel.Record) {
	l := route{phrase.Attr(r, "from"), phrase.Attr(r, "to")}
	from, _ := r.Get("from")
	id := fact.Connection{Dialer: from.Text, Number: uint64(phrase.Number(r, "id"))}
	ends := slices.Contains([]string{"stream/close", "stream/reset", "stream/timeout", "stream/lost"}, r.Kind)
	if ends && r.Node == id.Dialer {
		rd.closed.set(id, true)
	}
	if r.Kind == "stream/close" && phrase.Attr(r, "by") != "fault" {
		return
	}
	fault := rd.faults.blame(r)
	if f := rd.faults.atCall.get(id); f != nil {
		fault = cmp.Or(fault, f.entry)
	}
	switch {
	case r.Kind == "stream/short":
		rd.add(r, artifact.StepAction, primary, phrase.Fill("a {what} is cut short: {moved} of {@of bytes}", r, phrase.Attr)).struck(fault)
	case r.Kind == "stream/refuse":
		e := rd.traffic.addMessage(r, l, primary, "connect to "+serviceName(phrase.Attr(r, "service")))
		e.Lost, e.Note, e.by = true, "refused", fault
		for _, c := range rd.node(l.from).calls {
			c.refused = e
		}
	case phrase.Attr(r, "by") == "fault":
		carries := func(e *entry) bool {
			return e.connection == id || e.connection == fact.Connection{} && l == route{e.Node, e.To}
		}
		for _, e := range rd.pending {
			if carries(e) && !e.hit {
				e.struck(fault)
				e.note("its connection breaks")
			}
		}
		rd.sql.breakSessions(r, fault, carries)
	}
}

// serviceName names what a node has dialed: a port, an address on its loopback interface, or a service of callbacks.
func serviceName(service string) string {
	if _, err := strconv.Atoi(service); err == nil {
		return "port " + service
	}
	return service
}
