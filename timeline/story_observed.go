package timeline

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// observed is what the story follows of the calls that have no records: statements of SQLite, HTTPS requests, and
// failed stats.
type observed struct {
	unread []observedCall // of the current event, in order
	trips  []roundTrip    // whose responses are yet to come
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
func (s *story) collectCalls() {
	for i := range s.event {
		if turns := &s.event[i]; turns.Kind == "go/turns" {
			s.collectCallsOf(turns)
		}
	}
	slices.SortStableFunc(s.unread, func(a, b observedCall) int { return cmp.Compare(a.before, b.before) })
}

func (s *story) collectCallsOf(turns *kernel.Record) {
	lookups, _ := fact.NotFound.Of(turns)
	for _, l := range lookups {
		if l.Before == 0 { // a program looks before it answers
			isLater := func(r kernel.Record) bool { return r.Kind == "net/send" || r.Kind == "go/turns" }
			l.Before = s.event[slices.IndexFunc(s.event, isLater)].Index
		}
		s.unread = append(s.unread, observedCall{l.Before, func() { s.readLookup(turns, l) }})
	}
	collect := func(call fact.Call, add func(*kernel.Record) *entry) {
		s.unread = append(s.unread, observedCall{call.Before, func() {
			r := &kernel.Record{Time: turns.Time, Event: turns.Event, Node: call.Node, Boot: turns.Boot}
			defer s.actAs(r, call.By, call.For)()
			add(r).setLines(call.Lines)
		}})
	}
	statements, _ := fact.Statements.Of(turns)
	for _, st := range statements {
		collect(st.Call, func(r *kernel.Record) *entry { return s.addLocalStatement(r, st) })
	}
	trips, _ := fact.RoundTrips.Of(turns)
	for _, trip := range trips {
		collect(trip.Call, func(r *kernel.Record) *entry { return s.beginRoundTrip(r, trip) })
	}
}

// endOfEvent is an index after all records.
const endOfEvent = math.MaxUint64

// readCalls adds the calls that have begun before the record with an index.
func (s *story) readCalls(index uint64) {
	for ; len(s.unread) > 0 && s.unread[0].before <= index; s.unread = s.unread[1:] {
		s.unread[0].read()
	}
}

// addLocalStatement adds a statement for a database within the process.
func (s *story) addLocalStatement(r *kernel.Record, st fact.Statement) *entry {
	e := s.add(r, artifact.StepAction, primary, shown(st.Brief))
	e.access, e.result, e.foundNothing = st.Access, shown(st.Result), st.NoRows
	if st.Error != "" {
		e.result, e.failed = "ERROR: "+shown(st.Error), true
	}
	e.named = e.named || shares(s.values, e.result)
	if took := st.Ended.Sub(r.Time); st.Ended != 0 && took >= lateAfter {
		e.note("takes " + rounded(took).String())
	}

	key := messageKey{route{from: e.Node}, strconv.Itoa(st.Transaction)}
	t := s.transactions.get(key)
	if t == nil || st.Transaction == 0 {
		t = &transaction{label: "T" + key.name, flow: e.flow, explicit: st.Transaction != 0}
		s.transactions.set(key, t)
	}
	e.transaction, t.last = t, e
	t.changes = t.changes || st.Access.Changes
	t.committed = t.changes && (st.Ended != 0 || r.Time == 0) && !e.failed && (!t.explicit || st.Text == "COMMIT")
	if st.Text == "COMMIT" || st.Text == "ROLLBACK" {
		t.end = e
	}
	if (st.Text == "BEGIN" || t.end == e) && !e.failed {
		e.role = attached
	}
	return e
}

// interruptCommit takes back the commit of a statement if a crash strikes one of its calls to files. A
// statement with RETURNING has ended with its first row, but SQLite commits it only after the last.
func (s *story) interruptCommit(f *firing) {
	isCrash := f.kind.Kind == fault.Kill || f.kind.Kind == fault.PowerLoss
	isAtFile := !slices.Contains([]string{kernel.OpAnswer, kernel.OpRequest, kernel.OpStatement}, f.place.Op)
	if !isCrash || !isAtFile {
		return
	}
	for _, e := range slices.Backward(s.entries) {
		if e.transaction != nil && e.To == "" && e.Node == shown(f.place.Node) && slices.Equal(e.lines, f.lines) {
			e.transaction.committed = false
			return
		}
	}
}

// beginRoundTrip adds an HTTPS request. The segments that carry it are no steps.
func (s *story) beginRoundTrip(r *kernel.Record, trip fact.RoundTrip) *entry {
	l := route{shown(trip.Node), shown(trip.Peer)}
	s.spoken[l], s.spoken[route{l.to, l.from}] = true, true
	e := s.ask(r, l, fact.Message{Kind: fact.Request, HTTP: true, Text: trip.Text})
	method, target, _ := strings.Cut(e.Text, " ")
	path, _, _ := strings.Cut(target, "?")
	e.access = fact.Access{Objects: []fact.Object{{Name: path}}, Changes: method != "GET" && method != "HEAD"}
	e.arrived = true // as far as the trace shows
	if trip.Ended != 0 {
		s.trips = append(s.trips, roundTrip{trip, e})
	}
	return e
}

// endRoundTrips adds the responses that have arrived by the time of a record.
func (s *story) endRoundTrips(now *kernel.Record) {
	s.trips = slices.DeleteFunc(s.trips, func(trip roundTrip) bool {
		if trip.Ended <= now.Time {
			s.endRoundTrip(&kernel.Record{Time: trip.Ended, Event: now.Event, Node: trip.Peer}, trip)
		}
		return trip.Ended <= now.Time
	})
}

func (s *story) endRoundTrip(r *kernel.Record, trip roundTrip) {
	request := trip.request
	answer := fact.Message{Kind: fact.Response, HTTP: true, Text: cmp.Or(trip.Status, "no response")}
	e := s.respond(r, route{request.To, request.Node}, answer, request)
	e.arrived, e.Lost, e.Note = true, trip.Error != "", shown(trip.Error)
	s.pending = slices.DeleteFunc(s.pending, func(p *entry) bool { return p == request })
	for _, c := range s.node(trip.Node).calls {
		c.response = e
	}
	for _, f := range s.fired {
		if f.Time >= request.Time && f.place.Node == trip.Node && f.place.Peer == trip.Peer {
			request.struck(f.entry)
		}
	}
	if by := s.slowing(request.Node, request.To); by != nil && (e.Lost || time.Duration(e.Time-request.Time) >= lateAfter) {
		request.struck(by)
	}
}
