package timeline

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// maxEntries is how many of the last entries of a run a story is chosen from. Of earlier entries it keeps
// those that the failure names.
const maxEntries = 40_000

// entry is a step that the story may have.
type entry struct {
	artifact.Step
	order int // place in the story
	role  role
	flow  *flow
	with  []*entry // what the story has too if it has this entry, such as the response to a request

	topic  string            // what it is about: its text, or the part that its repeats share
	result string            // of a statement or an operation
	began  artifact.Duration // Time, unless that is the arrival of a late message

	named        bool   // it shares a value with the failure's message
	background   bool   // a server does it, and no client waits for it
	invokes      bool   // it is the beginning of an operation
	foundNothing bool   // it is a statement or a command with an empty result
	endsByExit   bool   // it is the exit of a program, or the boot after that exit
	isRival      bool   // see story.findRivals
	basis        *entry // the read that has led to this change, see story.findBases
	isOutdated   bool   // it is the basis of a rival that comes after a step of the failed work
	forgotten    bool   // it has used a key that a crash has lost later
	undoneBy     *entry // the power loss that has lost it, if it is a write for which no client waited
	final        bool   // it is the last output of a program that has exited
	atTheEnd     bool   // it is a wait that got no answer, see story.addWaits
	hit          bool   // it was lost, held up or interrupted
	by           *entry // the fault that did so; nil for a random decision

	goroutine fact.Goroutine // zero if it is not known
	byHandler bool           // as in the type thread
	serves    *flow          // likewise
	access    fact.Access    // to the data of its receiver, or to a file
	renamed   string         // the old name of that file
	holdsFor  time.Duration  // of a stall or a held call

	exchange  // of a message
	statement // of SQL

	poll        bool     // see the type poll
	repeatsBoot bool     // the node did the same in its first boot
	counterpart *entry   // the same step in the other run of a comparison
	like        []*entry // of a missing step: the steps of the failing run that do it later, or did it until then
	chosen      bool
}

// head returns the request of a response, and any other entry itself.
func (e *entry) head() *entry { return cmp.Or(e.request, e) }

// role says what an entry is to the rules of a story.
type role int

const (
	primary  role = iota // a step of its flow: a request, a statement, a result
	detail               // a message between servers, or an operation on a file
	remark               // a log line or a record of the program
	attached             // only with another entry
	required             // always
)

// actorState is what the story follows of a node.
type actorState struct {
	client, database bool
	last             *flow  // of its last event
	boot             *entry // its last boot after a crash
	down             *entry // its last crash or exit
	crashed          int    // order of that entry, also after the next boot
	troubled         *entry // last fault that hit it since it started
	signaled, exited bool
	succeeded        bool    // it has exited with code 0
	serving          bool    // it has got a request since it started
	calls            []*call // operations in progress
	disk             diskState
	output           outputState
}

// story turns the records of a run into entries, and then chooses among them.
type story struct {
	a       *artifact.Artifact
	shrunk  bool
	values  map[string]bool // of the failure's message
	about   []int           // operations that the message is about
	entries []*entry
	added   int // entries so far
	nodes   map[string]*actorState
	logs    []artifact.LogLine // those that are not entries yet

	event    []kernel.Record // being read
	now      thread          // of that event
	threads  recent[uint64, thread]
	assigned recent[task, assignment]
	tasks    recent[int, *flow] // by their numbers, see fact.Task
	failing  *flow              // in which the run failed
	rivals   []*entry

	looks        []*flow           // only a scenario has any
	preparedAt   artifact.Duration // see story.isAside
	blamesSteps  bool              // the customer of a scenario has failed a check that names some of its steps
	blamedTables []string          // that those steps have changed
	fileReads    []*entry          // only the story of a race has such steps
	probes       []int             // the order of each clean restart, see story.dropProbes
	upgrade      *entry            // at which the last node gets the new release; may be nil
	needsProbes  bool              // see StoryOptions.NeedsRestart

	traffic
	databases
	observed
	comparison
	faults
	races
	old oldTraffic
}

// recent is a map that forgets the keys that were not set lately, so that a long trace takes little memory.
type recent[K comparable, V any] struct{ young, old map[K]V }

func (m *recent[K, V]) set(key K, value V) {
	if m.young == nil || len(m.young) >= maxEntries {
		m.young, m.old = map[K]V{}, m.young
	}
	m.young[key] = value
}

