package fault

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Place says at which call of an ordinary Go program a fault has struck.
type Place struct {
	Node     string   // that makes the call
	Op       string   // see [Trigger.Op]
	Peer     string   // the node at the other end of a connection
	Lines    []string // that have led to the call, innermost first, such as "store.go:139"
	After    bool     // the call was over
	Previous string   // the operation of the node's previous call, if the same function has made it on the same file
}

func placeOf(site kernel.Site) Place {
	place := Place{Node: site.Node.Name(), Op: site.Op}
	if site.Call.Peer != nil {
		place.Peer = site.Call.Peer.Name()
	}
	for _, f := range cmp.Or(site.Call.Cause, site.Call.Code).Stack {
		place.Lines = append(place.Lines, f.String())
	}
	return place
}

// Place returns the call at which the fault with this ID has struck. ok is false for a fault without [Trigger.Site],
// and for a fault that has not fired.
func (in *Injector) Place(id string) (place Place, ok bool) {
	i := slices.IndexFunc(in.planned, func(p *planned) bool { return p.ID == id && p.began && p.call != nil })
	if i < 0 {
		return Place{}, false
	}
	return in.planned[i].place, true
}

// annotate adds the place to the last record, outside the hash.
func (p Place) annotate(sim *kernel.Sim) {
	sim.Annotate("caller", p.Node)
	sim.Annotate("op", p.Op)
	sim.Annotate("lines", strings.Join(p.Lines, " "))
	if p.Peer != "" {
		sim.Annotate("peer", p.Peer)
	}
	if p.After {
		sim.Annotate("after", "true")
	}
	if p.Previous != "" {
		sim.Annotate("previous", p.Previous)
	}
}

// RecordedPlace is [Injector.Place] for a record of the kind "fault/fire".
func RecordedPlace(r *kernel.Record) (place Place, ok bool) {
	get := func(key string) string {
		a, _ := r.Get(key)
		return a.Text
	}
	place = Place{
		Node:     get("caller"),
		Op:       get("op"),
		Peer:     get("peer"),
		Lines:    strings.Fields(get("lines")),
		After:    get("after") != "",
		Previous: get("previous"),
	}
	return place, len(place.Lines) > 0
}

// String names the call, such as "the request to db at store.go:139".
func (p Place) String() string {
	if p.Op == kernel.OpPoint {
		return p.Call() + " " + p.Lines[0]
	}
	var parts []string // in the syntax of Trigger.Site
	for _, line := range kernel.BriefStack(p.Lines) {
		for p.Lines[len(parts)] != line {
			parts = append(parts, anySite)
		}
		parts = append(parts, line)
	}
	return p.Call() + " at " + strings.Join(parts, calledBy)
}

// Call names the call without its lines, such as "the request to db".
func (p Place) Call() string {
	text := "the " + p.Op
	switch p.Op {
	case kernel.OpHTTP:
		text = "the HTTP request"
	case kernel.OpAnswer:
		text = "the response"
	}
	if p.Peer != "" {
		text += " to " + p.Peer
	}
	return text
}

// Moment says when a fault of a kind has struck, such as "between the truncate and the write at store.go:139".
func (p Place) Moment(k Kind) string {
	switch {
	case p.After:
		return "after " + p.String()
	case k == HoldCall:
		return "before " + p.String()
	case k.actsOnCall() || k == HangUp:
		return "during " + p.String()
	case p.Previous != "":
		return "between the " + p.Previous + " and " + p.String()
	}
	return "before " + p.String()
}
