package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

const (
	fewFaults    = 6      // a run that was not shrunk shows all its faults if it has at most that many
	maxDecisions = 8      // lost messages up to which a story has them all
	maxFirings   = 20_000 // faults that are read
	maxNames     = 3      // files or nodes in a list
)

// faultReader reads the faults, and finds the fault that explains another record.
type faultReader struct {
	*cursor
	active []*firing                        // the faults that go on
	atCall recent[fact.Connection, *firing] // the faults that have struck calls
}

// firing is a fault that has fired.
type firing struct {
	*entry
	id    string
	kind  fault.KindInfo
	nodes []string
	from  []string          // its peers, as the schedule names them
	over  *entry            // marks where it has ended, and is no step; nil while it goes on
	place fault.Place       // zero unless it has struck a call
	lasts bool              // for a time that was set when it began
	until artifact.Duration // the end of that time
	count int               // messages or connections that it has hit
	what  string            // a format for that count, such as "drops %s"
	thing string            // what is counted
	peers []string          // at the other ends of the connections that it has hit
}

// hits reports whether the fault is on one of these nodes; a fault without nodes is on all.
func (f *firing) hits(nodes ...string) bool {
	return len(f.nodes) == 0 || slices.ContainsFunc(nodes, func(node string) bool { return slices.Contains(f.nodes, node) })
}

func (rd *faultReader) readFault(r *kernel.Record) {
	switch id := phrase.Attr(r, "fault"); r.Kind {
	case "fault/fire":
		if len(rd.fired) == maxFirings {
			return
		}
		kind, _ := fault.Kind(phrase.Attr(r, "kind")).Info()
		f := &firing{entry: rd.add(r, artifact.StepFault, attached, faultText(r)), id: id, kind: kind,
			nodes: strings.Fields(phrase.Attr(r, "nodes")), from: strings.Fields(phrase.Attr(r, "peers")), lasts: phrase.Attr(r, "for") != ""}
		f.flow, f.named, f.until = nil, false, f.Time+artifact.Duration(phrase.Number(r, "for"))
		if place, ok := fault.RecordedPlace(r); ok {
			shown := place
			shown.Peer = rd.nameOf(place.Peer)
			f.Text += ", " + phrase.Shown(shown.Moment(kind.Kind))
			task, _ := fact.For.Of(r)
			f.place, f.lines, f.serves = place, place.Lines, rd.flowOf(place.Node, task)
			f.holdsFor = time.Duration(f.until - f.Time)
			rd.interruptCommit(f)
		} else if point, ok := fact.Point.Of(r); ok {
			f.Text += ", at the point " + phrase.Shown(point)
		}
		if connection, ok := fact.Via.Of(r); ok {
			rd.atCall.set(connection, f)
		}
		rd.fired, rd.active = append(rd.fired, f), append(rd.active, f)
		if kind.Kind == fault.Pause || kind.Kind == fault.SlowNode || kind.Kind == fault.StallDisk {
			for _, node := range f.nodes {
				rd.interrupt(node, f.entry)
			}
		}
	case "fault/end":
		rd.active = slices.DeleteFunc(rd.active, func(f *firing) bool {
			if f.id == id && f.kind.Kind == fault.Upgrade && f.lasts {
				f.with = append(f.with, rd.add(r, artifact.StepFault, attached, "the upgrade on "+strings.Join(f.nodes, ", ")+" is rolled back"))
			}
			if f.id == id {
				f.over = rd.newEntry(r, artifact.StepFault, attached, "")
			}
			return f.id == id
		})
	case "fault/quiet":
		rd.quietAt = rd.add(r, artifact.StepFault, attached, "the faults are over")
		for _, f := range rd.active {
			f.over = rd.quietAt
			f.cutShort(rd.quietAt.Time)
		}
		rd.active = nil
	}
}

// cutShort makes the text of a fault say how long it has really lasted, if it has ended before its time.
func (f *firing) cutShort(end artifact.Duration) {
	if !f.lasts || end >= f.until {
		return
	}
	lasting := func(until artifact.Duration) string { return " for " + rounded(time.Duration(until-f.Time)).String() }
	f.Text = strings.Replace(f.Text, lasting(f.until), lasting(end), 1)
}