func (m *recent[K, V]) get(key K) V {
	if value, ok := m.young[key]; ok {
		return value
	}
	return m.old[key]
}

// mailDomain matches the domain of a mail address, which all addresses of a test tend to share.
var mailDomain = regexp.MustCompile(`@[\w.-]+`)

// read follows a run up to a failure, which is its own or that of the run that it is compared with.
func read(a *artifact.Artifact, failure *artifact.Failure, o StoryOptions) *story {
	s := &story{a: a, shrunk: a.Report.Variant == artifact.ShrunkVariant || o.Passing != nil, nodes: map[string]*actorState{}, logs: a.Logs}
	s.kept, s.spoken, s.dials, s.sessions = o.Kept, map[route]bool{}, map[route]bool{}, map[sessionKey]*session{}
	s.needsProbes = o.NeedsRestart
	for _, g := range a.Report.Groups {
		for _, name := range g.Nodes {
			s.node(name).client = s.node(name).client || g.Name == groupClients
		}
	}
	last, until := uint64(math.MaxUint64), kernel.Time(math.MaxInt64)
	if f := a.Report.Failure; f != nil {
		last, s.about, s.deadlock = f.Event, mostSpokenOf(a, maxAbout), lockWaitsOf(a)
		s.waits = slices.Clone(s.deadlock)
	} else if failure != nil {
		until = kernel.Time(failure.Time).Add(time.Second) // for the answers to its last requests
	}
	if failure != nil {
		s.values = valuesOf(mailDomain.ReplaceAllString(withoutStacks(failure), ""))
		for name := range s.nodes {
			delete(s.values, name)
		}
	}
	for r, err := range a.Records() {
		if err != nil || r.Event > last || r.Time > until {
			break
		}
		if len(s.event) > 0 && (r.Event != s.event[0].Event || len(s.event) == maxEntries) {
			s.readEvent()
		}
		r.Attrs = slices.Clone(r.Attrs)
		s.event = append(s.event, r)
	}
	if len(s.event) > 0 {
		s.readEvent()
	}
	if f := a.Report.Failure; f != nil && !late(f) {
		s.failing = s.now.flow
	}
	if a.Report.Failure != nil || failure == nil {
		s.readLogs(last)
	}
	s.finishLogs()
	s.finishTraffic()
	s.finishStatements()
	s.nameLostFiles()
	s.finishFaults()
	s.dropProbes()
	s.dropLooks()
	slices.SortStableFunc(s.entries, func(a, b *entry) int { return cmp.Compare(a.order, b.order) })
	for _, d := range o.Decisions {
		s.insert(&entry{Step: artifact.Step{Kind: artifact.StepFault, Time: artifact.Duration(d.Time), Text: shown(d.Text)}, role: required})
	}
	return s
}

// insert adds an entry that has no record, after the entries of its time.
func (s *story) insert(e *entry) {
	i, _ := slices.BinarySearchFunc(s.entries, e.Time+1, func(e *entry, t artifact.Duration) int { return cmp.Compare(e.Time, t) })
	s.entries = slices.Insert(s.entries, i, e)
}

// end returns when the run has failed or ended.
func (s *story) end() artifact.Duration {
	if f := s.a.Report.Failure; f != nil {
		return f.Time
	}
	return s.a.Report.Run.Time
}

func (s *story) node(name string) *actorState {
	if s.nodes[name] == nil {
		s.nodes[name] = &actorState{output: outputState{banners: map[string]int{}}}
	}
	return s.nodes[name]
}

// has reports whether the event has a record of that kind.
func (s *story) has(kind string) bool {
	return slices.ContainsFunc(s.event, func(r kernel.Record) bool { return r.Kind == kind })
}

