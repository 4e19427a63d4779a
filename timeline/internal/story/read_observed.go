package story

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/draw"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// observedReader reads the calls that have no records: statements of SQLite, HTTPS requests, and
// failed stats.
type observedReader struct {
	*cursor
	faults  *faultReader
	disks   *diskReader
	traffic *trafficReader
	sql     *sqlReader

	unread []observedCall // the calls of the current event, in order
	trips  []roundTrip    // the requests whose responses are yet to come
}

type observedCall struct {
	before uint64 // the index of the next record
	read   func()
}

type roundTrip struct {
	fact.RoundTrip
	request *entry
}

// collectCalls finds the calls that begin in the current event.
func (rd *observedReader) collectCalls() {
	for i := range rd.event {
		if turns := &rd.event[i]; turns.Kind == "go/turns" {
			rd.collectCallsOf(turns)
		}
	}
	slices.SortStableFunc(rd.unread, func(a, b observedCall) int { return cmp.Compare(a.before, b.before) })
}

func (rd *observedReader) collectCallsOf(turns *kernel.Record) {
	lookups, _ := fact.NotFound.Of(turns)
	for _, l := range lookups {
		if l.Before == 0 { // a program looks before it answers
			isLater := func(r kernel.Record) bool { return r.Kind == "net/send" || r.Kind == "go/turns" }
			l.Before = rd.event[slices.IndexFunc(rd.event, isLater)].Index
		}
		rd.unread = append(rd.unread, observedCall{l.Before, func() { rd.disks.readLookup(turns, l) }})
	}
	collect := func(call fact.Call, add func(*kernel.Record) *entry) {
		rd.unread = append(rd.unread, observedCall{call.Before, func() {
			r := &kernel.Record{Time: turns.Time, Event: turns.Event, Node: call.Node, Boot: turns.Boot}
			defer rd.actAs(r, call.By, call.For)()
			add(r).setLines(call.Lines)
		}})
	}
	statements, _ := fact.Statements.Of(turns)
	for _, st := range statements {
		collect(st.Call, func(r *kernel.Record) *entry { return rd.sql.addLocalStatement(r, st) })
	}
	trips, _ := fact.RoundTrips.Of(turns)
	for _, trip := range trips {
		collect(trip.Call, func(r *kernel.Record) *entry { return rd.beginRoundTrip(r, trip) })
	}
}

// endOfEvent is an index after all records.
const endOfEvent = math.MaxUint64

// readCalls adds the calls that have begun before the record with an index.
func (rd *observedReader) readCalls(index uint64) {
	for ; len(rd.unread) > 0 && rd.unread[0].before <= index; rd.unread = rd.unread[1:] {
		rd.unread[0].read()
	}
}

// beginRoundTrip adds an HTTPS request. The segments that carry it are no steps.
func (rd *observedReader) beginRoundTrip(r *kernel.Record, trip fact.RoundTrip) *entry {
	l := route{phrase.Shown(trip.Node), phrase.Shown(trip.Peer)}
	rd.spoken[l], rd.spoken[route{l.to, l.from}] = true, true
	e := rd.traffic.ask(r, l, fact.Message{Kind: fact.Request, HTTP: true, Text: trip.Text})
	method, target, _ := strings.Cut(e.Text, " ")
	path, _, _ := strings.Cut(target, "?")
	e.access = fact.Access{Objects: []fact.Object{{Name: path}}, Changes: method != "GET" && method != "HEAD"}
	e.arrived = true // as far as the trace shows
	if trip.Ended != 0 {
		rd.trips = append(rd.trips, roundTrip{trip, e})
	}
	return e
}

// endRoundTrips adds the responses that have arrived by the time of a record.
func (rd *observedReader) endRoundTrips(now *kernel.Record) {
	rd.trips = slices.DeleteFunc(rd.trips, func(trip roundTrip) bool {
		if trip.Ended <= now.Time {
			rd.endRoundTrip(&kernel.Record{Time: trip.Ended, Event: now.Event, Node: trip.Peer}, trip)
		}
		return trip.Ended <= now.Time
	})
}

func (rd *observedReader) endRoundTrip(r *kernel.Record, trip roundTrip) {
	request := trip.request
	answer := fact.Message{Kind: fact.Response, HTTP: true, Text: cmp.Or(trip.Status, "no response")}
	e := rd.traffic.respond(r, route{request.To, request.Node}, answer, request)
	e.arrived, e.Lost, e.Note = true, trip.Error != "", phrase.Shown(trip.Error)
	rd.pending = slices.DeleteFunc(rd.pending, func(p *entry) bool { return p == request })
	for _, c := range rd.node(trip.Node).calls {
		c.response = e
	}
	for _, f := range rd.fired {
		if f.Time >= request.Time && f.place.Node == trip.Node && f.place.Peer == trip.Peer {
			request.struck(f.entry)
		}
	}
	if by := rd.faults.slowing(request.Node, request.To); by != nil && (e.Lost || time.Duration(e.Time-request.Time) >= draw.LateAfter) {
		request.struck(by)
	}
}
