package story

import (
	"cmp"
	"math"
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// observedReader reads the calls that have no records: statements of SQLite, and failed stats.
type observedReader struct {
	*cursor
	disks *diskReader
	sql   *sqlReader

	unread []observedCall // the calls of the current event, in order
}

type observedCall struct {
	before uint64 // the index of the next record
	read   func()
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
	statements, _ := fact.Statements.Of(turns)
	for _, st := range statements {
		rd.unread = append(rd.unread, observedCall{st.Before, func() {
			r := &kernel.Record{Time: turns.Time, Event: turns.Event, Node: st.Node, Boot: turns.Boot}
			defer rd.actAs(r, st.By, st.For)()
			rd.sql.addLocalStatement(r, st).setLines(st.Lines)
		}})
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