// faultText describes the fault of a record, with rounded times.
func faultText(r *kernel.Record) string {
	f := fault.Fault{
		Kind:    fault.Kind(phrase.Attr(r, "kind")),
		Nodes:   strings.Fields(phrase.Attr(r, "nodes")),
		Peers:   strings.Fields(phrase.Attr(r, "peers")),
		For:     rounded(time.Duration(phrase.Number(r, "for"))),
		Amount:  rounded(time.Duration(phrase.Number(r, "amount"))),
		Grace:   time.Duration(phrase.Number(r, "grace")),
		Rate:    int64(phrase.Number(r, "rate")),
		Count:   int64(phrase.Number(r, "count")),
		Profile: phrase.Attr(r, "profile"),
		Message: phrase.Attr(r, "message"),
		File:    phrase.Attr(r, "file"),
	}
	return f.Text()
}

// consequences says which effects of a fault can be behind a record, and how to count such records. A
// dropped message is listed under its reason.
var consequences = map[string]struct {
	effects     fault.Effects
	what, thing string
}{
	"cut":           {fault.CutsLinks, "drops %s", "message"},
	"loss":          {fault.LosesMessages, "drops %s", "message"},
	"aimed":         {fault.DropsMessage, "drops %s", "message"},
	"queue":         {fault.FillsQueues, "drops %s from full queues", "message"},
	"net/corrupt":   {fault.CorruptsMessages, "corrupts %s", "message"},
	"net/dup":       {fault.RepeatsMessages, "duplicates %s", "message"},
	"net/delay":     {fault.DelaysMessages, "delays %s", "message"},
	"stream/refuse": {fault.RefusesStreams, "refuses %s", "connection"},
	"stream/reset":  {fault.ResetsStreams, "resets %s", "connection"},
	"stream/close":  {fault.ResetsStreams, "closes %s", "connection"},
	"stream/lost":   {fault.ForgetsStreams, "forgets %s", "connection"},
	"stream/short":  {fault.ShortensStreams, "cuts %s short", "call"},
	"disk/sync":     {fault.FailsSyncs, "fails %s", "disk operation"},
	"disk/sync-dir": {fault.FailsSyncs, "fails %s", "disk operation"},
	"disk/write":    {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/append":   {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/truncate": {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/allocate": {fault.FailsWrites, "fails %s", "disk operation"},
	"disk/read":     {fault.FailsReads, "fails %s", "disk operation"},
	"disk/corrupt":  {effects: fault.DamagesFiles},
	"disk/wipe":     {effects: fault.EmptiesDisk},
	"disk/swap":     {effects: fault.ExchangesDisks},
	"disk/crash":    {effects: fault.CutsPower | fault.CutsPowerAgain},
}

// blame returns the fault that explains a record, or nil, and counts the record for it.
func (rd *faultReader) blame(r *kernel.Record) *entry {
	c := consequences[cmp.Or(phrase.Attr(r, "reason"), r.Kind)]
	ends := []string{phrase.Shown(r.Node), phrase.Attr(r, "from"), phrase.Attr(r, "to")}
	f, isRecorded := rd.recordedFault(r)
	if !isRecorded {
		f = rd.faultWith(c.effects, r, ends)
	}
	if f == nil {
		return nil
	}
	if c.what != "" {
		f.count, f.what, f.thing = f.count+1, c.what, c.thing
	}
	for _, node := range ends {
		rd.node(node).troubled = f.entry
		if c.thing == "connection" && !f.hits(node) && !slices.Contains(f.peers, rd.nameOf(node)) {
			f.peers = append(f.peers, rd.nameOf(node))
		}
	}
	return f.entry
}

// recordedFault returns the fault that the network has named in a record, or nil. ok is false if it has said nothing.
func (rd *faultReader) recordedFault(r *kernel.Record) (f *firing, ok bool) {
	id, ok := fact.Fault.Of(r)
	if i := slices.IndexFunc(rd.active, func(f *firing) bool { return ok && f.id == phrase.Shown(id) }); i >= 0 {
		f = rd.active[i]
	}
	return f, ok
}

// faultWith returns the last active fault that has one of some effects on the nodes of a record, or nil.
func (rd *faultReader) faultWith(wanted fault.Effects, r *kernel.Record, nodes []string) *firing {
	for _, f := range slices.Backward(rd.active) {
		effects := f.kind.Effects & wanted
		isOver := (f.kind.Instant || effects == fault.CutsPower) && f.Event != r.Event
		if effects != 0 && !isOver && f.hits(nodes...) {
			return f
		}
	}
	return nil
}

// latest returns the last active fault of an area on one of these nodes, or nil.
func (rd *faultReader) latest(area fault.Area, nodes ...string) *entry {
	for _, f := range slices.Backward(rd.active) {
		if f.kind.Area == area && f.hits(nodes...) {
			return f.entry
		}
	}
	return nil
}

// slowing returns a fault that can have held up a message between two nodes, or nil.
func (rd *faultReader) slowing(from, to string) *entry {
	return cmp.Or(rd.latest(fault.AreaNetwork, from, to), rd.latest(fault.AreaProcess, from, to))
}

// finishFaults says what each fault did, and requires the faults and decisions that are known to matter. If
// a run has many and shrinking has not tested them, the story does not guess.
func (rd *faultReader) finishFaults() {
	for _, f := range rd.fired {
		if f.count > 0 {
			f.note(strings.TrimSuffix(fmt.Sprintf(f.what, human.Plural(f.count, f.thing))+" with "+human.List(f.peers, maxNames), " with "))
		}
		kept := slices.Contains(rd.kept, f.id)
		if kept {
			f.Text += ", also in the shrunk run"
		}
		if rd.shrunk || kept || len(rd.fired) <= fewFaults {
			f.role = required
		}
	}
	for _, n := range rd.nodes {
		if job := n.down; job != nil && n.succeeded && rd.comesFirst(job) {
			job.role = attached // it has done its work before anything went wrong
		}
	}
	switches := rd.switches
	if len(switches) > maxSwitches || !rd.shrunk && (len(switches) > phrase.MaxInterleavings || len(rd.fired) > fewFaults) {
		switches = nil
	}
	strays := rd.strays
	if len(strays) > maxDecisions || !rd.shrunk && len(rd.fired) > 0 {
		strays = nil
	}
	for _, e := range slices.Concat(switches, strays) {
		e.role = required
	}
	if rd.failsLiveness() && rd.quietAt != nil && len(rd.fired) > 0 {
		rd.quietAt.role = required
	}
}

// comesFirst reports whether an entry comes before the first fault, or else before the first step of a scenario.
func (rd *faultReader) comesFirst(e *entry) bool {
	if len(rd.fired) > 0 {
		return e.order < rd.fired[0].order
	}
	isEarlierStep := func(step *entry) bool { return step.invokes && step.order < e.order }
	return rd.isScenario() && !slices.ContainsFunc(rd.entries, isEarlierStep)
}

// interrupt records that a fault has hit the requests that a node was serving or waiting for.
func (rd *faultReader) interrupt(node string, fault *entry) {
	for _, e := range rd.pending {
		if e.To == node && e.response == nil || e.Node == node {
			e.struck(fault)
		}
	}
}

// interruptCommit takes back the commit of a statement if a crash strikes one of its calls to files. A
// statement with RETURNING has ended with its first row, but SQLite commits it only after the last.
func (rd *faultReader) interruptCommit(f *firing) {
	isCrash := f.kind.Kind == fault.Kill || f.kind.Kind == fault.PowerLoss
	isAtFile := !slices.Contains([]string{kernel.OpAnswer, kernel.OpRequest, kernel.OpStatement}, f.place.Op)
	if !isCrash || !isAtFile {
		return
	}
	for _, e := range slices.Backward(rd.entries) {
		if e.transaction != nil && e.To == "" && e.Node == phrase.Shown(f.place.Node) && slices.Equal(e.lines, f.lines) {
			e.transaction.committed = false
			return
		}
	}
}

// strikeCall applies to a new message the fault that has struck a call on its connection, if there is such a fault.
// The packets of a spoiled message arrive, but the program does not get all their bytes.
func (rd *faultReader) strikeCall(e *entry) {
	f := rd.atCall.get(e.connection)
	if f == nil {
		return
	}
	e.struck(f.entry)
	switch kind, isResponse := f.kind.Kind, e.Kind == artifact.StepResponse; {
	case kind == fault.HoldCall:
		e.note(heldNote(e, f.entry))
		rd.atCall.set(e.connection, nil)
	case kind == fault.CutRequest && !isResponse, kind == fault.CutAnswer && isResponse:
		e.spoiled, e.Note = true, "cut short"
	case isResponse:
		e.spoiled, e.Lost, e.Note = true, true, "never reaches the caller"
	}
}

func heldNote(e, hold *entry) string {
	return "held up for " + rounded(time.Duration(e.Time-hold.Time)).String()
}
