package story

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline/internal/mention"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// maxEntries is how many of the last entries of a run a story is chosen from. Of earlier entries it keeps
// those that the failure names.
const maxEntries = 40_000

// reader turns the records of a trace into the entries of a run. It has a part for each kind
// of record. A part uses only the parts above it.
type reader struct {
	*cursor
	logs      *logReader
	clients   *clientReader
	scheduler *schedulerReader
	faults    *faultReader
	disks     *diskReader
	traffic   *trafficReader
	sql       *sqlReader
	processes *processReader
	observed  *observedReader

	attrs []kernel.Attr // of the records of the current event
}

func newReader(rn *run) *reader {
	cur := &cursor{run: rn, threads: newEventThreads(rn.a.Report.Run.Events)}
	faults := &faultReader{cursor: cur}
	disks := &diskReader{cursor: cur, faults: faults}
	traffic := &trafficReader{cursor: cur, faults: faults, dials: map[route]bool{}}
	sql := &sqlReader{cursor: cur, faults: faults, traffic: traffic}
	return &reader{
		cursor:    cur,
		logs:      &logReader{cursor: cur, lines: rn.a.Logs},
		clients:   &clientReader{cursor: cur, about: mention.TopOperations(rn.a, mention.MaxOperations)},
		scheduler: &schedulerReader{cursor: cur},
		faults:    faults,
		disks:     disks,
		traffic:   traffic,
		sql:       sql,
		processes: &processReader{cursor: cur, faults: faults, sql: sql},
		observed:  &observedReader{cursor: cur, faults: faults, disks: disks, traffic: traffic, sql: sql},
	}
}

// recent is a map that forgets the keys that were not set lately, so that a long trace takes little memory.
type recent[K comparable, V any] struct{ young, old map[K]V }

func (m *recent[K, V]) set(key K, value V) {
	if m.young == nil || len(m.young) >= maxEntries {
		m.young, m.old = m.old, m.young
		if clear(m.young); m.young == nil {
			m.young = map[K]V{}
		}
	}
	m.young[key] = value
}

func (m *recent[K, V]) get(key K) V {
	if value, ok := m.young[key]; ok {
		return value
	}
	return m.old[key]
}

// read follows a run up to a failure, which is its own or that of the run that it is compared with.
func read(a *artifact.Artifact, failure *artifact.Failure, o Options) *run {
	rd := newReader(newRun(a, failure, o))
	last, until := uint64(math.MaxUint64), kernel.Time(math.MaxInt64)
	if f := a.Report.Failure; f != nil {
		last = f.Event
	} else if failure != nil {
		until = kernel.Time(failure.Time).Add(time.Second) // for the responses to its last requests
	}
	for r, err := range a.Records() {
		if err != nil || r.Event > last || r.Time > until {
			break
		}
		if len(rd.event) > 0 && (r.Event != rd.event[0].Event || len(rd.event) == maxEntries) {
			rd.readEvent()
		}
		rd.keep(r)
	}
	if len(rd.event) > 0 {
		rd.readEvent()
	}
	if f := a.Report.Failure; f != nil && !mention.IsLate(f) {
		rd.failing = rd.now.flow
	}
	if a.Report.Failure != nil || failure == nil {
		rd.logs.readLogs(last)
	}
	rd.logs.finishLogs()
	rd.traffic.finishTraffic()
	rd.sql.finishStatements()
	rd.disks.nameLostFiles()
	rd.disks.requireDamage()
	rd.faults.finishFaults()
	rd.clients.dropProbes()
	rd.clients.dropLooks()
	slices.SortStableFunc(rd.entries, func(a, b *entry) int { return cmp.Compare(a.order, b.order) })
	for _, d := range o.Decisions {
		rd.insert(&entry{Step: d, role: required})
	}
	return rd.run
}

// keep adds a record to the current event. It reuses the memory of an earlier event, so entries must not keep records.
func (rd *reader) keep(r kernel.Record) {
	from := len(rd.attrs)
	rd.attrs = append(rd.attrs, r.Attrs...)
	r.Attrs = slices.Clip(rd.attrs[from:])
	rd.event = append(rd.event, r)
}

// readEvent makes the entries of an event, and empties it.
func (rd *reader) readEvent() {
	first := &rd.event[0]
	if first.Event > 0 {
		rd.logs.readLogs(first.Event - 1)
	}
	rd.now = rd.threadOf(first)
	rd.assignReader(first)
	rd.observed.endRoundTrips(first)
	rd.observed.collectCalls()
	for i := range rd.event {
		r := &rd.event[i]
		rd.observed.readCalls(r.Index)
		// Log lines have no place in the trace. A program usually logs after something has woken it, and
		// before it writes, sends or exits.
		if r.Kind == "go/exit" || r.Kind == "go/turns" || r.Kind == "net/send" || strings.HasPrefix(r.Kind, "disk/") {
			rd.logs.readLogs(r.Event)
		}
		before := len(rd.entries)
		rd.readRecord(r)
		rd.matchSummary(r, rd.entries[min(before, len(rd.entries)):])
		rd.readRoles(r)
	}
	rd.observed.readCalls(endOfEvent)
	rd.logs.readLogs(first.Event)
	rd.threads.set(first.Event, rd.now)
	rd.node(first.Node).last = rd.now.flow
	rd.event, rd.attrs = rd.event[:0], rd.attrs[:0]
	if old := len(rd.entries) - maxEntries; old > 2*maxEntries {
		kept := slices.DeleteFunc(rd.entries[:old], func(e *entry) bool {
			return !e.named && e.summary == nil && e.role != required && e.role != attached && (e.flow == nil || !e.flow.about)
		})
		rd.entries = slices.Concat(kept[max(len(kept)-maxEntries, 0):], rd.entries[old:])
	}
}

func (rd *reader) readRecord(r *kernel.Record) {
	switch module, _, ours := strings.Cut(r.Kind, "/"); {
	case module == "net":
		rd.traffic.readMessage(r)
	case module == "stream":
		rd.readConnection(r)
	case module == "sql":
		rd.sql.readSQL(r)
	case r.Kind == "redis/lost":
		rd.processes.readLostKeys(r)
	case r.Kind == "smtp/message":
		rd.traffic.readMail(r)
	case r.Kind == "op/act":
		rd.clients.readAct(r)
	case r.Kind == "op/look":
		rd.clients.readLook(r)
	case module == "op":
		rd.clients.readOperation(r)
	case module == "disk":
		rd.disks.readDisk(r)
	case module == "fault":
		rd.faults.readFault(r)
	case r.Kind == "go/turns":
		rd.scheduler.readTurns(r)
	case module == "node", module == "go", module == "dns", r.Kind == "clock/step":
		if rd.processes.readProcess(r); phrase.Interleaves(r) {
			rd.scheduler.readTurns(r)
		}
	case phrase.Routine(r.Kind), r.Kind == "fail", r.Kind == "point", module == "clock", module == "socket":
	case !ours: // of Node.Log
		rd.logs.readRemark(r)
	default:
		rd.add(r, artifact.StepAction, remark, predicate(r))
	}
}

// predicate returns the sentence of a record without its node.
func predicate(r *kernel.Record) string {
	text := strings.TrimPrefix(strings.TrimPrefix(phrase.Sentence(r), "the program of "), phrase.Shown(r.Node))
	return strings.TrimLeft(text, ": ")
}