// readEvent makes the entries of an event, and empties it.
func (s *story) readEvent() {
	first := &s.event[0]
	if first.Event > 0 {
		s.readLogs(first.Event - 1)
	}
	s.now = s.threadOf(first)
	s.assignReader(first)
	s.endRoundTrips(first)
	s.collectCalls()
	for i := range s.event {
		r := &s.event[i]
		s.readCalls(r.Index)
		// Log lines have no place in the trace. A program usually logs after something has woken it, and
		// before it writes, sends or exits.
		if r.Kind == "go/exit" || r.Kind == "go/turns" || r.Kind == "net/send" || strings.HasPrefix(r.Kind, "disk/") {
			s.readLogs(r.Event)
		}
		s.readRecord(r)
	}
	s.readCalls(endOfEvent)
	s.readLogs(first.Event)
	s.threads.set(first.Event, s.now)
	s.node(first.Node).last = s.now.flow
	s.event = s.event[:0]
	if old := len(s.entries) - maxEntries; old > 2*maxEntries {
		kept := slices.DeleteFunc(s.entries[:old], func(e *entry) bool {
			return !e.named && e.role != required && e.role != attached && (e.flow == nil || !e.flow.about)
		})
		s.entries = slices.Concat(kept[max(len(kept)-maxEntries, 0):], s.entries[old:])
	}
}

func (s *story) readRecord(r *kernel.Record) {
	switch module, _, ours := strings.Cut(r.Kind, "/"); {
	case module == "net":
		s.readMessage(r)
	case module == "stream":
		s.readConnection(r)
	case module == "sql":
		s.readSQL(r)
	case r.Kind == "redis/lost":
		s.readLostKeys(r)
	case r.Kind == "smtp/message":
		s.readMail(r)
	case r.Kind == "op/look":
		s.readLook(r)
	case module == "op":
		s.readOperation(r)
	case module == "disk":
		s.readDisk(r)
	case module == "fault":
		s.readFault(r)
	case r.Kind == "go/turns":
		s.readTurns(r)
	case module == "node", module == "go", module == "dns", r.Kind == "clock/step":
		if s.readProcess(r); interleaves(r) {
			s.readTurns(r)
		}
	case Routine(r.Kind), r.Kind == "fail", r.Kind == "point", module == "clock", module == "socket":
	case !ours: // of Node.Log
		s.readRemark(r)
	default:
		s.add(r, artifact.StepAction, remark, predicate(r))
	}
}

// readRemark adds a record of the program's own. The first one of a boot says what the node has recovered.
func (s *story) readRemark(r *kernel.Record) {
	e, n := s.add(r, artifact.StepAction, remark, describe(r)), s.node(r.Node)
	e.flow.timed = false
	if n.boot != nil && e.flow == n.boot.flow && len(n.boot.with) == 0 {
		n.boot.join(e)
	}
	if e.flow.boot == 1 && !e.named && s.a.Report.Run.Nodes > 1 {
		e.role = attached
	}
}

// add adds an entry for a record to the current flow.
func (s *story) add(r *kernel.Record, kind artifact.StepKind, role role, text string) *entry {
	e := s.newEntry(r, kind, role, text)
	s.entries = append(s.entries, e)
	return e
}

// newEntry returns the next entry of the current flow.
func (s *story) newEntry(r *kernel.Record, kind artifact.StepKind, role role, text string) *entry {
	s.added++
	e := &entry{Step: artifact.Step{Kind: kind, Time: artifact.Duration(r.Time), Event: r.Event, Node: shown(r.Node), Text: text},
		order: s.added, role: role, flow: s.now.flow, named: shares(s.values, text)}
	e.goroutine, e.byHandler, e.serves = s.now.goroutine, s.now.byHandler, s.now.serves
	e.topic, e.began, e.background = text, e.Time, s.inBackground(r.Node)
	return e
}

// predicate returns the sentence of a record without its node.
func predicate(r *kernel.Record) string {
	text := strings.TrimPrefix(strings.TrimPrefix(Sentence(r), "the program of "), shown(r.Node))
	return strings.TrimLeft(text, ": ")
}

// note adds to the note of an entry.
func (e *entry) note(text string) {
	if slices.Contains(strings.Split(e.Note, "; "), text) {
		return
	}
	if e.Note != "" {
		text = e.Note + "; " + text
	}
	e.Note = text
}

// withdraw undoes a call of note.
func (e *entry) withdraw(text string) {
	notes := slices.DeleteFunc(strings.Split(e.Note, "; "), func(note string) bool { return note == text })
	e.Note = strings.Join(notes, "; ")
}

// struck records that a fault has hit an entry. The fault is nil for a random decision.
func (e *entry) struck(fault *entry) {
	e.hit, e.by = true, cmp.Or(e.by, fault)
}

func (e *entry) join(other *entry) {
	e.with, other.with = append(e.with, other), append(other.with, e)
}
